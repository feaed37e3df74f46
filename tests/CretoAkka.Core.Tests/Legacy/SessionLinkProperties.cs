using CretoAkka.Core.Sessions;
using CsCheck;

namespace CretoAkka.Core.Tests.Legacy;

[Trait("Decision", "D18")]
public class SessionLinkProperties
{
    private static readonly TimeSpan T = TimeSpan.FromMilliseconds(500);
    private static readonly TimeSpan BadFor = TimeSpan.FromSeconds(3);

    private static readonly SessionPolicy Small =
        SessionPolicy.Default with { WindowMessages = 40, MaxMissingRanges = 4 };

    // The small window fills up and wraps around. The default window does not.
    private static readonly Gen<(int Seed, bool Small, double Loss, double Duplicates, int Delay)> Links =
        Gen.Select(Gen.Int[0, 1_000_000], Gen.Bool, Gen.Double[0, 0.6], Gen.Double[0, 0.5], Gen.Int[1, 80]);

    [Fact]
    public void After_any_faults_a_healed_link_has_delivered_every_message_exactly_once() =>
        Links.Seeded().Sample((seed, small, loss, duplicates, delay) =>
        {
            var world = Run(seed, small, loss, duplicates, delay, maxRetries: int.MaxValue);
            Assert.Equal(world.Sender.Highest, world.Handed.Count);
            Assert.Equal(world.Handed.Order(), world.Delivered.Order());
            Assert.Equal(0, world.Sender.OutstandingMessages);
            Assert.Equal(0, world.Sender.OutstandingBytes);
        }, iter: RandomRuns.Of(150));

    [Fact]
    [Trait("Decision", "D15")]
    public void When_messages_are_given_up_each_is_delivered_at_most_once_and_ends_once() =>
        Links.Seeded().Sample((seed, small, loss, duplicates, delay) =>
        {
            var world = Run(seed, small, loss, duplicates, delay, maxRetries: 1);
            Assert.Equal(world.Handed.Distinct().Count(), world.Handed.Count);
            Assert.Equal(Numbers(world.Sender.Highest), world.Delivered.Concat(world.GivenUp).Order());
            Assert.Subset(world.Handed.ToHashSet(), world.Delivered.ToHashSet());
        }, iter: RandomRuns.Of(150));

    [Fact]
    public void An_ordered_lossless_link_causes_no_failure_and_no_retransmission() =>
        Gen.Select(Gen.Int[1, 400], Gen.Int[1, 50]).Seeded().Sample((interval, delay) =>
        {
            var world = new SessionWorld(SessionPolicy.Default, T, seed: 0)
            {
                MinDelay = TimeSpan.FromMilliseconds(delay),
                MaxDelay = TimeSpan.FromMilliseconds(delay),
            };
            world.SendEvery(TimeSpan.FromMilliseconds(interval), BadFor);
            world.RunUntil(2 * BadFor);
            Assert.Equal(0, world.Failures);
            Assert.Equal(Numbers(world.Sender.Highest), world.Handed);
            Assert.Equal(world.Handed, world.Delivered);
        }, iter: RandomRuns.Of(100));

    private static SessionWorld Run(
        int seed, bool small, double loss, double duplicates, int delay, int maxRetries)
    {
        var world = new SessionWorld(small ? Small : SessionPolicy.Default, T, seed)
        {
            Loss = loss,
            Duplicates = duplicates,
            MaxDelay = TimeSpan.FromMilliseconds(delay),
            MaxRetries = maxRetries,
        };
        world.SendEvery(TimeSpan.FromMilliseconds(5), BadFor);
        world.RunUntil(BadFor);
        (world.Loss, world.Duplicates, world.MaxDelay) = (0, 0, world.MinDelay);
        world.RunUntil(BadFor + TimeSpan.FromSeconds(12));
        return world;
    }

    private static IEnumerable<long> Numbers(long highest) => Enumerable.Range(1, (int)highest).Select(n => (long)n);
}
