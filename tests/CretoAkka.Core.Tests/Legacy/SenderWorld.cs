using CretoAkka.Core.Sessions;

namespace CretoAkka.Core.Tests.Legacy;

/// <summary>
/// A sender, and helpers to acknowledge its messages. Each message is its sequence number, and counts as ten bytes.
/// </summary>
public abstract class SenderWorld
{
    protected const ulong Nonce = 0xC0FFEE;
    protected static readonly TimeSpan T = TimeSpan.FromSeconds(1);
    protected static readonly SessionPolicy Policy = SessionPolicy.Default;

    protected SessionSender<int> Sender { get; } = new(Policy, Nonce);

    protected void Send(int count)
    {
        for (var i = 0; i < count; i++)
            Sender.Add((int)Sender.Highest + 1, 10);
    }

    protected AckResult<int> Take(long highest = 0, long marker = 0, params NumberRange[] missing) =>
        Take(new Acknowledgement(Nonce, 1, marker, highest, [.. missing], []), Ms(1));

    protected AckResult<int> TakeAt(TimeSpan now, long highest = 0, long marker = 0) =>
        Take(new Acknowledgement(Nonce, 1, marker, highest, [], []), now);

    protected AckResult<int> TakeUndeliverable(
        long highest, long marker, NumberRange undeliverable, params NumberRange[] unreadable) =>
        Take(
            new Acknowledgement(Nonce, 1, marker, highest, [], [undeliverable]) { Unreadable = [.. unreadable] },
            Ms(1));

    private AckResult<int> Take(Acknowledgement acknowledgement, TimeSpan now)
    {
        var result = Sender.Take(acknowledgement, now);
        Assert.Equal(AckVerdict.Accepted, result.Verdict);
        return result;
    }
}
