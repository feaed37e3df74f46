using CretoAkka.Core.Links;
using CretoAkka.Core.Queues;
using CretoAkka.Core.Sessions;

namespace CretoAkka.Core.Tests.Links;

/// <summary>The other end of a link: the real receiver of one wire version, driven as the library drives it.</summary>
public abstract class LinkPeer
{
    /// <summary>The nonce of the session that the peer knows, or 0.</summary>
    public ulong Nonce { get; protected set; }

    /// <summary>
    /// The messages by name. Test frames have no payload, so a message's size and kind are looked up here.
    /// </summary>
    internal Dictionary<string, Pending<string>> Messages { get; } = [];

    /// <summary>Returns the settings with which a sender talks to this peer.</summary>
    public abstract SessionPolicy Agreed(SessionPolicy own);

    /// <summary>Forgets the previous session, and opens another.</summary>
    public abstract void Open(SessionPolicy policy, ulong nonce, long process);

    public abstract void Receive(LinkFrame<string> frame, TimeSpan now);

    public abstract Acknowledgement CreateAck(TimeSpan now);

    /// <summary>Returns an acknowledgement that claims all normal messages up to a sequence number.</summary>
    public abstract Acknowledgement Claim(long number, TimeSpan now);
}
