using CretoAkka.Pbft.Messages;
using CretoAkka.Simulation.Engine;

namespace CretoAkka.Simulation.Liars;

/// <summary>
/// How a Byzantine node behaves. It runs a correct replica, and changes the messages that this receives and sends.
/// </summary>
internal abstract class Behaviour
{
    /// <summary>Whether the replica receives a message.</summary>
    public virtual bool Receives(SignedMessage message) => true;

    /// <summary>The messages that go to a peer in place of one of the replica.</summary>
    public virtual IEnumerable<SignedMessage> Rewrite(int to, SignedMessage message) => [message];

    /// <summary>Further messages, asked for at every tick.</summary>
    public virtual IEnumerable<(int To, SignedMessage Message)> Extra() => [];

    /// <summary>How long it delays every message.</summary>
    public virtual TimeSpan Lateness => TimeSpan.Zero;
}

/// <summary>Acknowledges everything, and takes no part in the protocol.</summary>
internal sealed class Mute : Behaviour
{
    /// <inheritdoc/>
    public override bool Receives(SignedMessage message) => false;

    /// <inheritdoc/>
    public override IEnumerable<SignedMessage> Rewrite(int to, SignedMessage message) => [];
}

/// <summary>Sends every message late.</summary>
internal sealed class Slowcoach(TimeSpan lateness) : Behaviour
{
    /// <inheritdoc/>
    public override TimeSpan Lateness => lateness;
}

/// <summary>Repeats old messages of any node.</summary>
internal sealed class Parrot(Dice dice, int peers) : Behaviour
{
    private const int Memory = 64;

    private readonly SignedMessage?[] _heard = new SignedMessage?[Memory];

    /// <inheritdoc/>
    public override bool Receives(SignedMessage message)
    {
        if (dice.Chance(0.2))
            _heard[dice.Below(Memory)] = message;
        return true;
    }

    /// <inheritdoc/>
    public override IEnumerable<(int To, SignedMessage Message)> Extra()
    {
        for (var i = 0; i < 3; i++)
        {
            if (_heard[dice.Below(Memory)] is { } message)
                yield return (dice.Below(peers), message);
        }
    }
}

/// <summary>
/// Answers its peers for a while, so that their circuits close, and then ignores everything but hellos, by turns.
/// </summary>
internal sealed class ProbeGamer(Func<TimeSpan> now) : Behaviour
{
    private static readonly TimeSpan Turn = TimeSpan.FromSeconds(7);

    /// <summary>Whether it answers now.</summary>
    public bool IsAnswering => now().Ticks / Turn.Ticks % 2 == 0;

    /// <inheritdoc/>
    public override bool Receives(SignedMessage message) => false;

    /// <inheritdoc/>
    public override IEnumerable<SignedMessage> Rewrite(int to, SignedMessage message) => [];
}
