using CretoAkka.Tests.Support;

namespace CretoAkka.Tests.Calls;

/// <summary>Operations that make calls themselves, on the thread whose cached slot is in use.</summary>
[Trait("Decision", "D2")]
public sealed class NestedCallTests() : CircuitTestKit(TestSettings.Peer)
{
    private static readonly PeerId Peer = "nested";

    [Fact]
    public async Task Calls_that_run_at_the_same_time_never_share_a_slot_whether_they_wait_or_not()
    {
        var random = new Random(2);
        var running = new HashSet<CancellationToken>(); // Each slot has its own token.
        var answer = new TaskCompletionSource<int>();
        var calls = new List<Task<int>>();

        for (var i = 0; i < 100; i++)
            Call(depth: 3);
        answer.SetResult(1);

        Assert.Equal(calls.Count, (await Task.WhenAll(calls)).Sum());
        Assert.Equal(calls.Count, Circuits.GetStats(Peer).Successes);

        void Call(int depth) => calls.Add(Circuits.ExecuteAsync(Peer, Operation, depth).AsTask());

        ValueTask<int> Operation(int depth, CancellationToken token)
        {
            Assert.True(running.Add(token));
            for (var inner = random.Next(depth + 1); inner > 0; inner--)
                Call(depth - 1);
            if (random.Next(4) == 0)
                return new(answer.Task);
            running.Remove(token);
            return new(1);
        }
    }
}
