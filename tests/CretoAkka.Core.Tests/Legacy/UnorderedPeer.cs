using CretoAkka.Core.Links;
using CretoAkka.Core.Sessions;
using CretoAkka.Core.Tests.Links;

namespace CretoAkka.Core.Tests.Legacy;

/// <summary>A peer of wire version 3, whose target takes every message.</summary>
internal sealed class UnorderedPeer : LinkPeer
{
    private SessionReceiver _receiver = null!;

    public override SessionPolicy Agreed(SessionPolicy own) => own;

    public override void Open(SessionPolicy policy, ulong nonce, long process) =>
        (_receiver, Nonce) = (new(policy, nonce, process), nonce);

    public override void Receive(LinkFrame<string> frame, TimeSpan now)
    {
        _receiver.Advance(frame.Lowest);
        foreach (var (number, item) in frame.Messages)
            _receiver.Accept(number, Messages[item].Bytes, now);
        if (frame.Marker != 0)
            _receiver.Mark(frame.Marker, now);
    }

    public override Acknowledgement CreateAck(TimeSpan now) => _receiver.TakeAck();

    public override Acknowledgement Claim(long number, TimeSpan now) => CreateAck(now) with { Highest = number };
}
