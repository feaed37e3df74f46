using Akka.Remote;
using CretoAkka.Tests.Support;
using RemoteTransport = CretoAkka.Transports.RemoteTransport;

namespace CretoAkka.Tests.AkkaInternals;

public sealed class RemoteConnectionsTests : RemoteNetworkTest
{
    private const string Sockets =
        "akka.remote.dot-netty.tcp.transport-class = \"CretoAkka.Sockets.SocketTransport, CretoAkka.Sockets\"";

    [Theory]
    [InlineData(Sockets)]
    [InlineData(DotNetty)]
    public void Dropping_a_connection_leaves_the_opposite_one_and_those_to_other_nodes(string transport)
    {
        var hocon = $$"""
            {{transport}}
            akka { loglevel = WARNING, remote { use-passive-connections = off, log-remote-lifecycle-events = on } }
            """;
        var (a, b, c) = (Node("a", more: hocon), Node("b", more: hocon), Node("c", more: hocon));
        var (atA, atB, atC) =
            (CreateTestProbe(a, "target"), CreateTestProbe(b, "target"), CreateTestProbe(c, "target"));
        foreach (var (from, to, probe) in new[] { (a, b, atB), (b, a, atA), (a, c, atC) })
        {
            from.System.ActorSelection(to.AddressOf("target")).Tell("before");
            probe.ExpectMsg("before", Await.Limit);
        }
        var (ends, log) = (new RecordingRef(a.System), new RecordingRef(a.System));
        a.System.EventStream.Subscribe(ends, typeof(DisassociatedEvent));
        a.System.EventStream.Subscribe(log, typeof(Akka.Event.Warning));

        new RemoteTransport(a.System, b.AddressOf("target"), "creto").DropConnection();

        Assert.Single(log.Messages, line => $"{line}".Contains($"{b.Address}, because", StringComparison.Ordinal));
        AwaitCondition(() => ends.Messages.Count > 0, Await.Limit, PollInterval);
        AwaitCondition(
            () =>
            {
                a.System.ActorSelection(b.AddressOf("target")).Tell("after");
                return atB.HasMessages;
            },
            Await.Limit,
            PollInterval);
        Assert.All(
            ends.Messages.Cast<DisassociatedEvent>(),
            end => Assert.Equal((b.Address, false), (end.RemoteAddress, end.IsInbound)));
    }
}
