using CretoAkka.Core.Sessions;
using CsCheck;

namespace CretoAkka.Core.Tests.Legacy;

[Trait("Decision", "D18")]
public class SessionDetectionProperties
{
    private static readonly TimeSpan Second = TimeSpan.FromSeconds(1);

    // The failure threshold, then in milliseconds: the timeout, the send interval, and the time of the fault.
    private static readonly Gen<(int Threshold, int Timeout, int Interval, int At)> Sessions =
        Gen.Select(Gen.Int[1, 10], Gen.Int[500, 3000], Gen.Int[1, 300], Gen.Int[3000, 8000]);

    [Fact]
    public void A_busy_session_detects_a_hung_peer_within_twice_the_timeout() =>
        Sessions.Seeded().Sample((threshold, timeout, interval, at) =>
        {
            var world = World(threshold, timeout);
            world.SendEvery(Ms(Math.Min(interval, timeout / threshold)), until: Ms(60_000));
            world.At(Ms(at), world.Hang);
            world.RunUntil(Ms(at + 3 * timeout));
            Assert.NotNull(world.TrippedAt);
            Assert.InRange(world.TrippedAt.Value, Ms(at), Ms(at) + 2 * world.Timeout);
        }, iter: RandomRuns.Of(200));

    [Fact]
    public void Late_wake_ups_do_not_add_up_even_if_the_last_marker_was_acknowledged_just_before_the_hang() =>
        Gen.Select(Gen.Int[1, 10], Gen.Int[500, 3000], Gen.Int[0, 50], Gen.Int[0, 60]).Seeded().Sample(
            (threshold, timeout, lateness, phase) =>
            {
                var world = World(threshold, timeout);
                // Keep the lateness below the marker interval. A sender that wakes up later skips markers.
                world.Lateness = Ms(Math.Min(lateness, 4 * timeout / (5 * threshold) - 1));
                world.RunUntil(Ms(3000));
                while (world.Sender.Markers == 0)
                    world.RunUntil(world.Now + Ms(1));
                // Only markers are sent, so only their timers wake the sender.
                world.RunUntil(world.Now + Ms(2 + phase));
                var hungAt = world.Now;
                world.Hang();
                world.Sender.Add(1, 10);
                world.RunUntil(hungAt + 3 * world.Timeout);
                Assert.NotNull(world.TrippedAt);
                Assert.InRange(world.TrippedAt.Value, hungAt, hungAt + 2 * world.Timeout);
            }, iter: RandomRuns.Of(300));

    [Fact]
    public void An_idle_session_detects_a_hang_one_second_later() =>
        Sessions.Seeded().Sample((threshold, timeout, _, at) =>
        {
            var world = World(threshold, timeout);
            world.At(Ms(at), world.Hang);
            world.RunUntil(Ms(at + 3 * timeout + 1000));
            Assert.NotNull(world.TrippedAt);
            Assert.InRange(world.TrippedAt.Value, Ms(at), Ms(at) + 2 * world.Timeout + Second);
        }, iter: RandomRuns.Of(200));

    [Fact]
    public void A_pause_shorter_than_the_timeout_fails_no_marker() =>
        Sessions.Seeded().Sample((threshold, timeout, interval, at) =>
        {
            // The round trip of 2 ms also counts towards the timeout.
            foreach (var pause in new[] { timeout - 3, timeout / 2 })
            {
                var world = World(threshold, timeout);
                world.SendEvery(Ms(interval), until: Ms(60_000));
                world.At(Ms(at), world.Hang);
                world.At(Ms(at + pause), world.Resume);
                world.RunUntil(Ms(at + 4 * timeout));
                Assert.Equal(0, world.Failures);
            }
        }, iter: RandomRuns.Of(100));

    [Fact]
    public void Messages_sent_while_nothing_is_acknowledged_are_a_failure_within_twice_the_timeout() =>
        Sessions.Seeded().Sample((threshold, timeout, interval, at) =>
        {
            var world = World(threshold, timeout);
            world.SendEvery(Ms(interval), until: Ms(60_000));
            world.At(Ms(at), () => world.AcksAreCut = true);
            world.RunUntil(Ms(at + 3 * timeout + 1000));
            Assert.NotNull(world.TrippedAt);
            Assert.InRange(world.TrippedAt.Value, Ms(at), Ms(at) + 2 * world.Timeout + Second);
        }, iter: RandomRuns.Of(100));

    [Fact]
    public void A_peer_that_answers_pings_but_drops_messages_still_trips() =>
        Sessions.Seeded().Sample((threshold, timeout, interval, at) =>
        {
            var world = World(threshold, timeout);
            world.SendEvery(Ms(Math.Min(interval, timeout / threshold / 2)), until: Ms(60_000));
            world.At(Ms(at), () => world.LossOfMessagesAlone = 1);
            world.RunUntil(Ms(at + 3 * timeout));
            Assert.NotNull(world.TrippedAt);
            Assert.InRange(world.TrippedAt.Value, Ms(at), Ms(at) + 2 * world.Timeout);
        }, iter: RandomRuns.Of(100));

    [Fact]
    public void A_link_that_drops_every_twentieth_message_never_trips() =>
        Gen.Int[0, 1_000_000].Seeded().Sample(seed =>
        {
            var world = World(threshold: 5, timeout: 500, seed);
            world.LossOfMessagesAlone = 0.05;
            world.SendEvery(Ms(1), until: Ms(5000));
            world.RunUntil(Ms(8000));
            Assert.Null(world.TrippedAt);
            Assert.Equal(0, world.Sender.OutstandingMessages);
        }, iter: RandomRuns.Of(50));

    private static SessionWorld World(int threshold, int timeout, int seed = 1) =>
        new(SessionPolicy.Default with { MarkersPerTimeout = threshold }, Ms(timeout), seed);
}
