using System.Collections.Immutable;
using CretoAkka.Payloads;

namespace CretoAkka.Sessions;

/// <summary>Messages between sessions and the actor that watches the primary, about peers that fail.</summary>
internal static class MemberReports
{
    /// <summary>A circuit tells its peer which others this node cannot reach.</summary>
    /// <param name="Primary">The primary of the view; this node itself: none was named.</param>
    /// <param name="View">The view.</param>
    /// <param name="IsWithdrawn">Whether this node does not suspect the primary.</param>
    /// <param name="Failing">The peers to which the circuits of this node have opened.</param>
    internal sealed record SendReport(
        string Primary, long View, bool IsWithdrawn, ImmutableArray<string> Failing) : ChannelProtocol.IChannelMessage
    {
        /// <summary>Returns the same report without what it says about a peer.</summary>
        public SendReport Without(string peer) => this with
        {
            IsWithdrawn = IsWithdrawn || peer == Primary,
            Failing = Failing.Remove(peer),
        };
    }

    /// <summary>A peer has proven to have sent a report.</summary>
    internal sealed record Reported(
        PeerId Author, string Primary, long View, bool IsWithdrawn, ImmutableArray<string> Failing) : ILocalMessage;

    /// <summary>Enough members report to a circuit that its peer fails, or is back.</summary>
    internal sealed record MembersAgree(bool IsBack) : ChannelProtocol.IChannelMessage
    {
        public static readonly MembersAgree Failing = new(IsBack: false);
        public static readonly MembersAgree Back = new(IsBack: true);
    }
}
