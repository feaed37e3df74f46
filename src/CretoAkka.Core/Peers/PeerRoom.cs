namespace CretoAkka.Core.Peers;

/// <summary>Decides whether the limits on peers have room for one more, and which peer must give way.</summary>
/// <param name="FreePlaces">The free places in <c>max-peers</c>. Listed peers can exceed that limit.</param>
/// <param name="FreeUnknownPlaces">Those in <c>max-unknown-peers</c>. Null if that limit does not apply.</param>
internal readonly record struct PeerRoom(int FreePlaces, int? FreeUnknownPlaces)
{
    /// <summary>Returns what a new peer needs. The settings have been checked to list no more peers than fit.</summary>
    public Vacancy ForNew(bool isListed) => isListed ? Vacancy.Free
        : FreePlaces <= 0 && ForUnknown == Vacancy.Free ? Vacancy.ReplaceAny
        : ForUnknown;

    /// <summary>What a peer needs to take a place in <c>max-unknown-peers</c>.</summary>
    public Vacancy ForUnknown => FreeUnknownPlaces switch
    {
        null or > 0 => Vacancy.Free,
        0 => Vacancy.ReplaceUnknown,
        _ => Vacancy.None,
    };
}

/// <summary>How a peer can get its place.</summary>
internal enum Vacancy
{
    Free,

    /// <summary>Any peer that may be forgotten must give way.</summary>
    ReplaceAny,

    /// <summary>A peer that takes a place in <c>max-unknown-peers</c> must give way.</summary>
    ReplaceUnknown,

    None,
}
