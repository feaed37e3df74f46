using Akka.Actor;
using CretoAkka.Benchmarks.Ratios;
using CretoAkka.Benchmarks.Reads;

namespace CretoAkka.Benchmarks.Cases;

/// <summary>Compares a healthy call of <c>AskQuorum</c> with <c>Broadcast</c> and an actor that counts.</summary>
internal static class AskQuorumCases
{
    public static Task<StartedCases> Start()
    {
        var group = new ReadGroup(hasCircuits: true);
        var circuits = PeerCircuits.Get(group.Reader);
        var counter = group.Reader.ActorOf(Props.Create(() => new Counter(circuits)));
        var rows =
            from callers in (int[])[1, 64]
            from figure in ((string Name, Func<string, Func<int, Task>, Workload> Of)[])
                [("time", Workload.Async), ("cpu", Workload.Processor)]
            select new Comparison(
                FormattableString.Invariant($"ask-quorum/{callers}-{figure.Name}"),
                FormattableString.Invariant($"a majority of five, with {callers} in flight"),
                figure.Of("AskQuorum", Repeat(callers, () => circuits.AskQuorum<ReadValue>(new Read(0)))),
                figure.Of("Broadcast", Repeat(callers, () => counter.Ask<object>("read", TimeSpan.FromSeconds(10)))),
                Recorded: null);
        return Task.FromResult(new StartedCases(rows, group));
    }

    private static Func<int, Task> Repeat(int callers, Func<Task> call) => times => Task.WhenAll(
        Enumerable.Range(0, callers).Select(async caller =>
        {
            for (var i = caller; i < times; i += callers)
                await call();
        }));

    private sealed class Counter : ReceiveActor
    {
        public Counter(PeerCircuits circuits)
        {
            var number = 0L;
            Dictionary<long, (IActorRef Asker, Dictionary<PeerId, ReadValue> Replies)> rounds = [];
            Receive<string>(_ =>
            {
                rounds[++number] = (Sender, []);
                circuits.Broadcast(new Read(number));
            });
            Receive<ReadValue>(value =>
            {
                if (rounds.TryGetValue(value.Number, out var round)
                    && round.Replies.TryAdd(PeerCircuits.PeerOf(Sender)!.Value, value) && round.Replies.Count == 3)
                {
                    rounds.Remove(value.Number);
                    round.Asker.Tell(round.Replies);
                }
            });
        }
    }
}
