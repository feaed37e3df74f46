using Akka.Actor;
using Akka.Configuration;
using Akka.Dispatch;
using Akka.Dispatch.MessageQueues;

namespace CretoAkka.Delivery.Tests.Floods;

/// <summary>
/// Four members decide in rounds of three phases, 5 ms apart. Each message costs its receiver 1 ms. Member a begins the
/// next round as soon as it has decided, and member d can also send transactions.
/// </summary>
internal sealed class FloodedGroup : IDisposable
{
    public const string InTurns = "in-turns";

    private const int Quorum = 3;
    private const int LastPhase = 2;

    private static readonly string[] Names = ["a", "b", "c", "d"];

    private readonly bool _usesCircuits;
    private readonly List<TimeSpan> _decided = [];
    private readonly VirtualNetwork _network = new()
    {
        Seed = 1,
        Hocon = $$"""
            creto.quorum.members { a = 1, b = 1, c = 1, d = 1 }
            {{InTurns}}.mailbox-type = "{{typeof(InTurnsMailbox).AssemblyQualifiedName}}"
            """,
    };

    public FloodedGroup(bool usesCircuits, string mailbox)
    {
        _usesCircuits = usesCircuits;
        foreach (var name in Names)
            _network.Start(name, replica: node => Props.Create(() => new Replica(this, node)).WithMailbox(mailbox));
        if (usesCircuits)
            _network.Introduce();
        _network.Pass(Seconds(1));
        _network.Nodes["a"].Replica.Tell(new Vote(Round: 1, Phase: -1));
    }

    public void Dispose() => _network.Dispose();

    public void CutOffD(bool isCut)
    {
        foreach (var name in Names)
            _network.Wire(name, "d").IsCut = _network.Wire("d", name).IsCut = isCut;
    }

    /// <summary>Lets d send transactions. Returns the rounds a second, and the longest pause in seconds.</summary>
    public (double Rounds, double Pause) Run(double seconds, int transactionsPerSecond)
    {
        var start = _network.Now;
        _network.Pass(Seconds(seconds), () =>
        {
            for (var i = 0; i < transactionsPerSecond / 100; i++)
                Broadcast(_network.Nodes["d"], i);
        });
        List<TimeSpan> times = [start, .. _decided.Where(at => at > start), _network.Now];
        return ((times.Count - 2) / seconds, times.Zip(times.Skip(1), (from, to) => (to - from).TotalSeconds).Max());
    }

    // A plain Tell arrives after the wire's latency, and is lost if the wire is cut.
    private void Broadcast(VirtualNode from, object message)
    {
        if (_usesCircuits)
        {
            from.Circuits.Broadcast(message);
            return;
        }
        foreach (var to in _network.Nodes.Values.Where(to => to != from))
        {
            if (_network.Wire(from.Name, to.Name) is { IsCut: false } wire)
                to.System.Scheduler.ScheduleTellOnce(wire.Latency, to.Replica, message, from.Replica);
        }
    }

    private sealed record Vote(int Round, int Phase);

    private sealed class Replica : ReceiveActor
    {
        private readonly Dictionary<Vote, int> _votes = [];
        private readonly FloodedGroup _group;
        private readonly VirtualNode _node;

        public Replica(FloodedGroup group, VirtualNode node)
        {
            (_group, _node) = (group, node);
            node.Circuits.RegisterMessage<Vote>();
            ReceiveAnyAsync(async message =>
            {
                await BusyTarget.After(Seconds(0.001), node.Time);
                if (message is Vote vote)
                    Count(vote);
            });
        }

        private void Count(Vote vote)
        {
            if ((_votes[vote] = _votes.GetValueOrDefault(vote) + 1) != (vote.Phase > 0 ? Quorum : 1))
                return;
            if (vote.Phase < LastPhase)
                Cast(vote with { Phase = vote.Phase + 1 });
            else if (_node.Name == "a")
            {
                _group._decided.Add(_group._network.Now);
                Cast(new(vote.Round + 1, Phase: 0));
            }
        }

        private void Cast(Vote vote)
        {
            _group.Broadcast(_node, vote);
            Count(vote);
        }
    }

    // What a user of plain Akka can write: the sending nodes take turns, one message each.
    private sealed class InTurnsMailbox(Settings settings, Config config)
        : MailboxType(settings, config), IProducesMessageQueue<InTurnsQueue>
    {
        public override IMessageQueue Create(IActorRef owner, ActorSystem system) => new InTurnsQueue();
    }

    // Not thread-safe, because a network with a seed has one thread.
    private sealed class InTurnsQueue : IMessageQueue, IUnboundedMessageQueueSemantics
    {
        private readonly Dictionary<Address, Queue<Envelope>> _byNode = [];
        private readonly Queue<Queue<Envelope>> _turns = [];

        public bool HasMessages => _turns.Count > 0;

        public int Count => _turns.Sum(messages => messages.Count);

        public void Enqueue(IActorRef receiver, Envelope envelope)
        {
            var node = envelope.Sender.Path.Address;
            var messages = _byNode[node] = _byNode.GetValueOrDefault(node) ?? [];
            messages.Enqueue(envelope);
            if (messages.Count == 1)
                _turns.Enqueue(messages);
        }

        public bool TryDequeue(out Envelope envelope)
        {
            envelope = default;
            if (!_turns.TryDequeue(out var messages))
                return false;
            envelope = messages.Dequeue();
            if (messages.Count > 0)
                _turns.Enqueue(messages);
            return true;
        }

        public void CleanUp(IActorRef owner, IMessageQueue deadletters) => _turns.Clear();
    }
}
