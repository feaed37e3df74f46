using System.Diagnostics;
using Akka.Actor;

namespace CretoAkka.Benchmarks.Reads;

/// <summary>
/// Reads from a majority by plain Tell: from its own replica and two others, and after 50 ms from the rest. The naive
/// version chooses at random. The careful one ranks the members by their answer times and by what they owe.
/// </summary>
internal sealed class PlainReader : ReceiveActor, IWithTimers
{
    private const int Majority = 3;

    private static readonly TimeSpan HedgeAfter = TimeSpan.FromMilliseconds(50);

    private readonly Dictionary<long, Round> _rounds = [];
    private readonly Dictionary<string, Member> _members;
    private readonly Random _random = new(1);
    private long _number;

    /// <summary>Creates a reader. It completes each task that it is told with whether the read has succeeded.</summary>
    public PlainReader(IActorRef[] replicas, bool isCareful, TimeSpan timeout)
    {
        _members = ReadGroup.Names.Zip(replicas).ToDictionary(pair => pair.First, pair => new Member(pair.Second));
        Receive<TaskCompletionSource<bool>>(result =>
        {
            var others = _members.Values.Skip(1).OrderBy(m => isCareful ? m.Time * (1 + m.Owed) : _random.Next());
            _rounds[++_number] = new(result, new(others.Prepend(_members.Values.First())));
            Ask(_number, Majority);
            Timers.StartSingleTimer(new Hedge(_number), new Hedge(_number), HedgeAfter);
            Timers.StartSingleTimer(new Deadline(_number), new Deadline(_number), timeout);
        });
        Receive<Hedge>(hedge => Ask(hedge.Number, replicas.Length));
        Receive<ReadValue>(OnValue);
        Receive<Deadline>(deadline =>
        {
            _rounds.Remove(deadline.Number, out var round);
            foreach (var silent in round!.Waiting.Keys)
                silent.Score(timeout);
            round.Result.TrySetResult(false);
        });
    }

    public ITimerScheduler Timers { get; set; } = null!;

    private void Ask(long number, int count)
    {
        while (_rounds.GetValueOrDefault(number) is { Answers: < Majority } round && count-- > 0
            && round.Unasked.TryDequeue(out var member))
        {
            round.Waiting[member] = Stopwatch.GetTimestamp();
            member.Owed++;
            member.Replica.Tell(new Read(number));
        }
    }

    private void OnValue(ReadValue value)
    {
        var member = _members[value.From];
        if (!_rounds.TryGetValue(value.Number, out var round) || !round.Waiting.Remove(member, out var askedAt))
            return;
        member.Score(Stopwatch.GetElapsedTime(askedAt));
        if (++round.Answers == Majority)
            round.Result.SetResult(true);
    }

    private sealed class Member(IActorRef replica)
    {
        public IActorRef Replica => replica;

        public double Time { get; private set; } = 1;

        public int Owed { get; set; }

        public void Score(TimeSpan took) => (Owed, Time) = (Owed - 1, Time + (0.2 * (took.TotalMilliseconds - Time)));
    }

    private sealed record Round(TaskCompletionSource<bool> Result, Queue<Member> Unasked)
    {
        public Dictionary<Member, long> Waiting { get; } = [];

        public int Answers { get; set; }
    }

    private sealed record Hedge(long Number);

    private sealed record Deadline(long Number);
}
