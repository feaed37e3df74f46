using Akka.Actor;
using CretoAkka.Channels.Shutdown;
using CretoAkka.Core.Queues;
using CretoAkka.Quorums;
using static CretoAkka.Circuits.CircuitProtocol;

namespace CretoAkka.Tests.Restarts;

/// <summary>Restarts each node of a group in turn, while all nodes send each other jobs and answer them.</summary>
/// <remarks>A job is a positive number, and its answer is the negative of that number.</remarks>
internal sealed class Rollout(RolloutPlan plan) : IDisposable
{
    private readonly VirtualNetwork _network = new() { Seed = plan.Seed, Hocon = plan.Hocon };
    private readonly List<string> _warnings = [];
    private readonly Random _random = new(plan.Seed);
    private readonly List<VirtualNode> _authors = [];
    private string? _away;
    private double _due;

    public int Jobs { get; private set; }

    public List<int> Handled { get; } = [];

    /// <summary>The jobs that were not handled, and the answers that a process lacks although it still runs.</summary>
    public IEnumerable<int> Missing => _authors
        .SelectMany((author, index) => author.IsDead ? (int[])[index + 1] : [index + 1, -index - 1]).Except(Handled);

    public IEnumerable<string> Warnings => _warnings.Concat(Running.SelectMany(node => node.Warnings));

    private IEnumerable<VirtualNode> Running => _network.Nodes.Values.Where(node => node.Name != _away);

    public void Dispose() => _network.Dispose();

    public void Run()
    {
        foreach (var name in plan.Names)
            Start(name);
        _network.Pass(Seconds(2), SendJobs);
        foreach (var name in plan.Names)
            Restart(name);
        for (var second = 0; second < 60 && Missing.Any(); second++)
            _network.Pass(Seconds(1));
        _network.Pass(Seconds(2)); // A duplicate would come now.
    }

    private void Restart(string name)
    {
        _away = name;
        var operators = Running.Where(_ => plan.IsAnnounced).ToList();
        operators.ForEach(node => node.Circuits.ForceOpen(name));
        Stop(_network.Nodes[name]);
        _network.Pass(plan.Absence, SendJobs);
        var next = Start(name).Circuits;
        _away = null;
        _network.PassUntil(IsHealthy, Seconds(30), SendJobs);
        operators.ForEach(node => node.Circuits.Reset(name));
        _network.Pass(plan.Wait, SendJobs);

        bool IsHealthy() => next.GetPeers().All(peer => peer.Reach == PeerReach.Reached);
    }

    private VirtualNode Start(string name)
    {
        var started = _network.Start(
            name, replica: node => TargetShapes.Of(plan.Shape, Worker.Props(node.Time, Handled), node.System));
        foreach (var other in plan.Names.Except([name]))
        {
            _network.Wire(name, other).Latency = plan.Latency;
            started.Circuits.AddPeer(other, VirtualNode.AddressOf(other));
        }
        return started;
    }

    // Nothing runs after the flush, so the flush alone must have finished the work.
    private void Stop(VirtualNode node)
    {
        var done = new RecordingRef(node.System);
        node.Circuits.Supervisor.Tell(new ShutdownFlush.Begin(node.Circuits.Settings.Session.FlushTimeout), done);
        _network.PassUntil(() => done.Messages.Count > 0, Seconds(6), SendJobs);
        node.Kill();
        _warnings.AddRange(node.Warnings.Select(line => $"{node.Name}: {line}"));
    }

    // Runs every 10 ms. The node that is away gets the full load, and the others a tenth of it.
    private void SendJobs()
    {
        for (_due += plan.JobsPerSecond / 100; _due >= 1; _due--)
        {
            var receivers = _away is null || _random.Next(10) == 0 ? plan.Names : [_away];
            foreach (var node in Running)
            foreach (var to in receivers.Where(name => name != node.Name))
            {
                _authors.Add(node);
                node.Circuits.Send(to, ++Jobs, TraitsOf(Jobs));
            }
        }
    }

    private MessageTraits? TraitsOf(int job) => (plan.Traits ?? (JobTraits)_random.Next(5)) switch
    {
        JobTraits.Critical => new() { Class = MessageClass.Critical },
        JobTraits.Bulk => new() { Class = MessageClass.Bulk },
        JobTraits.Substitutable => new() { Substitutable = true },
        JobTraits.Keyed => new() { SupersedeKey = $"{job}" },
        _ => null,
    };

    private sealed class Worker(TimeProvider time, List<int> handled) : UntypedActor
    {
        public static Props Props(TimeProvider time, List<int> handled) =>
            Akka.Actor.Props.Create(() => new Worker(time, handled));

        protected override void OnReceive(object message)
        {
            var number = (int)((message as Delivery)?.Payload ?? message);
            if (number % 101 != 0)
            {
                Finish(number, message as Delivery);
                return;
            }
            RunTask(async () =>
            {
                var work = new TaskCompletionSource();
                time.CreateTimer(_ => work.SetResult(), null, Ms(30), Timeout.InfiniteTimeSpan);
                await work.Task;
                Finish(number, message as Delivery);
            });
        }

        private void Finish(int number, Delivery? delivery)
        {
            handled.Add(number);
            if (number > 0)
                Sender.Tell(-number);
            if (delivery is not null)
                Sender.Tell(new Processed(delivery.Peer, delivery.Number));
        }
    }
}

/// <summary>The setup of one rollout. Without <paramref name="Traits"/>, each job draws its own.</summary>
internal sealed record RolloutPlan(
    int Seed, int Nodes, bool HasMembers, TimeSpan Latency, double JobsPerSecond, TimeSpan Absence, TimeSpan Wait,
    string Shape, JobTraits? Traits, bool Confirms, bool IsAnnounced)
{
    internal string[] Names { get; } = [.. "abcde"[..Nodes].Select(letter => $"{letter}")];

    internal string Hocon => (Confirms ? "creto.session.ack = processed\n" : "")
        + "creto.quorum.fault-model = crash\n"
        + string.Concat(Names.Where(_ => HasMembers).Select(name => $"creto.quorum.members.{name} = 1\n"));

    public static RolloutPlan Draw(int seed)
    {
        var random = new Random(seed);
        var (absence, backlog) = (OneOf(0, 0.3, 2, 10, 35, 100), OneOf(20, 300, 1500));
        return new(
            seed, OneOf(2, 2, 3, 3, 4, 5), OneOf(false, true), Ms(OneOf(1, 10, 60)), backlog / Math.Max(absence, 6),
            Seconds(absence * (1 + (random.NextDouble() / 10))), Seconds(OneOf(0, 0, 0.1, 3)), OneOf(TargetShapes.All),
            OneOf<JobTraits?>([null, .. Enum.GetValues<JobTraits>()]), OneOf(false, true), OneOf(false, false, true));

        T OneOf<T>(params T[] values) => values[random.Next(values.Length)];
    }
}

internal enum JobTraits { None, Critical, Bulk, Substitutable, Keyed }
