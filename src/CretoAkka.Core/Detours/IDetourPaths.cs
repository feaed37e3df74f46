namespace CretoAkka.Core.Detours;

/// <summary>
/// The paths from this node to one member. A <em>carrier</em> is another member that passes frames on, and the path
/// through it is a <em>detour</em>. In place of a carrier's name, null stands for the direct link.
/// </summary>
internal interface IDetourPaths
{
    /// <summary>Returns the members that can be carriers now, in the order in which to try them.</summary>
    IReadOnlyList<string> Carriers();

    /// <summary>Returns whether a member can be a carrier now.</summary>
    bool CanCarry(string carrier);

    /// <summary>Pings the member on one path. The ping counts as neither success nor failure.</summary>
    void Ping(string? carrier, TimeSpan now);

    /// <summary>Sends all frames on one path from now on, beginning with those that are not acknowledged.</summary>
    void Use(string? carrier, TimeSpan now);
}
