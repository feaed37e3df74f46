using System.Globalization;

namespace CretoAkka.Rivals;

/// <summary>One column of the comparison.</summary>
/// <param name="InFlight">The number of rounds that run at the same time.</param>
/// <param name="Bytes">The size of an entry.</param>
internal sealed record Load(int InFlight, int Bytes)
{
    public string Title => $"{InFlight} in flight, {(Bytes < 1024 ? $"{Bytes} bytes" : $"{Bytes / 1024.0:0.#} KiB")}";

    /// <summary>Reads a text such as <c>8x100</c>. Returns null for any other text.</summary>
    public static Load? Parse(string text) => text.Split('x') is [var first, var second]
        && int.TryParse(first, CultureInfo.InvariantCulture, out var inFlight) && inFlight > 0
        && int.TryParse(second, CultureInfo.InvariantCulture, out var bytes) && bytes >= 0
            ? new(inFlight, bytes)
            : null;
}
