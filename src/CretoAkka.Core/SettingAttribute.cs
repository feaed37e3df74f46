namespace CretoAkka.Core;

/// <summary>
/// Gives a property its key and its bounds. The type of the property decides how a value is written, and
/// <c>reference.conf</c> has the default.
/// </summary>
/// <remarks>
/// The bounds are wide enough for every real use, and narrow enough to find typing errors. They are those of a number
/// or a size, or of the length of a text. A duration lies between <paramref name="min"/> milliseconds and one day.
/// </remarks>
/// <param name="key">The key, relative to the section of the record.</param>
/// <param name="min">The smallest value.</param>
/// <param name="max">The largest value.</param>
[AttributeUsage(AttributeTargets.Property)]
internal sealed class SettingAttribute(string key, double min = 1, double max = 1_000_000) : Attribute
{
    /// <summary>The bound for a number of samples. Each sample takes a few bytes for every peer.</summary>
    public const int MaxSamples = 10_000;

    /// <summary>The <see cref="MaxInCode"/> of a limit that a program may lift, as with <c>int.MaxValue</c>.</summary>
    public const double Unlimited = double.PositiveInfinity;

    /// <summary>The <see cref="MaxInCode"/> of a duration that may be long, but is added to the time.</summary>
    public const double Year = 366.0 * TimeSpan.MillisecondsPerDay;

    public string Key => key;

    public double Min => min;

    public double Max => max;

    /// <summary>The largest value in code, where a huge one is no typing error. 0 means as in a file.</summary>
    public double MaxInCode { get; init; }

    /// <summary>Whether <see cref="Min"/> itself is refused.</summary>
    public bool AboveMin { get; init; }

    /// <summary>Whether <see cref="Max"/> itself is refused.</summary>
    public bool BelowMax { get; init; }

    /// <summary>Whether the number counts bytes, and may have a unit.</summary>
    public bool IsSize { get; init; }

    /// <summary>The word that stands for null.</summary>
    public string Null { get; init; } = "auto";

    /// <summary>The words for false and true, or for the allowed members of an enumeration.</summary>
    public string[]? Words { get; init; }

    /// <summary>The class that reads the value, if the type of the property does not decide that.</summary>
    public Type? Kind { get; init; }
}

/// <summary>
/// Marks a property whose record holds further settings. If the property may be null, the section also has the key
/// <c>enabled</c>.
/// </summary>
/// <param name="key">The key of the section. Empty if its settings stand beside those of the outer record.</param>
[AttributeUsage(AttributeTargets.Property)]
internal sealed class SectionAttribute(string key = "") : Attribute
{
    public string Key => key;
}
