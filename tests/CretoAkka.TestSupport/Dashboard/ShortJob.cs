using Akka.Actor;
using CretoAkka.Core.Circuits;
using CretoAkka.Testing;

namespace CretoAkka.TestSupport.Dashboard;

/// <summary>A client named job, which asks a server once and ends.</summary>
internal static class ShortJob
{
    private static readonly TimeSpan Limit = TimeSpan.FromMinutes(1);

    public static VirtualNode StartServer(VirtualNetwork network) =>
        network.Start("server", replica: _ => Props.Create(() => new Echo()));

    /// <summary>Runs the job until the server has noticed its end. Returns how long the reply took.</summary>
    public static TimeSpan Run(VirtualNetwork network)
    {
        var (job, server, started) = (network.Start("job"), network.Nodes["server"].Circuits, network.Now);
        job.Circuits.AddPeer("server", VirtualNode.AddressOf("server"));
        job.Circuits.GetActor("server").Tell("question", job.Replica);
        network.PassUntil(() => job.Received.Messages.Count > 0, Limit);
        var waited = network.Now - started;
        network.Pass(TimeSpan.FromSeconds(1));
        job.Kill();
        network.PassUntil(() => server.GetState("job") == CircuitState.Open, Limit);
        network.Pass(TimeSpan.FromSeconds(2));
        return waited;
    }

    private sealed class Echo : UntypedActor
    {
        protected override void OnReceive(object message) => Sender.Tell(message);
    }
}
