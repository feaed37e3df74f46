using Akka.Actor;
using CretoAkka.Authentication;
using CretoAkka.Delivery.Tests.Support;
using static CretoAkka.Circuits.CircuitProtocol;

namespace CretoAkka.Delivery.Tests.Detection;

/// <summary>A node must forget an episode, so the same fault goes the same way when it comes again later.</summary>
[Trait("Rule", "failure-detection")]
public sealed class RepeatedFaultTests : ThreeMembers
{
    private readonly List<int> _arrived = [];
    private IActorRef _target = ActorRefs.Nobody;
    private TaskCompletionSource? _block;
    private int _sent;

    public enum Fault
    {
        Cut, CutOfAnswers, Hang, OwnHang, Kill, SilentRestart, MissingTarget, StuckTarget, Overflow, ForcedOpen, Detour,
    }

    public static IEnumerable<object[]> Faults =>
        from fault in Enum.GetValues<Fault>()
        select new object[] { fault, fault is Fault.Kill or Fault.SilentRestart or Fault.Detour };

    [Theory]
    [MemberData(nameof(Faults))]
    public void The_second_time_has_the_same_events_warnings_losses_and_duration(Fault fault, bool hasKeys)
    {
        var keys = "abc".ToDictionary(name => (PeerId)$"{name}", _ => Ed25519PeerAuthenticator.CreateKeyPair());
        Network.Authenticators = name => hasKeys
            ? new Ed25519PeerAuthenticator(keys[name].PrivateKey, keys.ToDictionary(k => k.Key, k => k.Value.PublicKey))
            : null;
        Start(
            fault switch
            {
                Fault.Overflow => "creto.circuit-breaker.fallback { max-queue-size = 20, grace-period = 2s }",
                Fault.Detour => $"{Members}\ncreto.session.detours = on",
                _ => "",
            },
            fault == Fault.Detour ? "abc" : "ab");
        CreateTarget();
        Pass(3);

        var (first, second) = (Run(fault), Run(fault));

        Assert.NotEmpty(first.Story);
        Assert.Equal(first.Story, second.Story);
        Assert.InRange(second.Lost, first.Lost * 0.9, first.Lost * 1.1);
        Assert.InRange(second.Recovery, first.Recovery - Seconds(1), first.Recovery + Seconds(1));
        Assert.Equal(_arrived.Order().Distinct(), _arrived);
    }

    private (List<string> Story, int Lost, TimeSpan Recovery) Run(Fault fault)
    {
        var (events, warnings, lost) = (A.Events.Messages.Count, A.Warnings.Count, _sent - _arrived.Count);
        Stream(2);
        Apply(fault, isOn: true);
        Stream(15);
        Apply(fault, isOn: false);
        var endedAt = Network.Now;
        Drain();
        var recovery = Network.Now - endedAt;
        Pass(200);
        return (
            [
                .. A.Events.Messages.Skip(events).OfType<IEvent>().Select(e => e.GetType().Name),
                .. A.Warnings.Skip(warnings).Select(line => string.Concat(line.Where(char.IsLetter).Take(24))),
            ],
            _sent - _arrived.Count - lost,
            recovery);
    }

    private void Stream(int seconds)
    {
        for (var step = 0; step < 10 * seconds; step++)
        {
            A.Circuits.Send("b", _sent++);
            Pass(0.1);
        }
    }

    private void Apply(Fault fault, bool isOn)
    {
        Action act = (fault, isOn) switch
        {
            (Fault.Cut or Fault.Overflow or Fault.Detour, _) => () => Cut(isOn),
            (Fault.CutOfAnswers, _) => () => Network.Wire("b", "a").IsCut = isOn,
            (Fault.Hang, _) => () => B.IsPaused = isOn,
            (Fault.OwnHang, _) => () => A.IsPaused = isOn,
            (Fault.Kill, true) => B.Kill,
            (Fault.SilentRestart, true) => B.Dispose,
            (Fault.Kill or Fault.SilentRestart, false) => Restart,
            (Fault.MissingTarget, true) => () => B.System.Stop(_target),
            (Fault.MissingTarget, false) => CreateTarget,
            (Fault.StuckTarget, true) => () => _block = new(),
            (Fault.StuckTarget, false) => () => _block!.SetResult(),
            (_, true) => () => A.Circuits.ForceOpen("b"),
            _ => () => A.Circuits.Reset("b"),
        };
        act();
    }

    private void Restart()
    {
        Network.Start("b").Circuits.AddPeer("a", VirtualNode.AddressOf("a"));
        CreateTarget();
    }

    private void CreateTarget()
    {
        Func<int, Task> handle = number =>
        {
            _arrived.Add(number);
            return _block?.Task ?? Task.CompletedTask;
        };
        _target = B.System.ActorOf(Props.Create(() => new Target(handle)), "target");
        A.Circuits.UpdatePeer("b", "akka.tcp://b@b:1/user/target");
        B.Circuits.AddPeer("b", _target);
    }

    private sealed class Target : ReceiveActor
    {
        public Target(Func<int, Task> handle) => ReceiveAsync(handle);
    }
}
