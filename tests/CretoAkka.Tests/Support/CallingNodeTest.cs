using Akka.TestKit.Xunit2;
using CretoAkka.Calls;
using CretoAkka.Configuration;
using CretoAkka.Core.Circuits;

namespace CretoAkka.Tests.Support;

/// <summary>Node a calls its peers in virtual time. It has the default settings, with optional overrides.</summary>
public abstract class CallingNodeTest : TestKit
{
    /// <summary>Three members that may crash, of which one may be cut off.</summary>
    protected const string ThreeMembers = "creto.quorum { fault-model = crash, members { a = 1, b = 1, c = 1 } }";

    protected CallingNodeTest(string hocon = "")
        : base(VirtualCircuits.Setup(
            CretoConfiguration.Reference.WithText($"creto.node = a\n{hocon}", "test").ToSettings())) =>
        Virtual = VirtualCircuits.Of(Sys);

    protected VirtualCircuits Virtual { get; }

    protected PeerCircuits Circuits => Virtual.Circuits;

    protected void Pass(double seconds) => Virtual.Pass(Seconds(seconds));

    /// <summary>Makes a call that ends at once.</summary>
    /// <returns>Whether the circuit admitted it.</returns>
    protected bool Call(PeerId peer, Outcome outcome, string? kind = null)
    {
        var options = new CallOptions { Kind = kind, ClassifyResult = _ => outcome };
        var call = Circuits.TryExecuteAsync(peer, static _ => new ValueTask<int>(1), options: options).AsTask();
        Assert.True(call.IsCompletedSuccessfully);
        return call.Result.Rejection is null;
    }

    /// <summary>Makes calls that end at once, and that the circuit must admit.</summary>
    protected void Calls(PeerId peer, Outcome outcome, int times, string? kind = null)
    {
        for (var i = 0; i < times; i++)
            Assert.True(Call(peer, outcome, kind));
    }

    /// <summary>Starts a call that is never answered.</summary>
    protected Task<int> Hang(PeerId peer, CallOptions? options = null, CancellationToken caller = default) =>
        Circuits.ExecuteAsync(peer, static _ => new TaskCompletionSource<int>().Task, caller, options).AsTask();

    /// <summary>Fails enough calls to open a circuit with the default settings.</summary>
    protected void Trip(PeerId peer) => Calls(peer, Outcome.Failure, 5);

    protected CircuitState State(PeerId peer) => Circuits.GetState(peer);
}
