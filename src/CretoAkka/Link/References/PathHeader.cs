using System.Globalization;
using CretoAkka.Payloads;

namespace CretoAkka.References;

/// <summary>
/// A header that names the recipient of a message by its path. It is prepended to the manifest, inside a
/// <see cref="RouteEnvelope"/> if there is one.
/// </summary>
internal static class PathHeader
{
    /// <summary>The serializer ID that marks a message with this header.</summary>
    public const int Number = 38_274;

    /// <summary>Returns the serializer ID and the manifest of a message, with a header if there is a path.</summary>
    public static (int Serializer, string Manifest) Write(Outgoing message, string? path) => path is null
        ? (message.Serializer, message.Manifest)
        : (Number, string.Create(CultureInfo.InvariantCulture, $"{message.Serializer} {path} {message.Manifest}"));

    /// <summary>Splits off the header of a message. The path is null if there is no valid header.</summary>
    public static (Payload Payload, string? Path) Read(in Payload payload) =>
        payload.Serializer == Number
        && payload.Manifest.Split(' ', 3) is [var number, var path, var manifest]
        && int.TryParse(number, CultureInfo.InvariantCulture, out var serializer)
            ? (payload with { Serializer = serializer, Manifest = manifest }, path)
            : (payload, null);
}
