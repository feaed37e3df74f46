using System.Globalization;
using static System.FormattableString;

namespace CretoAkka.Configuration.Values;

/// <summary>A number of bytes, with or without a unit, in a range that includes both ends.</summary>
internal sealed class ByteSize(long min, long max) : ValueKind<long>
{
    private static readonly (string Unit, long Bytes)[] Written =
        [("GiB", 1L << 30), ("MiB", 1L << 20), ("KiB", 1L << 10), ("", 1)];

    private static readonly Dictionary<string, long> BytesPerUnit = new(StringComparer.Ordinal)
    {
        [""] = 1, ["B"] = 1, ["b"] = 1, ["byte"] = 1, ["bytes"] = 1,
        ["K"] = 1L << 10, ["k"] = 1L << 10, ["Ki"] = 1L << 10, ["KiB"] = 1L << 10,
        ["M"] = 1L << 20, ["m"] = 1L << 20, ["Mi"] = 1L << 20, ["MiB"] = 1L << 20,
        ["G"] = 1L << 30, ["g"] = 1L << 30, ["Gi"] = 1L << 30, ["GiB"] = 1L << 30,
        ["kB"] = 1_000, ["MB"] = 1_000_000, ["GB"] = 1_000_000_000,
        ["kibibyte"] = 1L << 10, ["kibibytes"] = 1L << 10, ["kilobyte"] = 1_000, ["kilobytes"] = 1_000,
        ["mebibyte"] = 1L << 20, ["mebibytes"] = 1L << 20, ["megabyte"] = 1_000_000, ["megabytes"] = 1_000_000,
        ["gibibyte"] = 1L << 30, ["gibibytes"] = 1L << 30, ["gigabyte"] = 1_000_000_000, ["gigabytes"] = 1_000_000_000,
    };

    public override string Expected =>
        $"a size from {Format(min)} to {Format(max)}, in bytes or with a unit (KiB, kB, MiB, MB)";

    protected override bool TryParse(string text, out long value, out string? meant)
    {
        value = 0;
        meant = null;
        if (!Quantity.TrySplit(text, out var number, out var unit))
            return false;
        if (!BytesPerUnit.TryGetValue(unit, out var bytes))
        {
            // KB is refused because it may mean 1000 or 1024 bytes. Suggest both.
            if (unit is "KB" or "kb")
                meant = Suggest(Invariant($"{number}KiB"), Invariant($"{number}kB"));
            return false;
        }
        // A fraction of a byte is an error. The limit prevents an overflow and is far above every range.
        var size = Math.Abs(number) > 1e15m ? long.MaxValue : number * bytes;
        if (decimal.Truncate(size) != size)
            return false;
        value = size >= long.MaxValue ? long.MaxValue : (long)Math.Max(size, -long.MaxValue);
        return true;
    }

    protected override bool IsInRange(long value) => value >= min && value <= max;

    protected override string Format(long value)
    {
        var (unit, bytes) = Written.First(u => value % u.Bytes == 0 && (value != 0 || u.Bytes == 1));
        return string.Create(CultureInfo.InvariantCulture, $"{value / bytes}{unit}");
    }
}
