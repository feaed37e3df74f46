using System.Globalization;
using System.Numerics;

namespace CretoAkka.Configuration.Values;

/// <summary>A whole number in a range that includes both ends.</summary>
internal sealed class WholeNumber<T>(T min, T max) : ValueKind<T> where T : struct, IBinaryInteger<T>
{
    public override string Expected =>
        string.Create(CultureInfo.InvariantCulture, $"a whole number from {min} to {max}");

    protected override bool TryParse(string text, out T value, out string? meant)
    {
        meant = null;
        return T.TryParse(text, NumberStyles.AllowLeadingSign, CultureInfo.InvariantCulture, out value);
    }

    protected override bool IsInRange(T value) => value >= min && value <= max;

    protected override string Format(T value) => value.ToString(null, CultureInfo.InvariantCulture);
}

/// <summary>A number in a range. Each end is included or excluded.</summary>
internal sealed class Number(double min, double max, bool aboveMin = false, bool belowMax = false)
    : ValueKind<double>
{
    public override string Expected => string.Create(
        CultureInfo.InvariantCulture,
        $"a number {(aboveMin ? "above" : "from")} {min} {(belowMax ? "and below" : "to")} {max}");

    protected override bool TryParse(string text, out double value, out string? meant)
    {
        const NumberStyles Styles =
            NumberStyles.AllowLeadingSign | NumberStyles.AllowDecimalPoint | NumberStyles.AllowExponent;
        meant = text.Count(c => c == ',') == 1 ? Suggest(text.Replace(',', '.')) : null;
        return double.TryParse(text, Styles, CultureInfo.InvariantCulture, out value);
    }

    // Every comparison with NaN is false, so this form refuses NaN.
    protected override bool IsInRange(double value) =>
        (aboveMin ? value > min : value >= min) && (belowMax ? value < max : value <= max);

    protected override string Format(double value) => value.ToString("R", CultureInfo.InvariantCulture);
}

/// <summary>Splits a number from its unit, as in <c>1.5 s</c>.</summary>
internal static class Quantity
{
    /// <summary>The length of the longest text that is read.</summary>
    public const int MaxLength = 40;

    /// <summary>Splits a text. The unit is empty if there is none.</summary>
    public static bool TrySplit(string text, out decimal number, out string unit)
    {
        var trimmed = text.Trim();
        var digits = 0;
        while (digits < trimmed.Length && (char.IsAsciiDigit(trimmed[digits]) || trimmed[digits] is '.' or '-' or '+'))
            digits++;
        unit = trimmed[digits..].Trim();
        const NumberStyles Styles = NumberStyles.AllowLeadingSign | NumberStyles.AllowDecimalPoint;
        number = 0;
        return trimmed.Length <= MaxLength
            && decimal.TryParse(trimmed.AsSpan(0, digits), Styles, CultureInfo.InvariantCulture, out number);
    }
}
