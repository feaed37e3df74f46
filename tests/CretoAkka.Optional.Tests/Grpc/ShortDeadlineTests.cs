using CretoAkka.Circuits;
using CretoAkka.Core.Circuits;
using CretoAkka.Testing;
using Grpc.Core;

namespace CretoAkka.Grpc.Tests;

/// <summary>Ten calls a second with a deadline of 500 ms. The client's timer runs in virtual time.</summary>
[Trait("Rule", "timeouts")]
public sealed class ShortDeadlineTests : IDisposable
{
    private const double Never = 1e6;

    private static readonly Method<string, string> Echo =
        new(MethodType.Unary, "Node", "Echo", Marshallers.StringMarshaller, Marshallers.StringMarshaller);

    private readonly VirtualNetwork _network = new() { Seed = 1 };
    private readonly VirtualNode _node;
    private PeerCircuitInterceptor _interceptor;
    private bool _throwsCancellation; // The channel's option ThrowOperationCanceledOnCancellation.

    public ShortDeadlineTests()
    {
        _node = _network.Start("a");
        _interceptor = new(_node.Circuits, "b");
        CallFor(3, latency: 0.005);
    }

    private CircuitStats Stats => _node.Circuits.GetStats("b");

    public void Dispose() => _network.Dispose();

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void A_hung_peer_is_cut_off_after_two_seconds_and_until_it_answers_in_each_hang(bool throwsCancellation)
    {
        _throwsCancellation = throwsCancellation;
        for (var hang = 0; hang < 2; hang++)
        {
            CallFor(2.4, Never);
            Assert.Equal(CircuitState.Closed, Stats.State);
            CallFor(0.3, Never);
            Assert.Equal(CircuitState.Open, Stats.State);

            CallFor(100, Never);
            Assert.Equal(hang, _node.EventsOf<CircuitProtocol.CircuitClosed>().Count);
            CallFor(2, latency: 0.005);
            Assert.Equal(CircuitState.Closed, Stats.State);
        }
        Assert.DoesNotContain(_node.Warnings, line => line.Contains("giving up", StringComparison.Ordinal));
    }

    [Fact]
    public void A_peer_that_answers_some_calls_is_not_cut_off()
    {
        for (var i = 0; i < 10; i++)
        {
            CallFor(1.8, Never);
            CallFor(0.1, latency: 0.005);
        }

        Assert.Equal(0, Stats.Trips);
    }

    [Fact]
    public void Calls_that_are_cancelled_before_their_deadline_do_not_count()
    {
        CallFor(10, Never, cancelAfter: 0.48);

        Assert.Equal(0, Stats.Trips);
    }

    [Fact]
    public void A_deadline_below_the_usual_latency_does_not_count()
    {
        CallFor(30, latency: 0.7, deadline: 0.9);
        CallFor(10, latency: 0.7);

        Assert.Equal(0, Stats.Trips);
    }

    [Fact]
    public void A_time_that_the_application_sets_replaces_the_rule()
    {
        _interceptor = new(_node.Circuits, "b", new() { CancellationFailsAfter = null });

        CallFor(10, Never);

        Assert.Equal(0, Stats.Trips);
    }

    private void CallFor(double seconds, double latency, double deadline = 0.5, double cancelAfter = Never)
    {
        for (var i = 0; i < Math.Round(seconds * 10); i++, _network.Pass(TimeSpan.FromSeconds(0.1)))
        {
            var options = new CallOptions(
                deadline: TimeProvider.System.GetUtcNow().UtcDateTime.AddSeconds(deadline),
                cancellationToken: new CancellationTokenSource(TimeSpan.FromSeconds(cancelAfter), _node.Time).Token);
            _ = _interceptor.AsyncUnaryCall<string, string>("", new(Echo, null, options), (_, _) => new(
                Serve(latency, deadline), Task.FromResult(new Metadata()), () => default, () => [], () => { }));
        }
    }

    private Task<string> Serve(double latency, double deadline)
    {
        var answer = new TaskCompletionSource<string>();
        _node.Time.CreateTimer(
            _ => _ = latency < deadline
                ? answer.TrySetResult("")
                : answer.TrySetException(_throwsCancellation
                    ? new OperationCanceledException()
                    : new RpcException(new(StatusCode.DeadlineExceeded, ""))),
            null, TimeSpan.FromSeconds(Math.Min(latency, deadline)), Timeout.InfiniteTimeSpan);
        return answer.Task;
    }
}
