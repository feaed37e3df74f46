using System.Diagnostics.CodeAnalysis;

namespace CretoAkka.Configuration.Values;

/// <summary>Describes the values of a key: how they are read and written, and which are in range. Immutable.</summary>
internal abstract class ValueKind
{
    /// <summary>Describes the allowed values, as the rest of the sentence "expected ...".</summary>
    public abstract string Expected { get; }

    /// <summary>Parses a value. Does not check the range.</summary>
    /// <param name="text">The text to parse. A list is passed as one text, such as <c>[a, b]</c>.</param>
    /// <param name="value">The parsed value, if the text is valid.</param>
    /// <param name="meant">
    /// If the text is invalid, a suggestion for the error message. Null if there is no suggestion.
    /// </param>
    public abstract bool TryRead(string text, out object? value, out string? meant);

    /// <summary>Returns whether a value is in range.</summary>
    public abstract bool Allows(object? value);

    /// <summary>Returns the text for a value.</summary>
    public abstract string Write(object? value);
}

/// <summary>A kind whose values all have one type.</summary>
internal abstract class ValueKind<T> : ValueKind
{
    public sealed override bool TryRead(string text, out object? value, out string? meant)
    {
        var isRead = TryParse(text, out var parsed, out meant);
        value = parsed;
        return isRead;
    }

    public sealed override bool Allows(object? value) => value is T typed && IsInRange(typed);

    public sealed override string Write(object? value) => value is T typed ? Format(typed) : "";

    protected abstract bool TryParse(string text, [MaybeNullWhen(false)] out T value, out string? meant);

    protected abstract bool IsInRange(T value);

    protected abstract string Format(T value);

    /// <summary>Joins those of the guesses that would be accepted. Returns null if none would be.</summary>
    protected string? Suggest(params string[] guesses) =>
        Array.FindAll(guesses, guess => TryRead(guess, out var value, out _) && Allows(value)) is [_, ..] accepted
            ? string.Join(" or ", accepted)
            : null;
}

/// <summary>
/// A choice among fixed words. If several words mean the same value, the first word is used for output.
/// </summary>
internal sealed class Choice(params (string Word, object Value)[] choices) : ValueKind
{
    public static readonly Choice Switch =
        new(("on", true), ("off", false), ("true", true), ("false", false), ("yes", true), ("no", false));

    public override string Expected =>
        $"{string.Join(", ", choices[..^1].Select(c => c.Word))} or {choices[^1].Word}";

    public override bool TryRead(string text, out object? value, out string? meant)
    {
        value = Array.Find(choices, c => c.Word == text).Value;
        meant = value is null ? NearestKey.Close(text, choices.Select(c => c.Word)) : null;
        return value is not null;
    }

    public override bool Allows(object? value) => choices.Any(c => c.Value.Equals(value));

    public override string Write(object? value) => Array.Find(choices, c => c.Value.Equals(value)).Word ?? $"{value}";
}

/// <summary>An optional value. The word <paramref name="none"/> stands for null.</summary>
internal sealed class Optional(string none, ValueKind kind) : ValueKind
{
    public override string Expected => $"{none} or {kind.Expected}";

    public override bool TryRead(string text, out object? value, out string? meant)
    {
        (value, meant) = (null, null);
        if (text == none)
            return true;
        var isRead = kind.TryRead(text, out value, out meant);
        // Many programs take 0 for "no limit".
        var isZero = Quantity.TrySplit(text, out var number, out _) && number == 0;
        meant ??= isZero && none == "off" ? none : NearestKey.Close(text, [none]);
        return isRead;
    }

    public override bool Allows(object? value) => value is null || kind.Allows(value);

    public override string Write(object? value) => value is null ? none : kind.Write(value);
}
