using System.Globalization;

namespace CretoAkka.Configuration.Values;

/// <summary>A duration with a unit, in a range that includes both ends.</summary>
internal sealed class Duration(TimeSpan min, TimeSpan max) : ValueKind<TimeSpan>
{
    private const string BareNumber = "";

    private static readonly (string Unit, decimal Ticks)[] Written =
    [
        ("d", TimeSpan.TicksPerDay), ("h", TimeSpan.TicksPerHour), ("m", TimeSpan.TicksPerMinute),
        ("s", TimeSpan.TicksPerSecond), ("ms", TimeSpan.TicksPerMillisecond), ("us", TimeSpan.TicksPerMicrosecond),
        ("ns", 0.01m),
    ];

    private static readonly Dictionary<string, decimal> TicksPerUnit = Written.ToDictionary(u => u.Unit, u => u.Ticks)
        .Concat(Named("nano", 0.01m)).Concat(Named("nanosecond", 0.01m))
        .Concat(Named("micro", TimeSpan.TicksPerMicrosecond)).Concat(Named("microsecond", TimeSpan.TicksPerMicrosecond))
        .Concat(Named("milli", TimeSpan.TicksPerMillisecond)).Concat(Named("millisecond", TimeSpan.TicksPerMillisecond))
        .Concat(Named("second", TimeSpan.TicksPerSecond)).Concat(Named("minute", TimeSpan.TicksPerMinute))
        .Concat(Named("hour", TimeSpan.TicksPerHour)).Concat(Named("day", TimeSpan.TicksPerDay))
        .ToDictionary();

    public override string Expected =>
        $"a duration with its unit (ms, s, m, h or d) from {Format(min)}"
        + (max == TimeSpan.MaxValue ? " on" : $" to {Format(max)}");

    protected override bool TryParse(string text, out TimeSpan value, out string? meant)
    {
        value = default;
        meant = null;
        if (!Quantity.TrySplit(text, out var number, out var unit))
        {
            meant = Guess(text);
            return false;
        }
        if (unit == BareNumber)
            meant = Suggest($"{text.Trim()}s", $"{text.Trim()}ms");
        if (!TicksPerUnit.TryGetValue(unit, out var ticks))
        {
            meant ??= Guess(text);
            return false;
        }
        // Decimal arithmetic is exact here. The limit prevents an overflow and is far above every range.
        value = Math.Abs(number) > 1e15m ? TimeSpan.MaxValue : Clamp(number * ticks);
        return true;
    }

    protected override bool IsInRange(TimeSpan value) => value >= min && value <= max;

    protected override string Format(TimeSpan value)
    {
        foreach (var (unit, ticks) in Written)
            if (value != TimeSpan.Zero && value.Ticks % ticks == 0)
                return string.Create(CultureInfo.InvariantCulture, $"{value.Ticks / ticks:0}{unit}");
        return "0s";
    }

    // Suggests the HOCON form of a duration that was written in another format, such as 00:00:30, PT30S, 30sec or
    // 1m30s.
    private string? Guess(string text)
    {
        var trimmed = text.Trim();
        if (trimmed.Length > Quantity.MaxLength)
            return null;
        var isKnown = TimeSpan.TryParseExact(trimmed, ["c", "g"], CultureInfo.InvariantCulture, out var value)
            || TryReadIso(trimmed, out value)
            || TryReadSum(trimmed, out value);
        return isKnown && IsInRange(value) ? Format(value) : null;
    }

    private static bool TryReadIso(string text, out TimeSpan value)
    {
        value = default;
        if (!text.StartsWith('P', StringComparison.Ordinal))
            return false;
        try
        {
            value = System.Xml.XmlConvert.ToTimeSpan(text);
            return true;
        }
        catch (Exception e) when (e is FormatException or OverflowException)
        {
            return false;
        }
    }

    private static bool TryReadSum(string text, out TimeSpan value)
    {
        var sum = 0m;
        value = default;
        for (var rest = text; rest.Length > 0;)
        {
            var digits = rest.TakeWhile(char.IsAsciiDigit).Count();
            var unit = string.Concat(rest.Skip(digits).SkipWhile(char.IsWhiteSpace).TakeWhile(char.IsAsciiLetter));
            if (digits is 0 or > 9 || TicksOf(unit) is not { } ticks)
                return false;
            sum += long.Parse(rest[..digits], CultureInfo.InvariantCulture) * ticks;
            rest = rest[(rest.IndexOf(unit, digits, StringComparison.Ordinal) + unit.Length)..].TrimStart();
        }
        value = Clamp(sum);
        return value > TimeSpan.Zero;
    }

    // Also accepts abbreviations, such as sec and min, and upper case.
    private static decimal? TicksOf(string unit)
    {
        if (TicksPerUnit.TryGetValue(unit, out var ticks))
            return ticks;
        var lower = unit.ToLowerInvariant();
        return unit.Length == 0 ? null : TicksPerUnit
            .Where(known => known.Key == lower
                || (lower.Length >= 3 && known.Key.StartsWith(lower, StringComparison.Ordinal)))
            .Select(known => (decimal?)known.Value).FirstOrDefault();
    }

    private static TimeSpan Clamp(decimal ticks) =>
        ticks >= long.MaxValue ? TimeSpan.MaxValue : TimeSpan.FromTicks((long)Math.Max(ticks, -long.MaxValue));

    private static KeyValuePair<string, decimal>[] Named(string name, decimal ticks) =>
        [new(name, ticks), new(name + "s", ticks)];
}
