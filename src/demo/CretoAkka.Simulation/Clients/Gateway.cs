using CretoAkka.Calls;
using CretoAkka.Core.Circuits;
using CretoAkka.Metrics;
using CretoAkka.Pbft.Clients;
using CretoAkka.Pbft.Groups;
using CretoAkka.Pbft.Messages;
using CretoAkka.Simulation.Checks;
using CretoAkka.Simulation.Engine;
using CretoAkka.Simulation.Links;
using CretoAkka.Simulation.Networks;

namespace CretoAkka.Simulation.Clients;

/// <summary>
/// A process that hosts clients. It calls the last known primary through that replica's circuit. If the circuit rejects
/// the call, or no reply arrives in time, the gateway sends the request to all replicas.
/// </summary>
internal sealed class Gateway : IEndpoint
{
    private static readonly TimeSpan RetryAfter = TimeSpan.FromMilliseconds(2500);

    private static readonly TimeSpan TickInterval = TimeSpan.FromSeconds(1);

    private readonly Agenda _agenda;
    private readonly SimulatedNetwork _network;
    private readonly ReplicaGroup _group;
    private readonly ClientPace _pace;
    private readonly History _history;
    private readonly ReplyCollector _replies;
    private readonly ProcessCircuits _circuits;
    private readonly int _address;
    private readonly Dictionary<long, (int Replica, CheckedPermit Permit, TimeSpan SentAt)> _calls = [];
    private long _called;
    private long _view;

    public Gateway(
        Agenda agenda, SimulatedNetwork network, ReplicaGroup group, int address,
        ClientSettings settings, LinkSettings links, History history, Dice dice)
    {
        (_agenda, _network, _group, _address, _history) = (agenda, network, group, address, history);
        _pace = new(settings, dice);
        _replies = new(group, FastVerifier.Instance, settings.ClientsEach * 2);
        _circuits = new(links, () => agenda.Now, membership: null);
        Circuits = [.. group.Replicas.Select(id => _circuits.Add(id))];
        Clients = [.. Enumerable.Range(0, settings.ClientsEach)
            .Select(i => new Client(new FastSigner(ClientName(address, i)), dice.Fork(), settings))];
    }

    /// <summary>The circuits, one for each replica.</summary>
    public IReadOnlyList<CheckedGate> Circuits { get; }

    public IReadOnlyList<Client> Clients { get; }

    /// <summary>When a client last received an answer.</summary>
    public TimeSpan LastAnswer { get; private set; }

    /// <summary>Calls that a circuit refused.</summary>
    public long Refused { get; private set; }

    /// <summary>Requests that were answered.</summary>
    public long Answered { get; private set; }

    /// <summary>The name of a client. It contains the address of the gateway, for <see cref="AddressOf"/>.</summary>
    public static string ClientName(int address, int client) =>
        string.Create(System.Globalization.CultureInfo.InvariantCulture, $"{address}.{client}");

    /// <summary>The address of a client's gateway.</summary>
    public static int AddressOf(string client) =>
        int.Parse(client.AsSpan(0, client.IndexOf('.', StringComparison.Ordinal)),
            System.Globalization.CultureInfo.InvariantCulture);

    /// <summary>Starts the clients, each at its own time.</summary>
    public void Start()
    {
        foreach (var client in Clients)
            Later(client);
        Tick();
    }

    private void Tick() => _agenda.At(_agenda.Now + TickInterval, () =>
    {
        _circuits.Tick();
        Tick();
    });

    /// <inheritdoc/>
    public void Receive(int from, object message)
    {
        switch (message)
        {
            case Called called when _calls.Remove(called.Number, out var call):
                var circuit = Circuits[call.Replica];
                circuit.Latency.Record(_agenda.Now - call.SentAt, LatencyStatus.Success, _agenda.Now);
                circuit.Permits.CompleteCall(call.Permit, Outcome.Success, FailureCause.Unspecified);
                break;
            case Replied replied:
                Take(replied.Reply);
                break;
        }
        Check();
    }

    private void Take(SignedMessage message)
    {
        var outcome = _replies.Offer(message);
        if (outcome.Use != ReplyUse.Completed)
            return;
        var reply = (Reply)message.Message;
        var client = Clients.First(c => c.Id == reply.Client);
        if (client.Timestamp != reply.Timestamp || client.Request is null)
            return;
        _view = outcome.View;
        LastAnswer = _agenda.Now;
        Answered++;
        _history.Add(client.Answer(outcome.Result, _agenda.Now));
        Later(client);
    }

    private void Later(Client client) => _agenda.At(_pace.NextAsk(_agenda.Now), () => Ask(client));

    /// <summary>Sends the next request of a client that has no pending request.</summary>
    public void Ask(Client client)
    {
        var request = client.Ask(_agenda.Now);
        _replies.TryAwait(client.Id, client.Timestamp);
        var primary = _group.IndexOf(_group.PrimaryOf(_view));
        if (!TryCall(primary, request))
            SendToAll(request);
        Retry(client, request);
        Check();
    }

    private void Retry(Client client, SignedMessage request) => _agenda.At(_agenda.Now + RetryAfter, () =>
    {
        if (!ReferenceEquals(client.Request, request))
            return;
        SendToAll(request);
        Retry(client, request);
    });

    private bool TryCall(int replica, SignedMessage request)
    {
        var circuit = Circuits[replica];
        if (circuit.Permits.AdmitCall(circuit.Latency.Timeout, _agenda.Now) is not { } permit)
        {
            Refused++;
            return false;
        }
        var number = ++_called;
        _calls[number] = (replica, permit, _agenda.Now);
        _agenda.At(permit.Deadline, () => GiveUp(number));
        _network.Send(this, _address, replica, new Call(number, request));
        return true;
    }

    private void GiveUp(long number)
    {
        if (!_calls.Remove(number, out var call))
            return;
        var circuit = Circuits[call.Replica];
        circuit.Latency.Record(_agenda.Now - call.SentAt, LatencyStatus.Timeout, _agenda.Now);
        circuit.Permits.CompleteCall(call.Permit, Outcome.Failure, FailureCause.Timeout);
        Check();
    }

    // Other events for the current time may still be queued, so check the permits as of one tick earlier.
    private void Check()
    {
        foreach (var circuit in Circuits)
        {
            circuit.Elapse(_agenda.Now);
            circuit.Transitions.Clear(); // A gateway queues no messages, so it can ignore transitions.
            circuit.Permits.Check(_agenda.Now - TimeSpan.FromTicks(1));
        }
    }

    private void SendToAll(SignedMessage request)
    {
        for (var replica = 0; replica < _group.Size; replica++)
            _network.Send(this, _address, replica, new Submit(request));
    }
}

/// <summary>A gateway calls a replica, which answers with <see cref="Called"/>.</summary>
internal sealed record Call(long Number, SignedMessage Request);

/// <summary>A replica has received a call.</summary>
internal sealed record Called(long Number);

/// <summary>A gateway sends a request to a replica, which does not confirm it.</summary>
internal sealed record Submit(SignedMessage Request);

/// <summary>A replica sends a reply to a gateway.</summary>
internal sealed record Replied(SignedMessage Reply);
