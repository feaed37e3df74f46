using CretoAkka.Delivery.Tests.Support;

namespace CretoAkka.Delivery.Tests.Supervision;

public sealed class SupervisorLifetimeTests : TwoNodes
{
    [Fact]
    public void A_stop_without_a_flush_counts_the_queued_messages_and_logs_the_last_drops()
    {
        Network.Start("a").Circuits.AddPeer("b", A.Replica);
        A.Circuits.ForceOpen("b");
        Send(0, 1037, Bulk);

        A.System.Stop(A.Circuits.Supervisor);
        Network.Settle();

        Assert.Equal(1000, Stats.Ledger.ShutDown);
        Assert.Contains(A.Warnings, warning => warning.Contains("37", StringComparison.Ordinal));
    }

    [Fact]
    public void A_failed_peer_that_was_added_on_first_use_is_forgotten_on_time()
    {
        Network.Start("a", hocon: "creto.quorum.retain-record = 2s");
        for (var i = 0; i < 5; i++)
            A.Circuits.RecordFailure("b");
        Pass(1);
        Assert.Single(A.Circuits.GetPeers());

        Pass(4);

        Assert.Empty(A.Circuits.GetPeers());
    }

    [Fact]
    public void Another_node_with_the_name_of_this_node_is_ignored_with_one_warning()
    {
        var billing = Network.Start("billing");
        Network.Start("a", hocon: "creto.node = billing").Circuits.AddPeer("b", VirtualNode.AddressOf("billing"));

        Send(0, 1);
        Pass(2);

        Assert.Empty(billing.Received.Messages);
        Assert.Contains("billing", Assert.Single(billing.Warnings), StringComparison.Ordinal);
    }

    [Fact]
    public void No_latency_timer_outlives_the_supervisor_after_a_peer_got_a_shorter_timeout()
    {
        Network.Start("a", hocon: "creto.circuit-breaker.adaptive-timeout.min-timeout = 1s").Circuits.AddPeer("b");
        Network.Settle();
        A.Circuits.UpdateSettings(
            "b", A.Circuits.GetSettings("b") with { AdaptiveTimeout = null, RequestTimeout = Seconds(0.01) });
        Network.Settle();

        A.System.Stop(A.Circuits.Supervisor);
        Network.Settle();
        Pass(1);

        Assert.Empty(A.DeadLetters.Messages);
    }
}
