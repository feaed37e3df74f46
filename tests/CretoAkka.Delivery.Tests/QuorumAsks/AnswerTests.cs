using System.Collections.Immutable;
using Akka.Actor;
using CretoAkka.Delivery.Tests.Support;
using CretoAkka.Quorums;

namespace CretoAkka.Delivery.Tests.QuorumAsks;

/// <summary>What the caller's functions learn about each member.</summary>
public sealed class AnswerTests : QuorumGroup
{
    private readonly List<string> _answers = [];

    private AskQuorumOptions<int> Noted => new()
    {
        Timeout = Seconds(2),
        Counts = reply => reply != 0,
        OnAnswer = (member, reply) => _answers.Add($"{member}:{(reply is Status.Failure ? "failed" : reply)}"),
    };

    private string Answers => string.Join(' ', _answers.Order(StringComparer.Ordinal));

    [Fact]
    public void Each_member_gets_one_call_also_after_the_quorum()
    {
        StartGroup();
        (Behaviours["b"], Behaviours["c"]) = (Answer(0, 1), Answer(new Status.Failure(new IOException())));
        (Behaviours["d"], Behaviours["e"]) = (AnswerAfter(500), Answer());

        Assert.Equal("a", Quorum(Noted with { Among = ["a", "b", "c", "d", "e", "f"], Needed = _ => 1 }));
        Pass(3);

        Assert.Equal("a:1 b:0 c:failed d:1 e: f:", Answers);
    }

    [Theory]
    [InlineData("impossible")]
    [InlineData("cancelled")]
    [InlineData("unsendable")]
    public void Members_that_never_get_the_request_get_null(string cause)
    {
        StartGroup();
        var options = Noted with { Among = ["b", cause == "impossible" ? "f" : "c"] };

        _ = A.Circuits.AskQuorum(cause == "unsendable" ? new object() : "request", options, new(cause == "cancelled"));
        Pass(0.1);

        Assert.Equal(cause == "impossible" ? "b: f:" : "b: c:", Answers);
    }

    [Fact]
    public void A_stop_ends_the_wait_for_late_answers()
    {
        StartGroup();
        Behaviours["e"] = Answer();
        Quorum(Noted);

        A.Dispose();
        Pass(0.1);

        Assert.Equal("a:1 b:1 c:1 d:1 e:", Answers);
    }

    [Fact]
    public void A_member_that_a_hedged_call_never_needed_gets_no_call()
    {
        StartGroup();
        Quorum();

        Quorum(Noted with { Hedge = true });
        Pass(3);

        Assert.Equal("a:1 b:1 c:1", Answers);
    }

    [Fact]
    public void A_reply_must_pass_Counts_and_CountsFrom()
    {
        StartGroup();
        Behaviours["b"] = Answer(0);

        Assert.Equal("ade", Quorum(Noted with { CountsFrom = (member, _) => member != "c" }));
    }

    [Fact]
    public void Functions_that_throw_are_reported_once_and_harm_nothing()
    {
        StartGroup();
        var options = new AskQuorumOptions<int>
        {
            CountsFrom = (member, _) => member == "b" ? throw new FormatException() : true,
            OnAnswer = (_, _) => throw new IOException(),
        };

        Assert.Equal(("acd", "acd"), (Quorum(options), Quorum(options)));

        Assert.Collection(
            A.Warnings.Order(StringComparer.Ordinal),
            line => Assert.Matches("CountsFrom .* threw a FormatException for the answer of b", line),
            line => Assert.Matches("^OnAnswer .* threw a IOException", line));
    }

    [Fact]
    public void No_function_runs_under_the_lock_of_its_call()
    {
        StartGroup(addsSelf: false);
        var wasFree = new List<bool>();
        using var caller = new CancellationTokenSource();
        var key = new Probing(() => wasFree.Add(Task.Run(caller.Cancel).Wait(Await.Limit)));

        var call = A.Circuits.AskQuorum<int>("request", new() { AgreeOn = _ => key with { } }, caller.Token);
        Pass(1);

        Assert.Equal((true, true), (wasFree[0], call.IsCanceled));
    }

    [Theory]
    [InlineData("b")] // It has replied.
    [InlineData("c")] // Its reply is on its way.
    public void A_member_that_is_quarantined_during_the_call_no_longer_counts(string liar)
    {
        StartGroup();
        (Behaviours["c"], Behaviours["d"], Behaviours["e"]) = (AnswerAfter(100), AnswerAfter(200), Answer());
        var call = Begin();
        Pass(0.05);

        A.Circuits.ReportEvidence(liar, EvidenceKind.Equivocation);

        Assert.Equal("abcd".Replace(liar, "", StringComparison.Ordinal), Names(End(call, seconds: 1)));
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public void Keys_agree_exactly_if_their_content_is_equal(bool areEqual)
    {
        StartGroup();
        foreach (var name in "abcde")
            Behaviours[$"{name}"] = Answer(areEqual ? 1 : (int)name);
        Func<byte[], object>[] forms =
        [
            bytes => bytes, bytes => new ReadOnlyMemory<byte>(bytes), bytes => bytes.AsMemory(1),
            bytes => bytes.ToImmutableArray(), bytes => (1, bytes), bytes => new Digest(bytes), bytes => new { bytes },
            bytes => new[] { new Digest(bytes) }, bytes => new Dictionary<int, byte[]> { [1] = bytes },
            bytes => bytes.ToList(), bytes => bytes.ToHashSet(), Convert.ToHexString,
            bytes => (bytes, default(ImmutableArray<int>)),
        ];

        Assert.All(forms, form =>
        {
            var call = Begin(new() { AgreeOn = reply => form([0, (byte)reply]) });
            Pass(0.1);
            Assert.Equal((true, areEqual), (call.IsCompleted, call.IsCompletedSuccessfully));
        });
    }

    [Fact]
    public void Collections_that_have_more_state_than_their_items_do_not_agree_by_those()
    {
        StartGroup();
        foreach (var name in "abcde")
            Behaviours[$"{name}"] = Answer((int)name);
        Func<int, object>[] forms =
        [
            number => new Page { Version = number },
            number => "a".GroupBy(_ => number).ToList(),
            number => new SortedDictionary<int, int>(Comparer<int>.Create((_, _) => 0)) { [number] = 1 },
        ];

        Assert.All(forms, form => Failure(new() { AgreeOn = form }));
    }

    [Theory]
    [InlineData(1)]
    [InlineData(2)]
    [InlineData(3)]
    public void Under_faults_each_member_gets_one_call_and_a_reply_proves_that_it_got_the_request(int seed)
    {
        var (random, got, calls) = (new Random(seed), new HashSet<(string, int)>(), new List<(string, int, bool)>());
        var (requests, cancellations) = (400, new List<CancellationTokenSource>());
        Array.ForEach(["a", "b", "c", "d", "e"], Restart);
        for (var request = 0; request < requests; request++)
        {
            var (number, victim) = (request, $"{"bcde"[random.Next(4)]}");
            if (request % 10 == 0)
                Disturb(victim);
            cancellations.Add(new());
            _ = A.Circuits.AskQuorum(
                number,
                Noted with { OnAnswer = (member, reply) => calls.Add((member.Value, number, reply is not null)) },
                cancellations[^1].Token);
            cancellations[random.Next(cancellations.Count)].Cancel();
            Pass(random.NextDouble() / 10);
        }
        Pass(3);

        Assert.Equal(5 * requests, calls.Count);
        Assert.Distinct(calls.Select(one => (one.Item1, one.Item2)));
        Assert.All(calls.Where(one => one.Item3), one => Assert.Contains((one.Item1, one.Item2), got));
        Assert.InRange(calls.Count(one => one.Item3), 2 * requests, 4.5 * requests);

        void Restart(string name)
        {
            Network.Start(name, hocon: Members, replica: _ => Act.On((number, context) =>
            {
                got.Add((name, (int)number));
                context.Sender.Tell(1);
            }));
            Network.Introduce();
        }

        void Disturb(string name)
        {
            Network.Nodes[name].IsPaused = random.Next(3) == 0;
            Network.Wire("a", name).IsCut = random.Next(4) == 0;
            Network.Wire(name, "a").IsCut = random.Next(4) == 0;
            if (random.Next(5) > 0)
                return;
            Network.Nodes[name].Kill();
            Restart(name);
        }
    }

    private sealed class Page : Dictionary<int, int>
    {
        public int Version { get; init; }
    }

    private sealed record Digest(byte[] Bytes);

    private sealed record Probing(Action OnCompared)
    {
        public bool Equals(Probing? other)
        {
            OnCompared();
            return true;
        }

        public override int GetHashCode() => 0;
    }
}
