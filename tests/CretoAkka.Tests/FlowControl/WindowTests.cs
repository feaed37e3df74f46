using CretoAkka.Configuration;
using CretoAkka.Core.Circuits;
using CretoAkka.Tests.Support;
using CretoAkka.Tests.Support.Virtual;
using static CretoAkka.Circuits.CircuitProtocol;
using static CretoAkka.Sessions.SessionProtocol;

namespace CretoAkka.Tests.FlowControl;

/// <summary>The limits on messages in flight, and the traffic that is exempt from them.</summary>
[Trait("Category", "CpuBound")]
public sealed class WindowTests : VirtualNetworkTest
{
    private const int LargestFrame = 76 * 1024;
    private const int WindowBytes = 128 * 1024;

    [Theory]
    [InlineData(1)]
    [InlineData(900)]
    [InlineData(1100)]
    [InlineData(20_000)]
    [InlineData(40_000)]
    [Trait("Rule", "failure-detection")]
    public void A_frame_carries_at_most_128_messages_and_76_KiB_and_a_larger_message_alone(int size)
    {
        var (a, b) = Joined();
        CutUntilOpen(a); // Builds a backlog, so that messages share frames.
        for (var i = 0; i < 24; i++)
            a.Circuits.Send(B, new byte[size]);
        for (var i = 0; i < 301; i++)
            a.Circuits.Send(B, "x");
        Cut(false);
        Network.PassUntil(() => b.Received.Messages.Count == 325, 3 * OpenTimeout);

        var frames = Network.LogOf<Frame>("a").Select(f => f.What.Payloads).Where(p => p.Length > 0).ToList();
        Assert.All(frames, payloads =>
        {
            Assert.InRange(payloads.Length, 1, 128);
            Assert.True(payloads.Length == 1 || payloads.Sum(p => p.Data.Length + p.Manifest.Length) <= LargestFrame);
        });
        Assert.Contains(frames, payloads => payloads.Length > 1);
    }

    [Fact]
    [Trait("Rule", "failure-detection")]
    public void A_burst_of_messages_fills_frames_while_the_circuit_is_closed()
    {
        var (a, b) = Joined(settings: Roomy());
        for (var i = 0; i < 400; i++)
            a.Circuits.Send(B, "x");
        Network.PassUntil(() => b.Received.Messages.Count == 400, OpenTimeout);

        Assert.Equal(128, Network.LogOf<Frame>("a").Max(f => f.What.Payloads.Length));
    }

    [Theory]
    [InlineData(null, 7)]
    [InlineData(int.MaxValue, 7)]
    [InlineData(50_000, 5)]
    [InlineData(0, 1)] // No node announces such a limit, so frames get their smallest size.
    [InlineData(-1, 1)]
    [Trait("Rule", "failure-detection")]
    public void Frames_to_a_fast_peer_grow_to_76_KiB_or_to_what_it_says_that_it_takes(int? said, int messages)
    {
        Network.Wire("b", "a").Carries = m => [m is Welcome w ? w with { MaxBytes = said ?? w.MaxBytes } : m];
        var (a, b) = Joined();
        var frames = 0;
        Network.Wire("a", "b").Loses = m => m is Frame { Payloads.Length: > 1 } && ++frames == 12;
        for (var i = 0; i < 100; i++)
            a.Circuits.Send(B, new byte[10_000]);
        Network.PassUntil(() => a.Circuits.GetMessages(B).Ledger.Delivered == 100, OpenTimeout);

        Assert.Equal(messages, Network.LogOf<Frame>("a").Max(f => f.What.Payloads.Length));
        Assert.Equal(100, b.Received.Messages.Count);
    }

    [Fact]
    [Trait("Rule", "failure-detection")]
    public void A_forged_tiny_limit_does_not_make_chunks_tiny()
    {
        Network.Wire("b", "a").Carries = m => [m is Welcome w ? w with { MaxBytes = 100 } : m];
        var (a, b) = Joined();

        a.Circuits.Send(B, new byte[100_000]);
        Network.PassUntil(() => b.Received.Messages.Count == 1, OpenTimeout);

        Assert.Equal(7, Network.LogOf<Frame>("a").Count(frame => frame.What.Position.Chunk is not null));
    }

    [Theory]
    [InlineData(false, 1)]
    [InlineData(true, 0)]
    [Trait("Rule", "failure-detection")]
    public void An_acknowledgement_waits_for_an_announced_frame_but_only_for_50_ms(bool isFollowed, int atOnce)
    {
        SetLatency(Ms(10));
        var (a, _) = Joined();
        Network.Wire("a", "b").Carries = m => [m is Frame f ? f with { IsFollowed = isFollowed, Marker = 0 } : m];

        a.Circuits.Send(B, new byte[32_768]);

        Network.Pass(Ms(30));
        Assert.Equal(atOnce, a.Circuits.GetMessages(B).Ledger.Delivered);
        Network.Pass(Ms(50));
        Assert.Equal(1, a.Circuits.GetMessages(B).Ledger.Delivered);
    }

    [Fact]
    [Trait("Rule", "failure-detection")]
    public void The_announced_frame_releases_the_acknowledgement_of_both()
    {
        SetLatency(Ms(10));
        var (a, _) = Joined();
        Network.Wire("a", "b").Carries = m =>
            [m is Frame f ? f with { IsFollowed = f.Payloads is [{ Data.Length: 32_768 }], Marker = 0 } : m];

        a.Circuits.Send(B, new byte[32_768]);
        a.Circuits.Send(B, new byte[1]);
        Network.Pass(Ms(30));

        Assert.Equal(2, a.Circuits.GetMessages(B).Ledger.Delivered);
    }

    [Theory]
    [InlineData(3000, 10, 2048 - 127, 2048)] // Messages that would not fill a frame stay queued.
    [InlineData(900, 1000, 131 - 32, 131)]
    [Trait("Rule", "queues")]
    public void Unacknowledged_messages_are_limited_in_number_and_bytes_and_the_rest_are_queued(
        int count, int size, int least, int most)
    {
        var (a, b) = Joined(settings: Roomy());
        Network.Pass(Ms(500));
        Network.Wire("b", "a").Loses = static _ => true;
        for (var i = 0; i < count; i++)
            a.Circuits.Send(B, new byte[size]);
        Network.Pass(Ms(200));

        var messages = a.Circuits.GetMessages(B);
        Assert.InRange(messages.Outstanding, least, most);
        Assert.Equal(count, messages.Outstanding + messages.Queued);
        Assert.Equal(messages.Outstanding, b.Received.Messages.Count);
        Assert.InRange(Network.LogOf<Frame>("a").Sum(f => f.What.Payloads.Sum(p => p.Data.Length)), 1, WindowBytes);

        Network.Wire("b", "a").Loses = static _ => false;
        Network.Pass(Ms(2000));
        Assert.Equal(count, a.Circuits.GetMessages(B).Ledger.Delivered);
    }

    [Theory]
    [InlineData(WindowBytes, 800_000, 80)]
    [InlineData(WindowBytes, WindowBytes, 13)]
    [InlineData(100_000, 0, 10)]
    [InlineData(100_000, 200_000, 20)]
    [Trait("Rule", "queues")]
    public void The_window_of_a_fast_peer_grows_to_its_bound_but_a_chosen_size_only_on_request(
        int bytes, int maxBytes, int messages)
    {
        var settings = With(s => s with { WindowBytes = bytes, WindowMaxBytes = maxBytes });
        var (a, b) = Joined(settings: settings with { Fallback = settings.Fallback with { MaxQueueBytes = 4 << 20 } });
        Network.Wire("b", "a").Delay = static _ => Ms(10);
        for (var i = 0; i < 400; i++)
            a.Circuits.Send(B, new byte[10_000]);
        var most = 0;
        Network.PassUntil(
            () => b.Received.Messages.Count == 400,
            4 * T,
            () => most = Math.Max(most, a.Circuits.GetMessages(B).Outstanding));

        Assert.InRange(most, messages - 4, messages);
    }

    [Fact]
    [Trait("Rule", "failure-detection")]
    public void An_idle_session_makes_no_new_statistics()
    {
        var (a, _) = Joined();
        var before = a.Circuits.GetMessages(B);
        Network.Pass(Ms(2000));

        Assert.Same(before, a.Circuits.GetMessages(B));
    }

    [Fact]
    [Trait("Rule", "failure-detection")]
    [Trait("Category", "Long")]
    public void Acknowledgements_and_answers_pass_an_open_circuit_and_a_full_window()
    {
        var (a, b) = Joined(settings: Roomy());
        b.Circuits.AddPeer(A, VirtualNode.AddressOf("a"));
        Network.Pass(Ms(500));
        Quarantine(a, B);
        for (var i = 0; i < 300; i++)
            a.Circuits.Send(B, new byte[1000]); // None of these is sent.
        Network.Pass(TimeSpan.FromSeconds(20), () => b.Circuits.Send(A, 1));

        Assert.Equal(CircuitState.Open, a.Circuits.GetState(B));
        Assert.Empty(b.Received.Messages);
        Assert.Equal((CircuitState.Closed, 0L), (b.Circuits.GetState(A), b.Circuits.GetStats(A).Trips));
        Assert.Equal(0, b.Circuits.GetStats(A).Failures);
        Assert.True(b.Circuits.GetMessages(A).Ledger.Delivered > 1900);
    }

    [Fact]
    [Trait("Rule", "failure-detection")]
    public void An_idle_link_sends_a_single_message_at_once()
    {
        var (a, b) = Joined();
        Network.Pass(Ms(500));
        a.Circuits.Send(B, "alone");
        Network.Settle();
        Assert.Equal("alone", Network.LogOf<Frame>("a")[^1].What is { Payloads.Length: 1 } ? "alone" : "waits");

        a.Circuits.Broadcast("x"); // one message to the supervisor, one to the circuit
        Network.Pass(Ms(100));
        Assert.Equal(["alone", "x"], b.Received.Messages);
        Assert.Equal(2, a.Circuits.GetMessages(B).Ledger.Delivered);
    }

    [Fact]
    [Trait("Rule", "failure-detection")]
    public void Messages_for_a_missing_target_end_as_exhausted_without_a_failure()
    {
        var (a, b) = (Network.Start("a", TestSettings.Of(Peer)), Network.Start("b", TestSettings.Of(Peer)));
        a.Circuits.AddPeer(B, "akka.tcp://b@b:1/user/nobody");
        for (var i = 0; i < 10; i++)
            a.Circuits.Send(B, i);
        Network.Pass(OpenTimeout + Ms(1000));

        Assert.Equal(10, a.Circuits.GetMessages(B).Ledger.Exhausted);
        Assert.Equal((0L, CircuitState.Closed), (a.Circuits.GetStats(B).Failures, a.Circuits.GetState(B)));
        Assert.Empty(b.DeadLetters.Messages);
    }

    [Fact]
    [Trait("Rule", "failure-detection")]
    public void With_processed_acknowledgements_a_hung_target_opens_the_circuit()
    {
        var (a, b) = Joined(settings: With(s => s with { AcknowledgeProcessed = true }));
        a.Circuits.Send(B, 1);
        Network.Pass(Ms(200));
        var delivery = (Delivery)Assert.Single(b.Received.Messages);
        Assert.Equal((A, 1), (delivery.Peer, delivery.Payload));
        Assert.Equal(0, a.Circuits.GetMessages(B).Ledger.Delivered);

        b.Circuits.Supervisor.Tell(new Processed(A, delivery.Number), null!);
        Network.Pass(Ms(200));
        Assert.Equal(1, a.Circuits.GetMessages(B).Ledger.Delivered);

        a.Circuits.Send(B, 2);
        Network.PassUntil(() => a.Circuits.GetState(B) == CircuitState.Open, 2 * T);
        Network.Pass(TimeSpan.FromSeconds(10));
        Assert.Equal(2, b.Received.Messages.Count); // Each is delivered once, despite retransmissions.
    }

    [Fact]
    [Trait("Rule", "failure-detection")]
    public void Without_a_session_messages_go_as_they_are_and_reports_alone_decide()
    {
        var (a, b) = Network.Pair(Peer with { Session = false });
        a.Circuits.Send(B, 1);
        Network.Pass(TimeSpan.FromSeconds(10));
        Assert.Equal([1], b.Received.Messages);
        Assert.DoesNotContain(Network.Log, l => l.What is ISessionMessage);

        for (var i = 0; i < 3; i++)
            a.Circuits.RecordFailure(B);
        for (var i = 2; i < 6; i++)
            a.Circuits.Send(B, i);
        Network.Pass(OpenTimeout - Ms(50));
        Assert.Equal([1], b.Received.Messages);

        // A half-open circuit sends one message at a time, and waits as long as a failure report may take.
        Network.Pass(Ms(100));
        Assert.Equal([1, 2], b.Received.Messages);
        Network.Pass(2 * T);
        Assert.Equal(CircuitState.Closed, a.Circuits.GetState(B));
        Assert.Equal([1, 2, 3, 4, 5], b.Received.Messages);
        Assert.Equal(5, a.Circuits.GetMessages(B).Ledger.Delivered);
    }

    private static CretoSettings Roomy()
    {
        var settings = TestSettings.Of(Peer);
        return settings with { Fallback = settings.Fallback with { MaxQueueSize = 5000 } };
    }
}
