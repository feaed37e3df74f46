using Akka.Configuration;
using CretoAkka.Benchmarks.Ratios;
using CretoAkka.Benchmarks.Remote;
using CretoAkka.Configuration;

namespace CretoAkka.Benchmarks.Cases;

/// <summary>Compares a stream of small messages to a target with the fair mailbox and with the default one.</summary>
internal sealed class MailboxCases(RemotePair fair, RemotePair usual) : IAsyncDisposable
{
    private const double Recorded = 1.03;
    private const int Ahead = 300;

    public static async Task<StartedCases> Start()
    {
        var reference = CretoConfiguration.Reference.ToConfig();
        var deployment = ConfigurationFactory.ParseString(
            "akka.actor.deployment.\"/counter\".mailbox = akka.actor.mailbox.creto-fair");
        var cases = new MailboxCases(
            await RemotePair.Start(isSerialized: true, Ahead, deployment.WithFallback(reference)),
            await RemotePair.Start(isSerialized: true, Ahead, reference));
        return new([cases.Row()], cases);
    }

    public async ValueTask DisposeAsync()
    {
        await fair.DisposeAsync();
        await usual.DisposeAsync();
    }

    private Comparison Row()
    {
        var message = Proposal.Of(100);
        return new("mailbox/100b", "100 bytes to another node's fair mailbox", To("fair mailbox", fair),
            To("default mailbox", usual), Recorded) { RoundsFactor = 3 };

        Workload To(string mailbox, RemotePair pair) => Workload.Async(
            mailbox, times => pair.Arrivals.SendAll(times, _ => pair.Circuits.Send(pair.Peer, message)));
    }
}
