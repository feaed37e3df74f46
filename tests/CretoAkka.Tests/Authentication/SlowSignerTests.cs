using CretoAkka.Authentication;
using CretoAkka.Core.Sessions;
using CretoAkka.Tests.Support.Virtual;
using static CretoAkka.Sessions.SessionProtocol;

namespace CretoAkka.Tests.Authentication;

/// <summary>The key of node b is in a module, and b's clock moves while that module signs.</summary>
public sealed class SlowSignerTests : AuthenticNetworkTest
{
    private TimeSpan _signsIn;

    public SlowSignerTests() => Network.Authenticators = name => name == "b" ? new Module(this, Of(name)) : Of(name);

    [Theory]
    [InlineData(49, 5)]
    [InlineData(50, 1)]
    [InlineData(2000, 1)]
    public void A_slow_signer_answers_one_of_the_hellos_that_wait_and_later_ones_again(int milliseconds, int answered)
    {
        var (a, b) = Joined();
        var (hello, before) = (Last<Hello>("a"), Network.LogOf<Welcome>("b").Count);
        _signsIn = Ms(milliseconds);

        for (var i = 0; i < 5; i++)
            a.Send("b", hello, a.Circuits.Find(B)!.Peer.Actor);
        Network.Pass(Ms(20));
        Assert.Equal(before + answered, Network.LogOf<Welcome>("b").Count);

        Network.Pass(3 * _signsIn);
        a.Send("b", hello, a.Circuits.Find(B)!.Peer.Actor);
        Network.Pass(Ms(20));
        Assert.InRange(Network.LogOf<Welcome>("b").Count, before + answered + 1, int.MaxValue);
        Assert.Equal(0, b.Circuits.GetMessages(A).Unauthenticated);
    }

    [Fact]
    public void Replayed_hellos_do_not_make_a_slow_signer_skip_a_new_one()
    {
        var (a, _) = Joined();
        Network.Wire("a", "b").IsCut = true;
        Network.PassUntil(() => Network.LogOf<Hello>("a").Count(sent => sent.What.Ping > 1) >= 3, Seconds(20));
        Network.Wire("a", "b").IsCut = false;
        var hellos = Network.LogOf<Hello>("a").TakeLast(3).Select(sent => sent.What).ToArray();
        _signsIn = Ms(50);
        Send(hellos[1]);
        Network.Pass(Ms(160));
        var answered = Network.LogOf<Welcome>("b").Count;

        Send(hellos[0]);
        Send(hellos[1]);
        Send(hellos[2]);
        Network.Pass(Ms(20));

        Assert.Single(hellos.DistinctBy(hello => hello.Nonce));
        Assert.Contains(Network.LogOf<Welcome>("b").Skip(answered), sent => sent.What.Ping == hellos[2].Ping);

        void Send(Hello hello) => a.Send("b", hello, a.Circuits.Find(B)!.Peer.Actor);
    }

    [Fact]
    public void A_slow_signer_repeats_its_own_hello_less_often_and_still_gets_its_session()
    {
        var b = Network.Start("b");
        _signsIn = Seconds(3);
        b.Circuits.AddPeer(A, VirtualNode.AddressOf("a"));

        Network.Pass(Seconds(8));
        Assert.Single(Network.LogOf<Hello>("b"));

        Network.Start("a");
        Network.PassUntil(() => b.Circuits.GetMessages(A).IsEstablished, Seconds(20));
    }

    [Fact]
    public void The_rest_concerns_one_session_and_lasts_at_most_ten_seconds()
    {
        SigningPace pace = default;

        pace.OnSigned(nonce: 7, Seconds(0), Seconds(60));

        Assert.Equal(
            (true, false, false), (pace.Skips(7, Seconds(69)), pace.Skips(7, Seconds(70)), pace.Skips(8, Seconds(61))));
    }

    private sealed class Module(SlowSignerTests test, IPeerAuthenticator keys) : IPeerAuthenticator
    {
        public byte[] Sign(ReadOnlySpan<byte> text)
        {
            if (test._signsIn > TimeSpan.Zero)
                test.Network.Nodes["b"].Scheduler.Step(test._signsIn);
            return keys.Sign(text);
        }

        public bool Knows(PeerId peer) => keys.Knows(peer);

        public bool Verify(PeerId peer, ReadOnlySpan<byte> text, ReadOnlySpan<byte> signature) =>
            keys.Verify(peer, text, signature);

        public IKeyExchange BeginExchange() => keys.BeginExchange();
    }
}
