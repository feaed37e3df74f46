using System.Collections.Concurrent;
using System.Diagnostics;
using System.Net;
using System.Net.Sockets;
using Akka.Actor;
using Akka.Actor.Dsl;

namespace CretoAkka.Sockets.Tests;

/// <summary>The network drops every packet for a while, in real time, while a node sends plain Tells.</summary>
[Trait("Category", "Long")]
public sealed class OutageTests(Certificates certificates) : TransportTest(certificates)
{
    [LinuxTheory]
    [InlineData(new[] { 5, 12, 20, 30, 60 })]
    public async Task An_outage_loses_no_plain_Tell_as_on_dotnetty(int[] outages)
    {
        var runs = from seconds in outages
                   from driver in Enum.GetValues<Driver>()
                   select RunAsync(driver, Seconds(seconds));

        await Task.WhenAll(runs);
    }

    private async Task RunAsync(Driver driver, TimeSpan outage)
    {
        using var proxy = new Proxy();
        var hocon = "akka.remote.transport-failure-detector.acceptable-heartbeat-pause = 300s"
            + Tcp.Set("acknowledgement-timeout = 15s, connection-timeout = 7s");
        var (sender, receiver) = (StartNode(driver, hocon), StartBehind(proxy, driver, hocon));
        var (got, sent) = (new ConcurrentQueue<int>(), 0);
        receiver.System.ActorOf(actor => actor.Receive<int>((number, _) => got.Enqueue(number)), "counter");
        Assert.True(await sender.ConnectsAsync(receiver.Address));
        var counter = sender.System.ActorSelection($"{receiver.Address}/user/counter");

        proxy.Cut();
        var began = Stopwatch.GetTimestamp();
        await Await.ThatAsync(
            () =>
            {
                counter.Tell(sent++);
                return Stopwatch.GetElapsedTime(began) >= outage;
            },
            "the outage is over");
        proxy.Heal();

        await Await.ThatAsync(() => got.Count >= sent, $"{driver} delivers all after {outage}", Seconds(240));
        Assert.Equal(Enumerable.Range(0, sent), got);
    }

    private EchoNode StartBehind(Proxy proxy, Driver driver, string hocon)
    {
        // The node shares this port with the socket that keeps others from taking it.
        using var reserved = new Socket(AddressFamily.InterNetwork, SocketType.Stream, ProtocolType.Tcp);
        reserved.SetSocketOption(SocketOptionLevel.Socket, SocketOptionName.ReuseAddress, true);
        reserved.Bind(new IPEndPoint(IPAddress.Loopback, 0));
        var port = ((IPEndPoint)reserved.LocalEndPoint!).Port;
        var node = StartNode(
            driver, hocon + Tcp.Set($"port = {port}, public-port = {proxy.Port}, tcp-reuse-addr = on"));
        proxy.To(node.Address.WithPort(port));
        return node;
    }
}
