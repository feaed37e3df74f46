using Akka.Actor;
using Akka.Remote;
using CretoAkka.Sockets.Direct;
using static CretoAkka.Sessions.SessionProtocol;

namespace CretoAkka.Tests.Transports;

public sealed class DirectStreamTests : DirectStreamTest
{
    private const string Adapter = """
        akka.remote.adapters.own = "CretoAkka.Tests.Transports.DirectStreamTests+OwnAdapter,CretoAkka.Tests"
        akka.remote.dot-netty.tcp.applied-adapters = [own]
        """;

    [Theory]
    [InlineData("")]
    [InlineData("keys")]
    [InlineData("tls")]
    public async Task Frames_and_acknowledgements_pass_none_of_the_actors_of_Akka_Remote(string protection)
    {
        var (a, b) = (Start("a", protection), Start("b", protection));
        Introduce(a, b);

        await SendUntilDirectAsync(a);

        Assert.Equal(Enumerable.Range(0, Arrived.Count), Arrived);
    }

    [Theory]
    [InlineData(DotNetty, "")]
    [InlineData("", DotNetty)]
    [InlineData(Adapter, "")]
    [InlineData("", Adapter)]
    public async Task Frames_go_through_Akka_Remote_if_either_node_has_DotNetty_or_an_adapter(string atA, string atB)
    {
        var (a, b) = (Start("a", hocon: atA), Start("b", hocon: atB));
        Introduce(a, b);
        await SendAsync(a, 3);
        var before = ThroughAkka;

        await SendAsync(a, 5);

        Assert.InRange(ThroughAkka - before, 10, int.MaxValue);
    }

    [Theory]
    [InlineData(1)]
    [InlineData(7)]
    [InlineData(300)]
    public async Task No_entry_passes_an_earlier_plain_Tell_and_the_direct_path_resumes(int burst)
    {
        var (a, b) = (Start("a"), Start("b"));
        Introduce(a, b);
        await SendUntilDirectAsync(a);
        var target = await a.System.ActorSelection(b.AddressOf("target")).ResolveOne(Await.Limit);

        for (var number = Arrived.Count; number < 600;)
        {
            for (var i = 0; i < burst; i++, number += 3)
            {
                target.Tell(number);
                a.Circuits.Send("b", Entry.Of(number + 1));
                a.Circuits.Send("b", Entry.Of(number + 2));
            }
            await Await.ThatAsync(() => Arrived.Count == number, "the burst arrives");
        }
        var arrived = Arrived.ToList();

        Assert.All(Plain, plain => Assert.True(arrived.IndexOf(plain) < arrived.IndexOf(plain + 1), $"{plain}"));
        await SendUntilDirectAsync(a);
    }

    [Fact]
    public async Task A_quarantined_node_is_heard_no_more()
    {
        var (a, b) = (Start("a"), Start("b"));
        Introduce(a, b);
        await SendUntilDirectAsync(a);
        var (path, before) = (DirectPaths.Of(a.System).To(b.Address), Arrived.Count);

        ((IRemoteActorRefProvider)((ExtendedActorSystem)b.System).Provider).Quarantine(
            a.Address, AddressUidExtension.Uid(a.System));
        await Await.ThatAsync(() => DirectPaths.Of(a.System).To(b.Address) != path, "the connection ends");
        a.Circuits.Send("b", Entry.Of(before));
        await Await.ThatAsync(() => a.Circuits.GetStats("b").Trips > 0, "the circuit opens");

        Assert.Equal(before, Arrived.Count);
    }

    [Fact]
    public async Task A_peer_that_is_added_more_often_than_a_connection_has_streams_still_gets_one()
    {
        var (a, b) = (Start("a"), Start("b"));
        Introduce(a, b);
        for (var i = 0; i <= DirectPaths.MaxStreams + 1; i++)
        {
            await SendAsync(a, 1);
            a.Circuits.RemovePeer("b");
            Introduce(a, b);
        }

        await SendUntilDirectAsync(a);

        Assert.Equal(Enumerable.Range(0, Arrived.Count), Arrived);
    }

    [Fact]
    public async Task Plain_Asks_are_answered_while_frames_fill_the_connection()
    {
        var (a, b) = (Start("a"), Start("b"));
        Introduce(a, b);
        await SendUntilDirectAsync(a);
        var target = a.System.ActorSelection(b.AddressOf("target"));

        for (var number = Arrived.Count; number < 3000; number++)
        {
            var asked = target.Ask<string>("hello", Await.Limit);
            while (!asked.IsCompleted)
                await a.Circuits.SendAsync("b", Entry.Of(number++));
            Assert.Equal("hello", await asked);
        }
    }

    [Theory]
    [InlineData("")]
    [InlineData("keys")]
    public async Task Damaged_frames_are_reported_and_disturb_neither_the_connection_nor_its_session(string protection)
    {
        var (a, b) = (Start("a", protection), Start("b", protection));
        Introduce(a, b);
        await SendUntilDirectAsync(a);
        var (path, random) = (DirectPaths.Of(a.System).To(b.Address)!, new Random(1));
        var stream = path.StreamOf(a.Circuits.Find("b")!.Peer.Actor.Path.Uid, asksAgain: false)!.Value;
        var entryPoint = ((ExtendedActorSystem)a.System).Provider.ResolveActorRef($"{b.Root}/temp/creto");
        entryPoint.Tell(new OpenStream("", stream.Token, stream.Number), ActorRefs.NoSender);
        entryPoint.Tell(new OpenStream("a", Guid.Empty, stream.Number), ActorRefs.NoSender);

        foreach (var manifest in "F FC A AC H W L D DC P PC S R X".Split(' '))
        {
            for (var length = 0; length < 200; length++)
            {
                byte[] frame = [(byte)manifest.Length, .. manifest.Select(letter => (byte)letter), .. new byte[length]];
                random.NextBytes(frame.AsSpan(^length));
                var cut = length % 50 == 0 ? frame[..(length / 50)] : frame;
                Assert.True(path.TryWrite(stream.Number, cut.Length, cut, static (to, from) => from.CopyTo(to)));
            }
        }
        await SendUntilDirectAsync(a);

        Assert.Same(path, DirectPaths.Of(a.System).To(b.Address));
        Assert.Equal(Enumerable.Range(0, Arrived.Count), Arrived);
        Assert.Contains(
            Warnings, line => line.StartsWith("A message of a is not read, frame", StringComparison.Ordinal));
    }

    private Task SendUntilDirectAsync(RemoteNode a) => Await.ThatAsync(
        async () =>
        {
            var before = ThroughAkka;
            await SendAsync(a, 3);
            return ThroughAkka == before;
        },
        "the frames take the direct path",
        Await.Limit);

    /// <summary>An adapter that Akka creates by name.</summary>
    public sealed class OwnAdapter : Akka.Remote.Transport.ITransportAdapterProvider
    {
        public Akka.Remote.Transport.Transport Create(
            Akka.Remote.Transport.Transport wrappedTransport, ExtendedActorSystem system) => wrappedTransport;
    }
}
