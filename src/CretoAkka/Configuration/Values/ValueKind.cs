using System.Collections.Immutable;
using System.Diagnostics.CodeAnalysis;
using System.Globalization;
using System.Numerics;
using Akka.Actor;
using static System.FormattableString;

namespace CretoAkka.Configuration.Values;

/// <summary>Describes the values of a key: how they are read and written, and which are in range. Immutable.</summary>
internal abstract class ValueKind<T>
{
    /// <summary>Describes the allowed values, as the rest of the sentence "expected ...".</summary>
    public abstract string Expected { get; }

    /// <summary>Whether the value must not be shown.</summary>
    public virtual bool IsSecret => false;

    /// <summary>
    /// Whether the value may be a list. A list is passed to <see cref="TryRead"/> as one text, such as <c>[a, b]</c>.
    /// </summary>
    public virtual bool IsList => false;

    /// <summary>Parses a value. Does not check the range.</summary>
    /// <param name="text">The text to parse.</param>
    /// <param name="value">The parsed value, if the text is valid.</param>
    /// <param name="meant">
    /// If the text is invalid, a suggestion for the error message. Null if there is no suggestion.
    /// </param>
    public abstract bool TryRead(string text, [MaybeNullWhen(false)] out T value, out string? meant);

    /// <summary>Returns whether a value is in range.</summary>
    public abstract bool Allows(T value);

    /// <summary>Returns the text for a value.</summary>
    public abstract string Write(T value);

    /// <summary>Joins those of the guesses that would be accepted. Returns null if none would be.</summary>
    protected string? Suggest(params string[] guesses) =>
        Array.FindAll(guesses, guess => TryRead(guess, out var value, out _) && Allows(value)) is [_, ..] accepted
            ? string.Join(" or ", accepted)
            : null;
}

/// <summary>
/// A choice among fixed words. If several words mean the same value, the first word is used for output.
/// </summary>
internal sealed class Choice<T>(params (string Word, T Value)[] choices) : ValueKind<T> where T : struct
{
    public override string Expected =>
        $"{string.Join(", ", choices[..^1].Select(c => c.Word))} or {choices[^1].Word}";

    public override bool TryRead(string text, out T value, out string? meant)
    {
        var index = Array.FindIndex(choices, c => c.Word == text);
        value = index < 0 ? default : choices[index].Value;
        meant = index < 0 ? NearestKey.Close(text, choices.Select(c => c.Word)) : null;
        return index >= 0;
    }

    public override bool Allows(T value) => choices.Any(c => c.Value.Equals(value));

    public override string Write(T value) =>
        choices.Where(c => c.Value.Equals(value)).Select(c => c.Word).FirstOrDefault() ?? value.ToString()!;
}

internal static class Choices
{
    public static readonly Choice<bool> Switch =
        new(("on", true), ("off", false), ("true", true), ("false", false), ("yes", true), ("no", false));
}

/// <summary>An optional value. The word <paramref name="none"/> stands for null.</summary>
internal sealed class Optional<T>(string none, ValueKind<T> kind) : ValueKind<T?> where T : struct
{
    public override string Expected => $"{none} or {kind.Expected}";

    public override bool TryRead(string text, out T? value, out string? meant)
    {
        (value, meant) = (null, null);
        if (text == none)
            return true;
        var isRead = kind.TryRead(text, out var some, out meant);
        value = isRead ? some : null;
        // Many programs take 0 for "no limit".
        var isZero = Quantity.TrySplit(text, out var number, out _) && number == 0;
        meant ??= isZero && none == "off" ? none : NearestKey.Close(text, [none]);
        return isRead;
    }

    public override bool Allows(T? value) => value is not { } some || kind.Allows(some);

    public override string Write(T? value) => value is { } some ? kind.Write(some) : none;
}

/// <summary>A secret text, which may be empty. It is always written as <see cref="Mask"/>.</summary>
internal sealed class Secret(int min, int max) : ValueKind<string>
{
    /// <summary>Stands for the secret in every output. It is too short to be a valid secret.</summary>
    public const string Mask = "***";

    public override string Expected => string.Create(
        System.Globalization.CultureInfo.InvariantCulture,
        $"nothing, or a text of {min} to {max} visible ASCII characters without blanks");

    public override bool IsSecret => true;

    public override bool TryRead(string text, out string value, out string? meant)
    {
        (value, meant) = (text, null);
        return true;
    }

    // Only visible ASCII characters are allowed, because they fit into an HTTP header and can be compared byte by byte.
    public override bool Allows(string value) =>
        value is { Length: 0 }
        || (value?.Length >= min && value.Length <= max && value.All(c => c is > ' ' and < '\x7f'));

    public override string Write(string value) => string.IsNullOrEmpty(value) ? "" : Mask;
}

/// <summary>A whole number in a range that includes both ends.</summary>
internal sealed class WholeNumber<T>(T min, T max) : ValueKind<T> where T : struct, IBinaryInteger<T>
{
    public override string Expected =>
        string.Create(CultureInfo.InvariantCulture, $"a whole number from {min} to {max}");

    public override bool TryRead(string text, out T value, out string? meant)
    {
        meant = null;
        return T.TryParse(text, NumberStyles.AllowLeadingSign, CultureInfo.InvariantCulture, out value);
    }

    public override bool Allows(T value) => value >= min && value <= max;

    public override string Write(T value) => value.ToString(null, CultureInfo.InvariantCulture);
}

/// <summary>A number in a range. Each end is included or excluded.</summary>
internal sealed class Number(double min, double max, bool aboveMin = false, bool belowMax = false)
    : ValueKind<double>
{
    public override string Expected => string.Create(
        CultureInfo.InvariantCulture,
        $"a number {(aboveMin ? "above" : "from")} {min} {(belowMax ? "and below" : "to")} {max}");

    public override bool TryRead(string text, out double value, out string? meant)
    {
        const NumberStyles Plain =
            NumberStyles.AllowLeadingSign | NumberStyles.AllowDecimalPoint | NumberStyles.AllowExponent;
        meant = text.Count(c => c == ',') == 1 ? Suggest(text.Replace(',', '.')) : null;
        return double.TryParse(text, Plain, CultureInfo.InvariantCulture, out value);
    }

    // Every comparison with NaN is false, so this form refuses NaN.
    public override bool Allows(double value) =>
        (aboveMin ? value > min : value >= min) && (belowMax ? value < max : value <= max);

    public override string Write(double value) => value.ToString("R", CultureInfo.InvariantCulture);
}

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
        $"a size from {Write(min)} to {Write(max)}, in bytes or with a unit (KiB, kB, MiB, MB)";

    public override bool TryRead(string text, out long value, out string? meant)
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

    public override bool Allows(long value) => value >= min && value <= max;

    public override string Write(long value)
    {
        var (unit, bytes) = Written.First(u => value % u.Bytes == 0 && (value != 0 || u.Bytes == 1));
        return string.Create(CultureInfo.InvariantCulture, $"{value / bytes}{unit}");
    }
}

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
        $"a duration with its unit (ms, s, m, h or d) from {Write(min)} to {Write(max)}";

    public override bool TryRead(string text, out TimeSpan value, out string? meant)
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

    public override bool Allows(TimeSpan value) => value >= min && value <= max;

    public override string Write(TimeSpan value)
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
        return isKnown && Allows(value) ? Write(value) : null;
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
        const NumberStyles Plain = NumberStyles.AllowLeadingSign | NumberStyles.AllowDecimalPoint;
        number = 0;
        return trimmed.Length <= MaxLength
            && decimal.TryParse(trimmed.AsSpan(0, digits), Plain, CultureInfo.InvariantCulture, out number);
    }
}

/// <summary>A text with a maximum length.</summary>
internal sealed class ShortText(int max) : ValueKind<string>
{
    public override string Expected =>
        string.Create(CultureInfo.InvariantCulture, $"a text of at most {max} characters");

    public override bool TryRead(string text, [MaybeNullWhen(false)] out string value, out string? meant)
    {
        (value, meant) = (text, null);
        return true;
    }

    public override bool Allows(string value) => value is not null && value.Length <= max;

    public override string Write(string value) => value ?? "";
}

/// <summary>The full path of an actor. The value may be absent.</summary>
internal sealed class ActorAddress : ValueKind<string?>
{
    private const int MaxLength = 1024;

    public override string Expected => "the full path of an actor, like akka.tcp://system@host:2551/user/replica";

    public override bool TryRead(string text, out string? value, out string? meant)
    {
        (value, meant) = (text, null);
        return true;
    }

    public override bool Allows(string? value) =>
        value is null
        || (value.Length <= MaxLength
            && ActorPath.TryParse(value, out var path)
            && path.Elements.Count > 0
            && path.Elements[0] is "user" or "system"
            && (path.Address.HasLocalScope || path.Address.Port > 0));

    public override string Write(string? value) => value ?? "";
}

/// <summary>A list of strings that is compared by content, so that equal settings compare as equal.</summary>
internal readonly struct TextList(ImmutableArray<string> items) : IEquatable<TextList>
{
    public static readonly TextList Empty = new([]);

    public ImmutableArray<string> Items => items;

    public bool Equals(TextList other) => items.AsSpan().SequenceEqual(other.Items.AsSpan());

    public override bool Equals(object? obj) => obj is TextList other && Equals(other);

    public override int GetHashCode() => items.IsDefault ? 0 : items.Length;
}

/// <summary>A list of names of assemblies and types. It may also be written as one comma-separated text.</summary>
internal sealed class CodeNames(int max) : ValueKind<ImmutableArray<string>>
{
    private const int MaxLength = 512;

    public override string Expected => string.Create(
        CultureInfo.InvariantCulture, $"a list of at most {max} names of assemblies or types, like MyApp.Messages");

    public override bool IsList => true;

    public override bool TryRead(string text, out ImmutableArray<string> value, out string? meant)
    {
        meant = null;
        var inside = text.Trim() is ['[', .. var listed, ']'] ? listed : text;
        value = [.. inside.Split(',', StringSplitOptions.TrimEntries | StringSplitOptions.RemoveEmptyEntries)];
        return true;
    }

    public override bool Allows(ImmutableArray<string> value) =>
        !value.IsDefault && value.Length <= max && value.All(IsName);

    public override string Write(ImmutableArray<string> value) =>
        $"[{string.Join(", ", value.IsDefault ? [] : value)}]";

    private static bool IsName(string name) =>
        name is { Length: > 0 and <= MaxLength }
        && name.All(c => char.IsLetterOrDigit(c) || c is '.' or '_' or '+' or '-');
}

/// <summary>A list of HTTP addresses of nodes. It may also be written as one comma-separated text.</summary>
internal sealed class NodeAddresses(int max) : ValueKind<ImmutableArray<string>>
{
    private const int MaxLength = 256;

    public override string Expected => string.Create(
        CultureInfo.InvariantCulture, $"a list of at most {max} addresses like http://host:5080, without a path");

    public override bool IsList => true;

    public override bool TryRead(string text, out ImmutableArray<string> value, out string? meant)
    {
        meant = null;
        var inside = text.Trim() is ['[', .. var listed, ']'] ? listed : text;
        value = [.. inside.Split(',').Select(one => one.Trim().TrimEnd('/')).Where(one => one.Length > 0)];
        return true;
    }

    public override bool Allows(ImmutableArray<string> value) =>
        !value.IsDefault && value.Length <= max && value.All(IsAddress);

    public override string Write(ImmutableArray<string> value) =>
        $"[{string.Join(", ", value.IsDefault ? [] : value)}]";

    private static bool IsAddress(string address) =>
        address is { Length: <= MaxLength }
        && Uri.TryCreate(address, UriKind.Absolute, out var uri)
        && uri is { Scheme: "http" or "https", UserInfo: "", PathAndQuery: "/", Fragment: "" };
}
