using Akka.Actor;
using Akka.TestKit.Xunit2;
using CretoAkka.Configuration;
using static CretoAkka.Circuits.CircuitProtocol;

namespace CretoAkka.Tests.Peers;

/// <summary>One configuration file that all nodes share.</summary>
[Trait("Rule", "settings")]
public sealed class OneFileTests() : TestKit("akka.loglevel = DEBUG", "node-2")
{
    private const string Peers = """
        creto.circuit-breaker.peers {
          "node-1" { address = "akka.tcp://node-1@127.0.0.1:2551/user/replica" }
          "node-2" { address = "akka.tcp://node-2@127.0.0.1:2552/user/replica" }
        }
        """;

    [Fact]
    public void A_node_that_is_among_its_own_peers_leaves_itself_out_and_says_so()
    {
        var settings = CretoConfiguration.Reference.WithText(Peers, "all.conf").ToSettings();
        PeerCircuits? circuits = null;

        EventFilter.Debug(contains: "ignores that entry").ExpectOne(() =>
            circuits = new PeerCircuits(new((ExtendedActorSystem)Sys, settings, new(), instance: "")));

        Assert.Equal(["node-1"], circuits!.GetPeers().Select(peer => peer.Peer.Value));
    }

    [Fact]
    public void Messages_that_a_node_sends_to_itself_are_refused_with_the_reason()
    {
        var settings = CretoConfiguration.Reference.WithText(Peers, "all.conf").ToSettings();
        var circuits = new PeerCircuits(new((ExtendedActorSystem)Sys, settings, new(), instance: ""));

        circuits.Supervisor.Tell(new Send("node-2", "vote", Receipt: true), TestActor);

        Assert.Contains("'node-2' is this node", ExpectMsg<Rejected>().Reason, StringComparison.Ordinal);
        Assert.Null(circuits.FindPeer("node-2"));
    }

    [Fact]
    public void Two_peers_with_one_name_in_one_file_are_a_warning()
    {
        var configuration = CretoConfiguration.Reference.WithText("""
            creto.circuit-breaker.peers {
              "node-1" { address = "akka.tcp://node@a:2551/user/replica" }
              "node-1" { address = "akka.tcp://node@b:2551/user/replica" }
            }
            """, "all.conf");

        Assert.Equal(
            "all.conf:3:24: creto.circuit-breaker.peers.node-1.address is set a second time, so the value at "
            + "all.conf:2:24 has no effect (two peers with one name?).",
            Assert.Single(configuration.Warnings()).Sentence);
    }

    [Theory]
    [InlineData("a = 1\na = 1")]
    [InlineData("a = 1\na = ${?X}")]
    [InlineData("a { b = 1 }\na { c = 2 }")]
    public void A_value_that_another_line_completes_or_repeats_causes_no_warning(string text) =>
        Assert.Empty(CretoConfiguration.Reference.WithText(text, "all.conf").Warnings());

    [Fact]
    public void Two_addresses_that_differ_in_case_alone_are_one_and_refused()
    {
        var problem = Assert.Single(CretoConfiguration.Reference.WithText("""
            creto.circuit-breaker.peers {
              "a" { address = "akka.tcp://node@HOST:2551/user/replica" }
              "b" { address = "akka.tcp://node@host:2551/user/replica" }
            }
            """, "all.conf").Check());

        Assert.Contains("an address of its own: a already has this one", problem.Sentence, StringComparison.Ordinal);
    }
}
