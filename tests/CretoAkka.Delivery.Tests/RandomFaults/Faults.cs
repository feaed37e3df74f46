using CretoAkka.Delivery.Tests.Support;
using CretoAkka.Quorums;

namespace CretoAkka.Delivery.Tests.RandomFaults;

/// <summary>Starts random faults. Each one ends by itself.</summary>
internal sealed class Faults(Group group, Random random, Random timing) : IFaults
{
    public int Count { get; private set; }

    public void Step(int tick)
    {
        // In a gentle run, faults never follow each other so closely that they add up to a long one.
        if (group.Scenario.IsGentle ? tick % 70 == 20 : timing.Next(25) == 0)
            Start();
    }

    private void Start()
    {
        var (from, to) = random.GetItems([.. group.Links], 1)[0];
        var isGentle = group.Scenario.IsGentle;
        var duration = TimeSpan.FromMilliseconds(random.Next(20, isGentle || random.Next(3) > 0 ? 1500 : 9000));
        Count++;
        if (!isGentle && timing.Next(3) == 0)
            FailCalls(from, to, 2 * duration);
        switch (random.Next(isGentle ? 5 : 11))
        {
            case 0: Stall(from, to, duration * (random.Next(2) == 0 ? 1 : 8)); break;
            case 1: group.Cut(from, to, duration); break;
            case 2: ChangeLatency(from, to); break;
            case 3: group.Pause(from, duration); break;
            case 4: ReplaceConnection(from, to, duration); break;
            case 5: Garble(from, to, duration); break;
            case 6: Operate(from, to, duration); break;
            case 7: ChangeSettings(from, to); break;
            case 8: group.RemoveAndAdd(from, to); break;
            case 9: group.Restart(from); break;
            default:
                group.Cut(from, to, duration);
                group.Cut(to, from, duration);
                break;
        }
    }

    // Failed calls open the circuit although the link works, so that the other faults also meet such a circuit.
    private void FailCalls(string from, string to, TimeSpan duration)
    {
        Task Call() =>
            group[from].TryExecuteAsync(to, static _ => ValueTask.FromException<int>(new IOException())).AsTask();
        for (var at = TimeSpan.Zero; at < duration; at += TimeSpan.FromMilliseconds(at.TotalMilliseconds < 5 ? 1 : 200))
            group.After(at, () => _ = Call());
    }

    private void Stall(string from, string to, TimeSpan duration)
    {
        if (group.Scenario.OwnConnections && group.Pipe(from, to) is var pipe)
            group.For(duration, on => pipe.IsStalled = on);
        else
            group.For(duration, on => group.Network.Wire(from, to).IsFrozen = on);
    }

    // Frames that leave after the latency has fallen overtake earlier ones.
    private void ChangeLatency(string from, string to)
    {
        var latency = TimeSpan.FromMilliseconds(random.Next(5, 150));
        if (group.Scenario.OwnConnections)
            group.Pipe(from, to).Latency = latency;
        else
            group.Network.Wire(from, to).Latency = latency;
    }

    private void Garble(string from, string to, TimeSpan duration)
    {
        if (!group.Scenario.OwnConnections)
        {
            for (var at = TimeSpan.Zero; at < duration; at += TimeSpan.FromMilliseconds(random.Next(30, 300)))
                group.After(at, () => group.Cut(from, to, TimeSpan.FromMilliseconds(10)));
            return;
        }
        var (pipe, loss) = (group.Pipe(from, to), random.NextDouble() / 3);
        group.For(duration, on => (pipe.Loss, pipe.Repetition, pipe.Reordering) = on ? (loss, 0.2, 0.2) : (0, 0, 0));
    }

    // Either the connection breaks and loses its frames, or a second one is opened and closed again.
    private void ReplaceConnection(string from, string to, TimeSpan duration)
    {
        if (!group.Scenario.OwnConnections)
            group.Cut(from, to, TimeSpan.FromMilliseconds(20));
        else if (random.Next(3) == 0)
        {
            var second = new Pipe(random);
            group[from].Connect(to, "/user/target", second);
            group[from].Disconnect(to, second);
        }
        else
        {
            group.Pipe(from, to).IsStalled = true;
            group[from].Disconnect(to, group.Pipe(from, to));
            group.After(duration, () => group.Join(from, to));
        }
    }

    private void Operate(string from, string to, TimeSpan duration)
    {
        switch (random.Next(4))
        {
            case 0: group[from].ForceOpen(to, duration); break;
            case 1: group[from].ForceClose(to, duration); break;
            case 2: group[from].Reset(to); break;
            default:
                group[from].ReportEvidence(to, EvidenceKind.Equivocation);
                group.After(duration, () => group[from].ReleaseQuarantine(to));
                break;
        }
    }

    private void ChangeSettings(string from, string to)
    {
        var settings = group[from].GetSettings(to);
        var circuit = settings.Circuit with
        {
            FailureThreshold = random.Next(2, 10),
            OpenTimeout = TimeSpan.FromSeconds(random.Next(5, 31)),
        };
        group[from].UpdateSettings(to, settings with { Circuit = circuit });
    }
}
