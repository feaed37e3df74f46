using System.Collections.Immutable;
using CretoAkka.Payloads;

namespace CretoAkka.Sessions;

/// <summary>
/// The messages about failing peers that the sessions exchange with the actor that watches the primary.
/// </summary>
internal static class MemberReports
{
    /// <summary>Asks a circuit to tell its peer which other peers this node cannot reach.</summary>
    /// <param name="Primary">The primary of the view, or the name of this node if no primary was named.</param>
    /// <param name="View">The number of the consensus protocol's view that the report refers to.</param>
    /// <param name="IsWithdrawn">False if this node suspects the primary; otherwise true.</param>
    /// <param name="Failing">The peers whose circuits on this node have opened.</param>
    internal sealed record SendReport(
        string Primary, long View, bool IsWithdrawn, ImmutableArray<string> Failing) : ChannelProtocol.IChannelMessage
    {
        /// <summary>Returns a copy of the report that does not accuse the given peer.</summary>
        public SendReport Without(string peer) => this with
        {
            IsWithdrawn = IsWithdrawn || peer == Primary,
            Failing = Failing.Remove(peer),
        };
    }

    /// <summary>A report that was received from a peer. If this node has keys, its MAC is verified.</summary>
    internal sealed record Reported(
        PeerId Author, string Primary, long View, bool IsWithdrawn, ImmutableArray<string> Failing) : ILocalMessage;

    /// <summary>Tells a circuit that enough members report its peer as failing, or as recovered.</summary>
    internal sealed record MembersAgree(bool IsBack) : ChannelProtocol.IChannelMessage
    {
        public static readonly MembersAgree Failing = new(IsBack: false);
        public static readonly MembersAgree Back = new(IsBack: true);
    }
}
