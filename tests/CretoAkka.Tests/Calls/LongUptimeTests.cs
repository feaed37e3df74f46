using Akka.Actor;
using Akka.Util.Internal;
using CretoAkka.Calls;
using CretoAkka.Tests.Support;
using static CretoAkka.Circuits.CircuitProtocol;

namespace CretoAkka.Tests.Calls;

/// <summary>Counters that a busy node takes past the limits of 16 and 32 bits.</summary>
public sealed class LongUptimeTests : CircuitTestKit
{
    private static readonly PeerId B = "b";

    [Fact]
    public void An_old_permit_does_not_end_the_permit_that_has_its_slot_four_billion_uses_later()
    {
        Assert.True(Circuits.TryAcquire(B, out var old));
        Circuits.Complete(old, Outcome.Success);
        PrivateField.Set(old.Slot!, "_word", (old.Version + uint.MaxValue) << 2);

        Assert.True(Circuits.TryAcquire(B, out var later));

        Assert.Same(old.Slot, later.Slot);
        Assert.Equal(CompletionReply.Stale, Circuits.Complete(old, Outcome.Failure));
        Assert.Equal(CompletionReply.Recorded, Circuits.Complete(later, Outcome.Success));
    }

    [Fact]
    public Task Calls_get_their_results_when_the_token_of_their_value_task_wraps() => Task.Run(async () =>
    {
        for (var i = 0; i < 70_000; i++)
        {
            var answer = new TaskCompletionSource<int>();
            var call = Circuits.ExecuteAsync(B, _ => answer.Task);
            answer.SetResult(i);
            Assert.Equal(i, await call);
        }
    });

    [Fact]
    public void A_circuit_half_opens_by_its_timer_when_the_generation_of_akkas_timers_wraps()
    {
        Circuits.AddPeer(B);
        Settle();
        var actor = PrivateField.Get<ActorBase>(
            ((ActorRefWithCell)Circuits.Find(B)!.Peer.Actor).Underlying, "<Actor>k__BackingField");
        var generation = PrivateField.Get<AtomicCounter>(actor, "_timerGen");
        generation.GetAndSet(int.MaxValue - 1);

        for (var outage = 0; outage < 3; outage++)
        {
            Fail(B, 3);
            Pass(TestSettings.OpenTimeout);
            FishForMessage(message => message is CircuitHalfOpened);
        }

        Assert.True(generation.Current < 0);
    }
}
