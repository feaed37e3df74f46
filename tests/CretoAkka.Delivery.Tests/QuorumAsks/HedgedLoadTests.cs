using Akka.Actor;
using CretoAkka.Delivery.Tests.Support;

namespace CretoAkka.Delivery.Tests.QuorumAsks;

/// <summary>Node a makes bursts of hedged calls, each of which needs one reply.</summary>
public sealed class HedgedLoadTests : TwoNodes
{
    private const string Holders = "bcdefgh";

    private int _served;

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void A_node_that_catches_up_over_a_thin_link_does_not_get_each_block_from_every_holder(bool hangsOne)
    {
        var block = new byte[60_000];
        StartHolders(Holders, (_, context) => context.Sender.Tell(block));
        Network.WiresTo("a").BytesPerSecond = 1_250_000;
        B.IsPaused = hangsOne;

        // The first burst leaves misleading answer times. Asking every holder would make 280.
        foreach (var most in (int[])[75, 100])
        {
            _served = 0;
            Assert.InRange(Burst<byte[]>(Holders, 40), 1.9, 3.5);
            Pass(2);
            Assert.InRange(_served, 40, most);
        }
    }

    [Fact]
    public void A_burst_spills_from_a_near_slow_replica_to_a_far_fast_one()
    {
        var freeAt = TimeSpan.Zero;
        StartHolders("bc", (name, context) =>
        {
            var wait = name == 'c' ? TimeSpan.Zero
                : (freeAt = (freeAt > Network.Now ? freeAt : Network.Now) + Ms(20)) - Network.Now;
            context.System.Scheduler.ScheduleTellOnce(wait, context.Sender, 1, context.Self);
        });
        Network.Wire("c", "a").Latency = Ms(200);
        WarmUp();

        Assert.InRange(Burst<int>("bc", 100), 0, 0.8); // The near one alone would need 2 s.
    }

    [Fact]
    public void A_burst_passes_a_member_that_has_just_hung_within_a_few_round_trips()
    {
        StartHolders("bc", (_, context) => context.Sender.Tell(1));
        Network.Wire("c", "a").Latency = Ms(3);
        WarmUp();

        B.IsPaused = true;

        Assert.InRange(Burst<int>("bc", 100), 0, 0.03);
    }

    [Fact]
    public void A_burst_passes_a_hung_member_also_if_the_answer_times_vary()
    {
        var random = new Random(1);
        StartHolders("bc", (name, context) => context.System.Scheduler.ScheduleTellOnce(
            Ms(random.Next(1, 40) + (name == 'c' ? 10 : 0)), context.Sender, 1, context.Self));
        WarmUp();

        B.IsPaused = true;

        Assert.InRange(Burst<int>("bc", 300), 0, 0.3);
    }

    [Fact]
    public void One_slow_request_does_not_keep_a_member_from_standing_in()
    {
        var delay = 0;
        StartHolders("bc", (_, context) =>
            context.System.Scheduler.ScheduleTellOnce(delay, context.Sender, 1, context.Self));
        Network.Wire("c", "a").Latency = Ms(3);
        WarmUp();
        delay = 3000;
        _ = A.Circuits.AskQuorum<int>("fetch", new() { Among = ["c"] });
        Pass(0.1);

        (delay, B.IsPaused) = (0, true);

        Assert.InRange(Burst<int>("bc", 1), 0, 0.03);
    }

    [Fact]
    public void One_failing_shard_does_not_move_the_reads_of_the_others_away()
    {
        var read = 0;
        StartHolders("bc", (name, context) => context.Sender.Tell(
            name == 'b' && read % 10 == 7 ? new Status.Failure(new IOException()) : 1));
        Network.Wire("c", "a").Latency = Ms(80);
        WarmUp();

        for (read = 0; read < 30; read++)
            Assert.Equal(read % 10 == 7, Burst<int>("bc", 1) > 0.02);
    }

    private void StartHolders(string names, Action<char, IActorContext> answer)
    {
        Network.Start("a", hocon: "creto.quorum.fault-model = crash");
        foreach (var name in names)
        {
            Network.Start($"{name}", replica: _ => Act.On((_, context) =>
            {
                _served++;
                answer(name, context);
            }));
            Network.Wire("a", $"{name}").Latency = Network.Wire($"{name}", "a").Latency = Ms(1);
        }
        Network.Introduce();
        Pass(2);
    }

    private void WarmUp()
    {
        for (var call = 0; call < 30; call++, Pass(0.1))
            Burst<int>("bc", 1);
    }

    // Returns the seconds until all calls have succeeded.
    private double Burst<T>(string names, int count)
    {
        var start = Network.Now;
        var calls = Enumerable.Range(0, count).Select(_ => A.Circuits.AskQuorum<T>(
            "fetch", new() { Among = [.. names.Select(name => (PeerId)$"{name}")], Needed = _ => 1, Hedge = true }));
        var running = calls.ToList();
        while (!running.TrueForAll(call => call.IsCompleted))
            Network.Pass(Ms(2));
        Assert.All(running, call => Assert.True(call.IsCompletedSuccessfully));
        return (Network.Now - start).TotalSeconds;
    }
}
