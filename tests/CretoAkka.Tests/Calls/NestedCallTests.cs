using CretoAkka.Tests.Support;

namespace CretoAkka.Tests.Calls;

/// <summary>Operations that make calls themselves, on the thread whose cached slot is in use.</summary>
[Trait("Rule", "permits")]
public sealed class NestedCallTests() : CircuitTestKit(TestSettings.Peer)
{
    private static readonly PeerId Peer = "nested";

    [Fact]
    public async Task Calls_that_run_at_the_same_time_each_have_their_own_token_and_outcome_whether_they_wait_or_not()
    {
        var random = new Random(2);
        var tokens = new HashSet<CancellationToken>();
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
            Assert.True(tokens.Add(token));
            for (var inner = random.Next(depth + 1); inner > 0; inner--)
                Call(depth - 1);
            if (random.Next(4) == 0)
                return new(answer.Task);
            return new(1);
        }
    }
}
