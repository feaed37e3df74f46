using CretoAkka.Benchmarks.Ratios;
using Polly;
using Polly.CircuitBreaker;

namespace CretoAkka.Benchmarks.Cases;

/// <summary>Measures how fast an open circuit refuses a call.</summary>
internal sealed class RefusalCases
{
    private readonly PeerCircuits _circuits;
    private readonly PeerId _peer = MeasuredNode.Peer(502);
    private readonly ResiliencePipeline _polly = PollyPeer.Open();

    public RefusalCases(MeasuredNode node)
    {
        _circuits = node.Circuits;
        _circuits.ForceOpen(_peer);
    }

    public IEnumerable<Comparison> All()
    {
        var result = Workload.Sync("PeerCircuits.TryExecuteAsync", ReturnsRefusal);
        var thrown = Workload.Sync("Polly's exception", PollyThrows);
        yield return new Comparison("refusal/result", "refusal as a result", result, thrown, 0.0072)
        {
            Bound = Comparison.Cheaper,
            BytesBound = 0,
        };
        yield return new Comparison(
            "refusal/polly-outcome", "refusal as a result",
            result, Workload.Sync("Polly's ExecuteOutcomeAsync", PollyOutcome), 0.18)
        {
            Bound = Comparison.Cheaper,
            BytesBound = 0,
        };
        yield return new Comparison(
            "refusal/exception", "refusal as an exception", Workload.Sync("ours", Throws), thrown, 0.6)
        {
            Bound = Comparison.Cheaper,
        };
    }

    private void ReturnsRefusal(int times)
    {
        for (var i = 0; i < times; i++)
        {
            var result = _circuits.TryExecuteAsync(_peer, Operations.Immediate, i);
            if (!result.IsCompletedSuccessfully || result.Result.Rejection is null)
                throw new InvalidOperationException("An open circuit admitted a call.");
        }
    }

    private void Throws(int times)
    {
        for (var i = 0; i < times; i++)
        {
            try
            {
                _circuits.ExecuteAsync(_peer, Operations.Immediate, i).AsTask().GetAwaiter().GetResult();
                throw new InvalidOperationException("An open circuit admitted a call.");
            }
            catch (CircuitOpenException)
            {
            }
        }
    }

    private void PollyThrows(int times)
    {
        for (var i = 0; i < times; i++)
        {
            try
            {
                _polly.ExecuteAsync(static (s, ct) => Operations.Immediate(s, ct), i).AsTask().GetAwaiter().GetResult();
                throw new InvalidOperationException("An open circuit admitted a call.");
            }
            catch (BrokenCircuitException)
            {
            }
        }
    }

    private void PollyOutcome(int times)
    {
        for (var i = 0; i < times; i++)
        {
            var context = ResilienceContextPool.Shared.Get();
            var outcome = _polly
                .ExecuteOutcomeAsync(static (_, s) => Outcome.FromResultAsValueTask(s), context, i)
                .AsTask().GetAwaiter().GetResult();
            ResilienceContextPool.Shared.Return(context);
            if (outcome.Exception is not BrokenCircuitException)
                throw new InvalidOperationException("An open circuit admitted a call.");
        }
    }
}
