using CretoAkka.Configuration.Values;

namespace CretoAkka.Configuration.Keys;

/// <summary>Finds the setting that an unknown key was meant to be. A wrong guess is worse than none.</summary>
internal static class KeySuggestion
{
    private const int MaxTypos = 2;
    private const int LettersPerTypo = 3;

    // The settings of Akka's and Polly's breakers, each with ours of the same meaning.
    private static readonly (string Theirs, string Ours)[] Synonyms =
    [
        ("max-failures", "failure-threshold"),
        ("reset-timeout", "timeout"),
        ("max-reset-timeout", "backoff.max"),
        ("exponential-backoff", "backoff.factor"),
        ("exponential-backoff-factor", "backoff.factor"),
        ("random-factor", "backoff.jitter"),
        ("break-duration", "timeout"),
        ("duration-of-break", "timeout"),
        ("exceptions-allowed-before-breaking", "failure-threshold"),
        ("handled-events-allowed-before-breaking", "failure-threshold"),
        ("failure-ratio", "failure-rate.rate"),
        ("minimum-throughput", "failure-rate.min-outcomes"),
        ("sampling-duration", "failure-rate"), // Its window is a number of outcomes, not a duration.
    ];

    /// <summary>Returns the known key with the same meaning or nearly the same name, or null.</summary>
    public static string? For(string unknown, IEnumerable<string> known)
    {
        var name = NameOf(unknown);
        if (Array.Find(Synonyms, synonym => NameOf(synonym.Theirs) == name).Ours is { } ours)
            return known.FirstOrDefault(key => key == ours || key == $"{CretoKeys.Circuits}.{ours}");
        var typos = Math.Min(MaxTypos, name.Length / LettersPerTypo);
        var near = known.Where(key => NearestKey.Distance(name, NameOf(key)) <= typos).ToList();
        return near.Count > 0 ? NearestKey.Of(unknown, near) : null;
    }

    // Returns the last segment of a key in one spelling, so that MaxFailures equals max-failures.
    private static string NameOf(string key) =>
        string.Concat(key.Split('.')[^1].Where(char.IsLetterOrDigit)).ToUpperInvariant();
}
