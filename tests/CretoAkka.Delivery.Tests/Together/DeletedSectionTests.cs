using CretoAkka.Configuration;
using CretoAkka.Core.Circuits;
using CretoAkka.Delivery.Tests.Support;

namespace CretoAkka.Delivery.Tests.Together;

/// <summary>Node a has members, and an operator deletes the section of a peer from its settings.</summary>
[Trait("Rule", "settings")]
public sealed class DeletedSectionTests : ThreeMembers
{
    private const string Tuned = Members + "\ncreto.circuit-breaker.peers.x.failure-threshold = 9\n";

    private PeerReport? X => A.Circuits.FindPeer("x");

    [Fact]
    public void A_called_service_loses_only_its_tuning_and_its_waiting_calls_still_count()
    {
        Start(Tuned + "creto.circuit-breaker.max-concurrent-calls = 1", "a");
        Assert.True(A.Circuits.TryAcquire("x", out var permit));

        Delete("x");

        Assert.Equal(5, X!.Settings.Circuit.FailureThreshold);
        Assert.False(A.Circuits.TryAcquire("x", out _));
        A.Circuits.Complete(permit, Calls.Outcome.Success);
        Assert.True(A.Circuits.TryAcquire("x", out _));
    }

    [Fact]
    public void A_forced_state_stays()
    {
        Start(Tuned, "a");
        A.Circuits.ForceOpen("x");

        Delete("x");

        Assert.Equal(CircuitMode.ForcedOpen, X?.Stats.Mode);
        Network.Start("x").Circuits.AddPeer("a", VirtualNode.AddressOf("a"));
        Pass(1);
        Assert.Contains(A.Warnings, line => line.Contains("Messages from x are dropped", StringComparison.Ordinal));
    }

    [Fact]
    public void A_health_check_goes_on()
    {
        Start(Tuned, "a");
        var checks = 0;
        A.Circuits.SetHealthCheck("x", _ => Task.FromResult(++checks > 0));

        Delete("x");
        Pass(3.5);

        Assert.Equal(3, checks);
    }

    [Fact]
    public void A_member_that_was_added_with_an_address_goes_on_getting_messages()
    {
        Start(Members + "\ncreto.circuit-breaker.peers.b.failure-threshold = 9", "abc");

        Delete("b");
        Send(0, 1);
        Drain();

        Assert.Equal([0], Numbers);
        Assert.Empty(A.Circuits.GetQuorum().Missing);
    }

    [Fact]
    public void A_peer_that_nothing_else_holds_or_uses_leaves_and_can_be_called_later()
    {
        Start(Tuned, "a");

        Delete("x");

        Assert.Null(X);
        Assert.True(A.Circuits.TryAcquire("x", out _));
    }

    [Fact]
    public void A_service_that_has_outlived_its_section_is_forgotten_like_any_other()
    {
        Start(Tuned + "creto.quorum.retain-record = 5s", "a");
        Fail("x", times: 9);

        Delete("x");

        Assert.NotNull(X);
        Network.PassUntil(() => X is null, Seconds(10));
    }

    [Fact]
    public void Tuning_that_is_taken_back_does_not_keep_a_failed_service_from_being_forgotten()
    {
        Start(Members + "\ncreto.quorum.retain-record = 5s", "a");
        A.Circuits.Reset("x");
        Fail("x");

        for (var second = 0; second < 8; second++)
        {
            Pass(1);
            List("x", A.Circuits.Settings.Default);
            Delete("x");
        }

        Assert.Null(X);
    }

    [Theory]
    [InlineData(0, false)]
    [InlineData(1, true)]
    public void A_sender_is_still_heard_only_if_it_finds_a_place_among_the_unknown_peers(int places, bool isHeard)
    {
        Start(Tuned + $"creto.quorum.max-unknown-peers = {places}", "a");
        var sender = Network.Start("x").Circuits;
        sender.AddPeer("a", VirtualNode.AddressOf("a"));
        Pass(1);

        Delete("x");
        sender.Send("a", 1);
        Pass(3);

        Assert.Equal((isHeard, isHeard), (A.Received.Messages.Count == 1, X is { IsClient: true }));
    }

    [Fact]
    public void Tuning_a_removed_member_does_not_make_it_count_as_reached()
    {
        Start(Members, "abc");
        C.Kill();
        A.Circuits.RemovePeer("c");

        List("c", A.Circuits.Settings.Default);
        Assert.Equal(["c"], A.Circuits.GetQuorum().Missing);
        Delete("c");

        Assert.Equal(["c"], A.Circuits.GetQuorum().Missing);
    }

    [Theory]
    [InlineData("nothing", null)]
    [InlineData("add before", "code")]
    [InlineData("add after", "code")]
    [InlineData("add and move", "moved")]
    [InlineData("add and follow the file", "file")]
    [InlineData("add without an address", null)]
    [InlineData("move", null)]
    [InlineData("tune", null)]
    public void A_section_with_an_address_takes_its_peer_along_unless_code_has_added_it_with_an_address(
        string act, string? address)
    {
        Start(Members, "a");
        if (act is "add before" or "add and move" or "add and follow the file")
            A.Circuits.AddPeer("x", VirtualNode.AddressOf("code"));
        else if (act == "add without an address")
            A.Circuits.AddPeer("x");
        List("x", A.Circuits.Settings.Default with { Address = VirtualNode.AddressOf("file") });
        if (act == "add after")
            A.Circuits.AddPeer("x", VirtualNode.AddressOf("code"));
        else if (act == "add and follow the file")
            A.Circuits.UpdatePeer("x", VirtualNode.AddressOf("file"));
        else if (act is "move" or "add and move")
            A.Circuits.UpdatePeer("x", VirtualNode.AddressOf("moved"));
        else if (act == "tune")
            A.Circuits.UpdateSettings("x", X!.Settings with { EarlyProbes = false });

        Delete("x");

        Assert.Equal(address is null, X is null);
        Assert.Equal(address is null ? null : VirtualNode.AddressOf(address), X?.Address);
    }

    private void List(PeerId peer, PeerSettings section) => A.Circuits.UpdateSettings(
        A.Circuits.Settings with { Peers = A.Circuits.Settings.Peers.SetItem(peer, section) });

    private void Delete(PeerId peer) =>
        A.Circuits.UpdateSettings(A.Circuits.Settings with { Peers = A.Circuits.Settings.Peers.Remove(peer) });
}
