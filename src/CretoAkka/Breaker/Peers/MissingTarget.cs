namespace CretoAkka.Peers;

/// <summary>A path on this node to which a peer sends messages, although no actor is there.</summary>
/// <param name="Path">The path, as the peer has sent it.</param>
/// <param name="From">The time from which this counts as a fault. Before it, the actor may just be starting.</param>
/// <param name="Until">The time at which this is forgotten, unless the peer sends again.</param>
internal sealed record MissingTarget(string Path, TimeSpan From, TimeSpan Until)
{
    /// <summary>Returns the path if it counts as missing at a time, and otherwise null.</summary>
    public string? At(TimeSpan now) => From <= now && now < Until ? Path : null;
}
