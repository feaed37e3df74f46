using CretoAkka.Circuits;
using CretoAkka.Quorums;

namespace CretoAkka.Delivery.Tests.QuorumAsks;

/// <summary>Which requests a member gets after it was away. The calls succeed without it.</summary>
[Trait("Rule", "isolation-budget")]
public sealed class WriteTests : QuorumGroup
{
    private static readonly AskQuorumOptions<int> Short = new() { Timeout = Seconds(2) };

    private int RequestsOfB => Asked.Count(name => name == "b");

    private long Lost => A.Circuits.FindPeer("b")!.LostMessages;

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void A_member_that_has_hung_gets_all_requests(bool hasKeys)
    {
        if (hasKeys)
            UseKeys();
        StartGroup();
        B.IsPaused = true;
        Write(100);
        Pass(15);

        B.IsPaused = false;
        Pass(10);

        Assert.Equal((100, 0), (RequestsOfB, Lost));
    }

    [Fact]
    public void A_member_that_was_cut_off_before_it_ever_answered_gets_all_requests()
    {
        Cut();
        StartGroup();
        Write(100);
        Pass(15);

        Cut(isCut: false);
        Pass(10);

        Assert.Equal((100, 0), (RequestsOfB, Lost));
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void A_new_process_does_not_get_the_requests_whose_time_ran_out_before_its_start(bool hasKeys)
    {
        if (hasKeys)
            UseKeys();
        StartGroup();
        B.Kill();
        Write(100);
        Pass(5);
        Write(10);
        long? lostAtRecovery = null;
        A.System.EventStream.Subscribe(
            A.System.ActorOf(Support.Act.On((_, _) => lostAtRecovery = Lost)), typeof(CircuitProtocol.PeerRecovered));

        StartMember("b");
        Pass(10);

        Assert.Equal((10, 100), (RequestsOfB, lostAtRecovery));
        Assert.Contains(A.Warnings, line => line.EndsWith("lost meanwhile: 100", StringComparison.Ordinal));
        Assert.Contains(A.Warnings, line => line.Contains("b was not running when", StringComparison.Ordinal));
    }

    [Fact]
    public void A_member_that_starts_late_does_not_get_the_requests_whose_time_ran_out_before()
    {
        Array.ForEach(["a", "c", "d"], name => StartMember(name));
        A.Circuits.AddPeer("b", VirtualNode.AddressOf("b"));
        Write(100);
        Pass(5);
        Write(10);

        StartMember("b");
        Pass(10);

        Assert.Equal((10, 100), (RequestsOfB, Lost));
    }

    [Fact]
    public void A_process_that_starts_behind_a_cut_gets_the_requests_whose_time_ran_out_since()
    {
        StartGroup();
        B.Kill();
        Cut();
        Write(100);
        Pass(5);
        StartMember("b");
        Write(10);
        Pass(15);

        Cut(isCut: false);
        Pass(10);

        Assert.Equal((10, 100), (RequestsOfB, Lost));
    }

    [Fact]
    public void A_slow_handshake_does_not_make_a_process_look_younger()
    {
        Network.Wire("b", "a").IsFrozen = true;
        StartGroup();
        Array.ForEach(["c", "d"], name => Behaviours[name] = Answer());
        _ = Begin(new() { Timeout = Ms(1) });
        Pass(3);

        Network.Wire("b", "a").IsFrozen = false;
        Pass(10);

        Assert.Equal((1, 0), (RequestsOfB, Lost));
    }

    [Fact]
    public void A_request_with_a_long_timeout_waits_that_long_for_the_next_process()
    {
        StartGroup();
        B.Kill();
        Quorum(new() { Timeout = Seconds(30) });
        Pass(25);

        StartMember("b");
        Pass(10);

        Assert.Equal(1, RequestsOfB);
    }

    [Theory]
    [InlineData(60, 100)]
    [InlineData(3, 0)]
    [InlineData(null, 100)]
    public void A_request_that_declares_an_expiry_waits_that_long_for_any_process(int? expiry, int expected)
    {
        StartGroup();
        A.Circuits.DeclareTraits<string>(_ => new() { Expiry = expiry is { } s ? Seconds(s) : TimeSpan.MaxValue });
        B.Kill();
        Write(100);
        Pass(5);

        StartMember("b");
        Pass(10);

        Assert.Equal((expected, 100 - expected), (RequestsOfB, Lost));
    }

    [Fact]
    public void A_hedged_request_expires_with_its_call_and_the_log_says_so()
    {
        StartGroup();
        CutUntilOpen();
        Failure(Short with { Hedge = true, Needed = rule => rule.Total }, seconds: 5);

        Cut(isCut: false);
        Pass(10);

        Assert.Equal((0, 0), (RequestsOfB, Lost));
        Assert.Contains(A.Warnings, line => line.Contains("A hedged request expires", StringComparison.Ordinal));
    }

    [Fact]
    public void A_message_that_is_no_request_waits_for_the_next_process()
    {
        StartGroup();
        B.Kill();
        A.Circuits.GetActor("b").Tell("told", A.Received);
        Pass(15);

        StartMember("b");
        Pass(10);

        Assert.Equal(1, RequestsOfB);
    }

    private void Write(int count)
    {
        for (var i = 0; i < count; i++)
            Quorum(Short);
    }
}
