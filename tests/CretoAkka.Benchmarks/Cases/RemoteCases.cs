using Akka.Actor;
using CretoAkka.Benchmarks.Ratios;
using CretoAkka.Benchmarks.Remote;

namespace CretoAkka.Benchmarks.Cases;

/// <summary>
/// Compares acknowledged messages to another node with plain Akka.Remote, which acknowledges nothing.
/// </summary>
internal sealed class RemoteCases : IAsyncDisposable
{
    // Less than a third of a peer's queue limit, so the queue never overflows.
    private const int Ahead = 300;
    private const int MaxPolls = 100_000;

    private readonly RemotePair _default;
    private readonly RemotePair _protobuf;
    private readonly RemotePair _socket = RemotePair.StartWithSocket(Ahead);

    private RemoteCases(RemotePair @default, RemotePair protobuf) => (_default, _protobuf) = (@default, protobuf);

    public static async Task<RemoteCases> Start() =>
        new(await RemotePair.Start(isSerialized: false, Ahead), await RemotePair.Start(isSerialized: true, Ahead));

    public IEnumerable<Comparison> All() =>
        new[] { Of100Bytes(), Of1KB(), Of10KB(), Of70KB(), Of100KB(), OneAtATime() }.SelectMany(InTheSameRounds);

    // Rows of one message size share their rounds, so they see the same noise.
    private static IEnumerable<Comparison> InTheSameRounds(Comparison[] rows) =>
        rows.Select((row, index) => row with { SharesRounds = index > 0, RoundsFactor = 3 });

    private Comparison[] Of100Bytes()
    {
        const string What = "100 bytes to another node, acknowledged";
        var message = Proposal.Of(100);
        var session = Session(message);
        return
        [
            new("remote/100b-default", What, session, TellWithDefaultSerializer(message), 0.063)
            {
                Bound = Comparison.Cheaper,
                Check = CheckAllDelivered,
            },
            new("remote/100b", What, session, TellWithSameSerializer(message), 0.35) { Bound = Comparison.Cheaper },
        ];
    }

    private Comparison[] Of1KB()
    {
        const string What = "1 KB to another node, acknowledged";
        var message = Proposal.Of(1_000);
        var (session, bare, batches) = (Session(message), TellWithSameSerializer(message), Batches(message));
        return
        [
            new("remote/1kb-default", What, session, TellWithDefaultSerializer(message), 0.13)
            {
                Bound = Comparison.Cheaper,
                Check = CheckAllDelivered,
            },
            new("remote/1kb", What, session, bare, 0.67),
            new("remote/1kb-batches", What, session, batches, 1.2),
            new("remote/1kb-socket", "1 KB through a session over a socket", OverSocket(message, Ahead), bare, 0.42),
        ];
    }

    private Comparison[] Of10KB()
    {
        const int Few = Ahead / 10;
        var message = Proposal.Of(10_000);
        var (session, bare, batches) =
            (Session(message, Few), TellWithSameSerializer(message, Few), Batches(message, Few));
        return
        [
            new("remote/10kb", "10 KB to another node, acknowledged", session, bare, 1.0) { Check = CheckAllDelivered },
            new("remote/10kb-batches", "10 KB to another node, acknowledged", session, batches, 1.0),
            new("remote/10kb-socket", "10 KB through a session over a socket", OverSocket(message, Few), bare, 0.52),
        ];
    }

    // The worst size: too large to share a frame, and too small to gain from fragments.
    private Comparison[] Of70KB()
    {
        const int Few = Ahead / 70;
        var message = Proposal.Of(70_000);
        var (session, bare) = (Session(message, Few), TellWithSameSerializer(message, Few));
        return
        [
            new("remote/70kb", "70 KB to another node, acknowledged", session, bare, 1.4),
            new("remote/70kb-cpu", "the same, in CPU time", InCpuTime(session), InCpuTime(bare), null),
        ];

        static Workload InCpuTime(Workload elapsed) => Workload.Processor(elapsed.Name, elapsed.Measure);
    }

    private Comparison[] Of100KB()
    {
        const int Few = Ahead / 100;
        var message = Proposal.Of(100_000);
        var (session, bare) = (Session(message, Few), TellWithSameSerializer(message, Few));
        return
        [
            new("remote/100kb", "100 KB to another node, acknowledged", session, bare, 0.76)
            {
                Check = CheckAllDelivered,
            },
            new("remote/100kb-socket", "100 KB through a session over a socket", OverSocket(message, Few), bare, 0.43),
        ];
    }

    private Comparison[] OneAtATime()
    {
        var message = Proposal.Of(100);
        var bare = OneByOne("Akka.Remote, the same serializer",
            () => _protobuf.Target.Tell(message, ActorRefs.NoSender));
        var session = OneByOne("through a session", () => Send(message));
        var socket = OneByOne("over a socket", () => _socket.Circuits.Send(_socket.Peer, message), _socket);
        var batches = OneByOne("without a session", () => _protobuf.Packer.Tell(message, ActorRefs.NoSender));
        return
        [
            new("remote/single", "one message at a time to another node", session, bare, 1.3),
            new("remote/single-batches", "one message at a time to another node", session, batches, 1.1),
            new("remote/single-socket", "the same, through a session over a socket", socket, bare, 0.47),
        ];
    }

    public async ValueTask DisposeAsync()
    {
        await _default.DisposeAsync();
        await _protobuf.DisposeAsync();
        await _socket.DisposeAsync();
    }

    private Workload TellWithDefaultSerializer(Proposal message) =>
        Bare("Akka.Remote, default serializer", _default, message);

    private Workload TellWithSameSerializer(Proposal message, int? ahead = null) =>
        Bare("Akka.Remote, the same serializer", _protobuf, message, ahead);

    private void Send(Proposal message) => _protobuf.Circuits.Send(_protobuf.Peer, message);

    private Workload Session(Proposal message, int? ahead = null) => Workload.Async(
        "through a session", times => _protobuf.Arrivals.SendAll(times, _ => Send(message), ahead));

    private Workload OverSocket(Proposal message, int ahead) => Workload.Async(
        "over a socket",
        times => _socket.Arrivals.SendAll(times, _ => _socket.Circuits.Send(_socket.Peer, message), ahead));

    private static Workload Bare(string name, RemotePair pair, Proposal message, int? ahead = null) => Workload.Async(
        name, times => pair.Arrivals.SendAll(times, _ => pair.Target.Tell(message, ActorRefs.NoSender), ahead));

    // The lower bound for the cost of any session that uses Akka.Remote and Akka's serializers.
    private Workload Batches(Proposal message, int? ahead = null) => Workload.Async(
        "batches without a session",
        times => _protobuf.Arrivals.SendAll(times, _ => _protobuf.Packer.Tell(message, ActorRefs.NoSender), ahead));

    private Workload OneByOne(string name, Action send, RemotePair? pair = null) => Workload.Async(name, async times =>
    {
        for (var i = 0; i < times; i++)
            await (pair ?? _protobuf).Arrivals.SendAll(1, _ => send());
    });

    // Checks that the peer has acknowledged every message that was accepted.
    private async Task<string?> CheckAllDelivered()
    {
        for (var poll = 0; poll < MaxPolls; poll++)
        {
            var ledger = _protobuf.Circuits.GetMessages(_protobuf.Peer).Ledger;
            if (ledger.Accepted == ledger.Delivered)
                return null;
            await MeasuredNode.DrainMailbox(_protobuf.Circuits.Supervisor);
        }
        return FormattableString.Invariant($"{_protobuf.Circuits.GetMessages(_protobuf.Peer).Ledger}");
    }
}
