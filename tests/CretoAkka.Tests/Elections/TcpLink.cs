using CretoAkka.Core;
using static ActorRaft.RaftProtocol;
using static CretoAkka.Sessions.SessionProtocol;

namespace CretoAkka.Tests.Elections;

/// <summary>
/// Makes a wire behave like one direction of a TCP connection: it has a bandwidth, and a stall loses nothing. Plain
/// messages and the frames of circuits are treated alike.
/// </summary>
internal sealed class TcpLink
{
    private const int EnvelopeBytes = 200, EntryBytes = 10;

    private readonly VirtualNetwork _network;
    private readonly VirtualWire _wire;
    private TimeSpan _freeAt;

    public TcpLink(VirtualNetwork network, VirtualWire wire, double megabitsPerSecond)
    {
        (_network, _wire) = (network, wire);
        wire.Delay = message =>
        {
            var bytes = EnvelopeBytes + PayloadBytes(message);
            Bytes += bytes;
            _freeAt = Times.Max(_freeAt, network.Now) + Seconds(bytes * 8 / (megabitsPerSecond * 1e6));
            return _freeAt - network.Now + wire.Latency;
        };
    }

    /// <summary>The bytes that were sent so far.</summary>
    public long Bytes { get; private set; }

    public bool IsStalled => _wire.IsFrozen;

    /// <summary>Holds everything up. Call <see cref="Resume"/> when the given time has passed.</summary>
    public void Stall(TimeSpan duration) =>
        (_wire.IsFrozen, _freeAt) = (true, Times.Max(_freeAt, _network.Now) + duration);

    public void Resume() => _wire.IsFrozen = false;

    private static int PayloadBytes(object message) => message switch
    {
        Frame frame => frame.Payloads.Sum(payload => payload.Bytes),
        PlainReply { Message: Append append } => append.Entries.Sum(entry => EntryBytes + (entry.Value?.Length ?? 0)),
        PlainReply { Message: Write write } => write.Value.Length,
        PlainReply { Message: Committed commit } => commit.Value.Length,
        _ => 0,
    };
}
