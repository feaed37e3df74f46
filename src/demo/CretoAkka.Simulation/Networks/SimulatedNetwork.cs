using CretoAkka.Simulation.Engine;

namespace CretoAkka.Simulation.Networks;

/// <summary>Receives the messages for an address.</summary>
internal interface IEndpoint
{
    /// <summary>Handles a message that came from an address.</summary>
    void Receive(int from, object message);
}

/// <summary>
/// Carries messages between addresses. Each direction of a connection has its own condition. An address may have two
/// endpoints, each serving a different subset of the peers, so that two copies of a node look like one.
/// </summary>
internal sealed class SimulatedNetwork
{
    private readonly Agenda _agenda;
    private readonly Dice _dice;
    private readonly IEndpoint?[] _endpoints;
    private readonly IEndpoint?[] _twins;
    private readonly LinkCondition[,] _conditions;
    private readonly bool[,] _usesTwin;
    private readonly Dictionary<(int From, int To), Queue<object>> _inTransit = [];

    /// <summary>Creates a network of healthy connections.</summary>
    public SimulatedNetwork(Agenda agenda, Dice dice, int addresses)
    {
        (_agenda, _dice) = (agenda, dice);
        (_endpoints, _twins) = (new IEndpoint?[addresses], new IEndpoint?[addresses]);
        (_conditions, _usesTwin) = (new LinkCondition[addresses, addresses], new bool[addresses, addresses]);
        for (var from = 0; from < addresses; from++)
        {
            for (var to = 0; to < addresses; to++)
                _conditions[from, to] = LinkCondition.Healthy;
        }
    }

    /// <summary>The number of addresses.</summary>
    public int Addresses => _endpoints.Length;

    /// <summary>
    /// Whether the messages of one direction of a connection arrive in the order of sending, as on TCP. Even then, the
    /// second copy of a duplicated message may arrive at any position.
    /// </summary>
    public bool KeepsOrder { get; init; }

    /// <summary>Messages that were sent.</summary>
    public long Sent { get; private set; }

    /// <summary>Puts an endpoint at an address.</summary>
    public void Attach(int address, IEndpoint endpoint) => _endpoints[address] = endpoint;

    /// <summary>Puts a second endpoint at an address.</summary>
    public void AttachTwin(int address, IEndpoint endpoint) => _twins[address] = endpoint;

    /// <summary>Selects which of the two endpoints at an address communicates with the given peer.</summary>
    public void Divide(int address, int with, bool isTwin) => _usesTwin[address, with] = isTwin;

    /// <summary>Changes the condition of the connection from one address to another.</summary>
    public void Change(int from, int to, in LinkCondition condition) => _conditions[from, to] = condition;

    /// <summary>Sends a message.</summary>
    /// <param name="sender">
    /// The endpoint that sends it. The message is lost if the receiver communicates with the other endpoint at that
    /// address.
    /// </param>
    /// <param name="from">The address of the sender.</param>
    /// <param name="to">The address of the receiver.</param>
    /// <param name="message">The message. It must be immutable.</param>
    public void Send(IEndpoint sender, int from, int to, object message)
    {
        Sent++;
        ref readonly var condition = ref _conditions[from, to];
        if (condition.IsCut || _dice.Chance(condition.Loss) || EndpointOf(from, to) != sender)
            return;
        if (KeepsOrder)
            CarryInOrder(condition, from, to, message);
        else
            Carry(condition, from, to, message);
        if (_dice.Chance(condition.Duplication))
            Carry(condition, from, to, message);
    }

    private void Carry(in LinkCondition condition, int from, int to, object message) =>
        _agenda.At(NextArrival(condition), () => Deliver(from, to, message));

    // Each send draws an arrival time, at which the oldest message in transit is delivered. This preserves the bounds
    // and the mean of the delay. Making each message wait for its predecessors would also preserve order, but would
    // push nearly every delay on a busy connection to the maximum.
    private void CarryInOrder(in LinkCondition condition, int from, int to, object message)
    {
        if (!_inTransit.TryGetValue((from, to), out var inTransit))
            _inTransit[(from, to)] = inTransit = new();
        inTransit.Enqueue(message);
        _agenda.At(NextArrival(condition), () => Deliver(from, to, inTransit.Dequeue()));
    }

    private TimeSpan NextArrival(in LinkCondition condition) =>
        _agenda.Now + _dice.Between(condition.Least, condition.Most);

    private void Deliver(int from, int to, object message) => EndpointOf(to, from)?.Receive(from, message);

    private IEndpoint? EndpointOf(int address, int with) =>
        _usesTwin[address, with] ? _twins[address] ?? _endpoints[address] : _endpoints[address];
}

/// <summary>
/// The condition of a connection in one direction. Messages with different delays change their order, unless the
/// network <see cref="SimulatedNetwork.KeepsOrder"/>.
/// </summary>
/// <param name="IsCut">Whether all messages are lost.</param>
/// <param name="Loss">The probability that a message is lost.</param>
/// <param name="Duplication">The probability that a message arrives twice.</param>
/// <param name="Least">The shortest delay.</param>
/// <param name="Most">The longest delay.</param>
internal readonly record struct LinkCondition(
    bool IsCut, double Loss, double Duplication, TimeSpan Least, TimeSpan Most)
{
    /// <summary>A local connection without faults.</summary>
    public static readonly LinkCondition Healthy =
        new(false, 0, 0, TimeSpan.FromMilliseconds(1), TimeSpan.FromMilliseconds(6));

    /// <summary>Combines two conditions, taking the worse value of each field.</summary>
    public LinkCondition And(in LinkCondition other) => new(
        IsCut || other.IsCut,
        Math.Max(Loss, other.Loss),
        Math.Max(Duplication, other.Duplication),
        Least > other.Least ? Least : other.Least,
        Most > other.Most ? Most : other.Most);
}
