using CretoAkka.Authentication;
using CretoAkka.Core.Circuits;
using CretoAkka.Quorums;

namespace CretoAkka.Delivery.Tests.QuorumAsks;

[Trait("Rule", "authentication")]
public sealed class KeyChangeTests : QuorumGroup
{
    private static readonly AskQuorumOptions<int> All = new() { Needed = rule => rule.Total, Timeout = Seconds(10) };

    public KeyChangeTests()
    {
        UseKeys();
        StartGroup();
        Behaviours["a"] = Behaviours["b"] = Answer();
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public void A_removed_or_replaced_key_ends_its_sessions_in_both_directions_at_once(bool isRemoved)
    {
        Exchange();
        Assert.Equal(["a", "b"], Asked.Order(StringComparer.Ordinal));

        if (isRemoved)
            Assert.True(Keys["a"].RemovePublicKey("b"));
        else
            Keys["a"].SetPublicKey("b", CreateKey("b"));
        Exchange();
        Pass(30);

        Assert.Equal(2, Asked.Count);
        Assert.NotEqual(CircuitState.Closed, State);
        Assert.Single(A.Warnings, line => line.Contains("in the name of b are dropped", StringComparison.Ordinal));
    }

    [Fact]
    public void The_next_process_is_heard_with_its_new_key_and_gets_what_has_waited()
    {
        B.Kill();
        A.Circuits.Send("b", "waiting");
        Keys["a"].SetPublicKey("b", CreateKey("b"));
        Pass(5);

        StartMember("b");
        Pass(5);

        Assert.Equal(["b"], Asked);
        Behaviours.Clear();
        Assert.Equal("abcde", Quorum(All));
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public void A_key_that_is_removed_or_wrong_and_then_set_again_loses_and_repeats_no_message(bool isRemoved)
    {
        var key = CreateKey("b");
        Keys["a"].SetPublicKey("b", key);
        StartMember("b");
        Pass(5);
        for (var i = 0; i < 20; i++)
            Exchange(seconds: 0.002);

        if (isRemoved)
            Keys["a"].RemovePublicKey("b");
        else
            Keys["a"].SetPublicKey("b", CreateKey("f"));
        for (var i = 0; i < 20; i++)
            Exchange(seconds: 0.2);
        Keys["a"].SetPublicKey("b", key);
        Pass(30);

        Assert.Equal([40, 40], Asked.CountBy(name => name).Select(count => count.Value));
    }

    [Fact]
    public void A_running_process_that_changes_its_key_loses_and_repeats_no_message()
    {
        var (old, next) = (Network.Authenticators("b")!, CreateKey("b"));
        var (changing, renewed) = (new ChangingKey { Current = old }, Network.Authenticators("b")!);
        Network.Authenticators = _ => changing;
        StartMember("b");
        Pass(5);
        for (var i = 0; i < 20; i++)
            Exchange(seconds: 0.002);

        Keys["a"].SetPublicKey("b", next);
        Exchange();
        changing.Current = renewed;
        Pass(30);

        Assert.Equal([21, 21], Asked.CountBy(name => name).Select(count => count.Value));
    }

    [Fact]
    public void A_session_outlasts_the_change_of_its_key_and_a_later_change_of_another()
    {
        var (old, next) = (Network.Authenticators("b")!, CreateKey("b"));
        var (changing, renewed) = (new ChangingKey { Current = old }, Network.Authenticators("b")!);
        Network.Authenticators = _ => changing;
        StartMember("b");
        Pass(5);
        Keys["a"].SetPublicKey("b", next);
        changing.Current = renewed;
        Pass(30);

        Keys["a"].SetPublicKey("f", CreateKey("f"));
        Exchange(seconds: 0.1);

        Assert.Equal(["a", "b"], Asked.Order(StringComparer.Ordinal));
    }

    [Fact]
    [Trait("Category", "Long")]
    public void The_sessions_of_a_stolen_key_leave_room_for_the_first_one_of_its_replacement()
    {
        for (var i = 0; i <= 256; i++)
        {
            StartMember("b");
            Exchange(seconds: 0.1);
        }
        Assert.Contains(A.Warnings, line => line.Contains("no further session", StringComparison.Ordinal));
        Asked.Clear();

        Keys["a"].SetPublicKey("b", CreateKey("b"));
        StartMember("b");
        Exchange(seconds: 3);

        Assert.Contains("a", Asked, StringComparer.Ordinal);
    }

    [Fact]
    public void The_change_of_another_key_disturbs_no_session()
    {
        for (var i = 0; i < 50; i++)
        {
            Keys["a"].SetPublicKey("f", CreateKey("f"));
            Exchange(seconds: 0.002);
        }

        Assert.Equal(100, Asked.Count);
        Assert.Empty(A.Warnings.Concat(B.Warnings));
    }

    private void Exchange(double seconds = 1)
    {
        A.Circuits.Send("b", "to b");
        B.Circuits.Send("a", "to a");
        Pass(seconds);
    }

    private sealed class ChangingKey : IPeerAuthenticator
    {
        public required IPeerAuthenticator Current { get; set; }

        public bool Knows(PeerId peer) => Current.Knows(peer);

        public byte[] Sign(ReadOnlySpan<byte> data) => Current.Sign(data);

        public bool Verify(PeerId peer, ReadOnlySpan<byte> data, ReadOnlySpan<byte> signature) =>
            Current.Verify(peer, data, signature);

        public IKeyExchange BeginExchange() => Current.BeginExchange();
    }
}
