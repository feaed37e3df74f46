using CretoAkka.Payloads;

namespace CretoAkka.Quorums;

/// <summary>
/// A warning about the quorum, on the event stream for the live page. It is no public event, because the log leaves
/// out short changes, which a protocol may need to know.
/// </summary>
internal sealed record QuorumNotice(string Instance, QuorumChange Change, string Detail, TimeSpan Age) : ILocalMessage;

/// <summary>The kinds of warnings about the quorum. The live page's timeline has these names in its JSON.</summary>
internal enum QuorumChange
{
    QuorumLost,
    QuorumBack,
    NoQuorum,
    QuorumReached,
    CutOff,
}
