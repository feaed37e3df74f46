using CretoAkka.Pbft.Messages;
using CretoAkka.Simulation.Engine;

namespace CretoAkka.Simulation.Liars;

/// <summary>
/// The behaviour of a Byzantine node. The node runs a correct replica and tampers with its incoming and outgoing
/// messages.
/// </summary>
internal abstract class Behaviour
{
    /// <summary>Whether the replica receives a message.</summary>
    public virtual bool Receives(SignedMessage message) => true;

    /// <summary>Returns the messages to send to a peer instead of the replica's message.</summary>
    public virtual IEnumerable<SignedMessage> Rewrite(int to, SignedMessage message) => [message];

    /// <summary>Returns additional messages to send. Called at every tick.</summary>
    public virtual IEnumerable<(int To, SignedMessage Message)> Extra() => [];

    /// <summary>The delay added to each message that the replica sends to a peer.</summary>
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
/// Alternates between answering its peers, so that their circuits close, and ignoring everything but hellos.
/// </summary>
internal sealed class ProbeGamer(Func<TimeSpan> now) : Behaviour
{
    private static readonly TimeSpan Turn = TimeSpan.FromSeconds(7);

    public bool IsAnswering => now().Ticks / Turn.Ticks % 2 == 0;

    /// <inheritdoc/>
    public override bool Receives(SignedMessage message) => false;

    /// <inheritdoc/>
    public override IEnumerable<SignedMessage> Rewrite(int to, SignedMessage message) => [];
}
