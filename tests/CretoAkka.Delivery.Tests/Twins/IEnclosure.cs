using Newtonsoft.Json;

namespace CretoAkka.Delivery.Tests.Twins;

/// <summary>A part of a <see cref="Note"/>, in one of the shapes that the messages of Akka programs have.</summary>
internal interface IEnclosure
{
    /// <summary>Returns the same enclosure in both runs. Most letters have none, so that bursts stay quick.</summary>
    static IEnclosure? For(string letter) => letter.Aggregate(0, (hash, c) => ((hash * 31) + c) % 97) switch
    {
        0 => new Snapshot(Enumerable.Range(0, 1025).ToDictionary(i => i, i => i % 3 == 0)),
        < 5 => new Voters([3, 1, 2], new HashSet<string> { letter }, new() { [2] = "b", [1] = "a" }),
        < 10 => new Term(letter.Length),
        < 15 => Poll.Instance,
        < 20 => new Batch().With(letter),
        _ => null,
    };

    string Describe();

    internal sealed record Snapshot(Dictionary<int, bool> State) : IEnclosure
    {
        public string Describe() =>
            $"a snapshot of {State.Count} with {State.Where(entry => entry.Value).Sum(entry => entry.Key)}";
    }

    internal sealed record Voters(HashSet<int> Ids, IReadOnlySet<string> Learners, SortedDictionary<long, string> Names)
        : IEnclosure
    {
        public string Describe() =>
            $"voters {string.Join(' ', Ids)} {string.Join(' ', Learners)} {string.Join(' ', Names)}";
    }

    internal sealed class Term(long number) : IEnclosure
    {
        public long Number { get; } = number;

        public string Describe() => $"term {Number}";
    }

    internal sealed class Poll : IEnclosure
    {
        public static readonly Poll Instance = new();

        private Poll()
        {
        }

        public string Describe() => "a poll";
    }

    internal sealed record Batch : IEnclosure
    {
        public const string SentSecret = "with its secret";

        [JsonProperty]
        private List<string> _entries = [];

        [JsonIgnore]
        public string? Secret { get; init; }

        public Batch With(string entry) => this with { _entries = [.. _entries, entry], Secret = SentSecret };

        public string Describe() => $"a batch of {string.Join(' ', _entries)} {Secret}";
    }
}
