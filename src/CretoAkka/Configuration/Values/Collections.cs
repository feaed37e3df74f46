using System.Collections.Immutable;

namespace CretoAkka.Configuration.Values;

/// <summary>A list of strings that is compared by content, so that equal settings compare as equal.</summary>
internal readonly record struct TextList(ImmutableArray<string> Items)
{
    public bool Equals(TextList other) => Items.AsSpan().SequenceEqual(other.Items.AsSpan());

    public override int GetHashCode() => Items.AsSpan().Length;
}

/// <summary>A value for each peer. It is compared by content too.</summary>
internal readonly record struct PeerMap<T>(ImmutableDictionary<PeerId, T> Items)
{
    public bool Equals(PeerMap<T> other) =>
        Items == other.Items || (Items.Count == other.Items.Count && Items.All(other.Items.Contains));

    public override int GetHashCode() => Items.Count;
}
