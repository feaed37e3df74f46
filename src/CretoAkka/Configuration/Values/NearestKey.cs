namespace CretoAkka.Configuration.Values;

/// <summary>Finds the known word that is most similar to a misspelled one.</summary>
internal static class NearestKey
{
    private const int MaxComparedLength = 200;

    // Keys are also compared by their last segments alone, to find a correct key in the wrong section. This penalty is
    // added to the distance of such a match. It is small, because a wrong section is more likely than a bad
    // misspelling.
    private const int OtherSectionPenalty = 3;

    /// <summary>Returns the most similar known key. All keys are dotted paths.</summary>
    public static string Of(string wrong, IEnumerable<string> known)
    {
        var lastWrong = Last(wrong);
        return known
            .OrderBy(key => Math.Min(Distance(wrong, key), Distance(lastWrong, Last(key)) + OtherSectionPenalty))
            .ThenBy(key => Distance(wrong, key))
            .ThenBy(key => key, StringComparer.Ordinal)
            .First();
    }

    /// <summary>Returns the most similar known word, or null if no word is similar enough.</summary>
    public static string? Close(string wrong, IEnumerable<string> known)
    {
        var nearest = known.MinBy(word => Distance(wrong, word))!;
        return Distance(wrong, nearest) <= Math.Max(1, nearest.Length / 2) ? nearest : null;
    }

    /// <summary>Returns how many characters must be inserted, deleted or replaced (the Levenshtein distance).</summary>
    public static int Distance(ReadOnlySpan<char> a, ReadOnlySpan<char> b)
    {
        a = a[..Math.Min(a.Length, MaxComparedLength)];
        b = b[..Math.Min(b.Length, MaxComparedLength)];
        var previous = new int[b.Length + 1];
        var current = new int[b.Length + 1];
        for (var j = 0; j <= b.Length; j++)
            previous[j] = j;
        for (var i = 1; i <= a.Length; i++)
        {
            current[0] = i;
            for (var j = 1; j <= b.Length; j++)
            {
                var replaced = previous[j - 1] + (a[i - 1] == b[j - 1] ? 0 : 1);
                current[j] = Math.Min(replaced, 1 + Math.Min(previous[j], current[j - 1]));
            }
            (previous, current) = (current, previous);
        }
        return previous[b.Length];
    }

    private static string Last(string key) => key[(key.LastIndexOf('.', StringComparison.Ordinal) + 1)..];
}
