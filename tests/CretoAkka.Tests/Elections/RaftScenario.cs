namespace CretoAkka.Tests.Elections;

/// <summary>A group with one or two faults. No step depends on an outcome, so it fits any transport.</summary>
internal sealed record RaftScenario(RaftSetup Setup, RaftFault First, RaftFault? Second)
{
    /// <summary>Consecutive seeds begin with each kind of fault in turn.</summary>
    public static RaftScenario Draw(int seed)
    {
        var random = new Random(seed);
        var kinds = Enum.GetValues<RaftFaultKind>();
        var (writes, bytes, megabits) = OneOf((20, 100, 100), (50, 4000, 5), (50, 20_000, 100));
        var setup = new RaftSetup(seed)
        {
            Size = OneOf(3, 5),
            MaxDelay = Ms(OneOf(1, 20, 70)),
            WritesPerSecond = writes,
            WriteBytes = bytes,
            MegabitsPerSecond = megabits,
        };
        return new(setup, DrawFault(kinds[seed % kinds.Length]), OneOf(null, DrawFault(OneOf(kinds))));

        RaftFault DrawFault(RaftFaultKind kind) => new(kind, random.Next(100, 1000), random.Next(500, 6000));

        T OneOf<T>(params T[] values) => values[random.Next(values.Length)];
    }

    /// <summary>Runs the scenario through its recovery. Each attempt has other election timers.</summary>
    public RaftOutcome Run(RaftKind kind, int attempt)
    {
        using var raft = new VirtualRaft(Setup with { Kind = kind, FixedTimers = (Setup.Seed * 10) + attempt });
        raft.Pass(2000 + (130 * attempt));
        var meter = new RaftMeter(raft);
        First.Inject(raft);
        Second?.Inject(raft);
        raft.Pass(7000);
        Assert.All(raft.Network.Nodes.Values, node => Assert.Empty(node.Errors));
        return meter.Read();
    }

    public override string ToString() =>
        $"seed {Setup.Seed}: {Setup.Size} members, up to {Setup.MaxDelay.Milliseconds} ms, "
        + $"{Setup.WritesPerSecond} x {Setup.WriteBytes} B/s on {Setup.MegabitsPerSecond} Mbit/s, {First}, {Second}";
}

/// <summary>A fault that begins after a delay. Both times are milliseconds.</summary>
internal sealed record RaftFault(RaftFaultKind Kind, int Delay, int Duration)
{
    // The first follower is the victim of the faults that pass, and the last of those that end a process. So a second
    // fault often makes the group depend on the member that has just returned.
    public void Inject(VirtualRaft raft)
    {
        raft.Pass(Delay);
        raft.PassUntil(() => raft.Living.Contains(raft.Leader));
        var (leader, followers, majority) = (raft.Leader, raft.Followers, (raft.Names.Length / 2) + 1);
        var spare = raft.Living.Length - majority;
        switch (Kind)
        {
            case RaftFaultKind.LinkFlaps:
                for (var flap = 0; flap < 4; flap++)
                {
                    raft.Pass(flap == 0 ? 0 : Delay + 500);
                    raft.Stall([leader], [followers[0]], 1200 + (Duration / 6));
                }
                break;
            case RaftFaultKind.LeaderStops when spare > 0:
                raft.Stop(leader);
                break;
            case RaftFaultKind.Burst:
                raft.Burst(Duration / 5);
                break;
            case RaftFaultKind.LeaderIsKilled when spare > 0:
                raft.Kill(leader);
                break;
            case RaftFaultKind.FollowerStops when spare > 0:
                raft.Stop(followers[^1]);
                break;
            case RaftFaultKind.FollowersAreKilled:
                Array.ForEach(followers[^spare..], raft.Kill);
                break;
            case RaftFaultKind.FollowerPauses:
                raft.Pause(followers[0], Duration);
                break;
            case RaftFaultKind.LinkStalls:
                raft.Stall([leader], [followers[0]], Duration);
                break;
            case RaftFaultKind.LeaderReachesMinority:
                raft.Stall([leader], followers[(majority - 2)..], Duration);
                break;
            case RaftFaultKind.NetworkStalls:
                raft.Stall(raft.Names, raft.Names, Duration / 2);
                break;
            default: // Also in place of an end that would leave no majority.
                raft.Pause(leader, Duration);
                break;
        }
    }
}

internal enum RaftFaultKind
{
    LinkFlaps,
    LeaderStops,
    Burst,
    LeaderPauses,
    LeaderIsKilled,
    LeaderReachesMinority,
    FollowerPauses,
    FollowerStops,
    FollowersAreKilled,
    LinkStalls,
    NetworkStalls,
}
