using CretoAkka.Core.Queues;
using CretoAkka.Pbft.Messages;
using CretoAkka.Simulation.Engine;
using CretoAkka.Simulation.Links;

namespace CretoAkka.Simulation.Tests.Links;

/// <summary>
/// A link and its receiver with an open session. The test decides which frames arrive, and in which order.
/// </summary>
internal sealed class LinkPair : ILinkHost
{
    private readonly Queue<LinkMessage> _toReceiver = new();
    private readonly Queue<LinkMessage> _toSender = new();
    private readonly Inbound _inbound;
    private readonly Link _link;

    public LinkPair()
    {
        var settings = new LinkSettings();
        _link = new(this, 1, "a to b", settings, new ProcessCircuits(settings, () => Now, null).Add("b"));
        _inbound = new(this, 0, settings.Session);
        RunFor(TimeSpan.FromSeconds(5));
    }

    public TimeSpan Now { get; private set; }

    public long Incarnation => 1;

    /// <summary>The numbers of the messages that the target got, in order.</summary>
    public List<long> Delivered { get; } = [];

    public ulong NextNonce() => 1;

    public void Transmit(int peer, LinkMessage message) => (peer == 0 ? _toSender : _toReceiver).Enqueue(message);

    public void Deliver(int peer, Parcel parcel)
    {
        parcel.Deliveries++;
        Delivered.Add(parcel.Number);
    }

    /// <summary>
    /// Sends a message, and returns its frames. They are lost unless the test passes them to <see cref="Receive"/>.
    /// </summary>
    public LinkMessage[] Send(int bytes = 10, MessageClass of = MessageClass.Normal)
    {
        var message = SignedMessage.Sign(new StateChunk("a", Bytes.Of(new byte[bytes])), new FastSigner("a"));
        Assert.True(_link.TrySend(message, new() { Class = of }, Now));
        _link.Advance(Now);
        LinkMessage[] frames = [.. _toReceiver];
        _toReceiver.Clear();
        return frames;
    }

    public void Receive(params LinkMessage[] messages)
    {
        foreach (var message in messages)
            _inbound.Handle(message, Now);
    }

    /// <summary>Lets time pass on a network without faults.</summary>
    public void RunFor(TimeSpan time)
    {
        for (var end = Now + time; Now < end; Now += TimeSpan.FromMilliseconds(10))
        {
            while (_toReceiver.TryDequeue(out var message))
                Receive(message);
            _inbound.Advance(Now);
            while (_toSender.TryDequeue(out var answer))
                _link.Take(answer, Now);
            _link.Advance(Now);
            _link.Check(Now);
        }
    }
}
