using CretoAkka.Calls;
using CretoAkka.Core.Circuits;
using CretoAkka.Gates;
using CretoAkka.Tests.Support;

namespace CretoAkka.Tests.Gates;

/// <summary>A success on a closed circuit takes no lock and sends no notice.</summary>
public class LockFreeTests
{
    private static readonly TimeSpan Patience = TimeSpan.FromSeconds(20);
    private static readonly TimeSpan Timeout = TestSettings.RequestTimeout;

    [Fact]
    public void A_success_does_not_wait_for_the_lock_of_the_gate()
    {
        var gate = Held(CircuitInput.ForceClose(), out var free);
        Assert.True(gate.TryAdmit(gate.Now, Timeout, out var admission));
        Assert.Equal(CompletionReply.Recorded, gate.Complete(admission, Outcome.Success, default, gate.Now + Timeout));
        free();
        Assert.Equal(1, gate.Stats().Successes);
    }

    [Fact]
    public void A_refusal_does_not_wait_for_the_lock_of_the_gate()
    {
        var gate = Held(CircuitInput.ForceOpen(), out var free);
        var refusing = gate.Admit(gate.Now, Timeout, out _);
        Assert.Equal(
            (CircuitState.Open, CircuitMode.ForcedOpen), (refusing!.State, gate.Rejection(refusing, gate.Now).Mode));
        free();
        Assert.Equal(1, gate.Stats().Rejected);
    }

    [Fact]
    public void A_success_sends_no_notice_to_the_actor()
    {
        var told = 0;
        var gate = new CircuitGate("node-2", TestSettings.Peer, new NodeClock(new ManualTime()), (_, _) => told++);
        for (var i = 0; i < 100; i++)
        {
            Assert.True(gate.TryAdmit(gate.Now, Timeout, out var admission));
            gate.Complete(admission, Outcome.Success, default, gate.Now + Timeout);
        }
        Assert.Equal((0, 100L), (told, gate.Stats().Successes));
        gate.Apply(CircuitInput.ForceOpen());
        Assert.NotEqual(0, told);
    }

    // A gate sends notices under its lock. This one blocks there until the test releases it.
    private static CircuitGate Held(CircuitInput by, out Action free)
    {
        var held = new ManualResetEventSlim();
        var letGo = new ManualResetEventSlim();
        var gate = new CircuitGate("node-2", TestSettings.Peer, new NodeClock(new ManualTime()), (_, _) =>
        {
            held.Set();
            Assert.True(letGo.Wait(Patience));
        });
        var holder = new Thread(() => gate.Apply(by));
        holder.Start();
        Assert.True(held.Wait(Patience));
        free = () =>
        {
            Assert.True(holder.IsAlive);
            letGo.Set();
            Assert.True(holder.Join(Patience));
        };
        return gate;
    }
}
