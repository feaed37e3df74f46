using System.Net.Sockets;
using Akka.Actor;
using Akka.Event;
using Akka.Remote;
using CretoAkka.Circuits;
using CretoAkka.Replicas.Output;

namespace CretoAkka.Node.Tests.Demo;

// The process has one Serilog logger and one standard error: no other test may use them meanwhile.
[Collection("process")]
[Trait("Category", "Release")]
public sealed class RunLogTests
{
    [Theory]
    [InlineData(SocketError.AddressAlreadyInUse, false)]
    [InlineData(SocketError.TooManyOpenSockets, true)]
    public void A_failure_to_listen_is_shown_unless_the_port_is_taken(SocketError error, bool isShown)
    {
        var cause = new RemoteTransportException("Failed to bind", new SocketException((int)error));

        Assert.Equal(isShown, IsShown(new Error(cause, "TcpTransport", TransportClass("TcpTransport"), "Failed")));
    }

    [Fact]
    public void The_problems_of_a_connection_are_shown_but_not_that_it_was_already_removed()
    {
        var handler = TransportClass("TcpClientHandler");

        Assert.False(IsShown(new Warning(handler.Name, handler, "Unable to REMOVE channel")));
        Assert.True(IsShown(new Warning(handler.Name, handler, "Unable to ADD channel")));
        Assert.True(IsShown(new Error(new IOException(), handler.Name, handler, "Error caught channel")));
    }

    [Fact]
    public void A_warning_of_the_node_is_shown() =>
        Assert.True(IsShown(new Warning("/user/creto", typeof(PeerCircuits), "Settings changed")));

    [Fact]
    public void Messages_that_a_stop_drops_are_shown_unless_the_run_stops_all_nodes_at_once()
    {
        var dropped = new Warning("MessageLog", typeof(PeerCircuits), "This node has stopped, and dropped 6");

        Assert.Equal((true, false), (IsShown(dropped), IsShown(dropped, stopsAllNodes: true)));
    }

    [Fact]
    public void The_errors_of_a_circuit_are_shown_but_not_its_warnings()
    {
        Assert.False(IsShown(new Warning("circuit", typeof(CircuitProtocol), "Circuit node-4 fails")));
        Assert.True(IsShown(new Error(new IOException(), "circuit", typeof(CircuitProtocol), "A subscriber failed")));
    }

    private static Type TransportClass(string name) =>
        typeof(RemoteTransport).Assembly.GetType($"Akka.Remote.Transport.DotNetty.{name}", throwOnError: true)!;

    private static bool IsShown(LogEvent logged, bool stopsAllNodes = false)
    {
        var before = Console.Error;
        using var error = new StringWriter();
        Console.SetError(error);
        try
        {
            using (RunLog.Open(visible: true, stopsAllNodes: stopsAllNodes))
                new EndingLogger().Tell(logged);
        }
        finally
        {
            Console.SetError(before);
        }
        return error.ToString().Contains($"{logged.LogSource}: {logged.Message}", StringComparison.Ordinal);
    }
}
