using CretoAkka.Core.Circuits;
using CretoAkka.Core.Latency;
using CretoAkka.Core.Sessions;
using CretoAkka.Simulation.Engine;
using CretoAkka.Simulation.Links;
using CretoAkka.Simulation.Networks;

namespace CretoAkka.Simulation.Returns;

/// <summary>
/// Simulates a group in which one member is unreachable long enough for all circuits to it to open, and then recovers.
/// The seed determines the whole run.
/// </summary>
internal sealed class ReturnWorld
{
    private static readonly TimeSpan Beginning = TimeSpan.FromSeconds(20);
    private static readonly TimeSpan ShortestOutage = TimeSpan.FromSeconds(10);
    private static readonly TimeSpan LongestOutage = TimeSpan.FromSeconds(20);
    private static readonly TimeSpan LongestReturn = TimeSpan.FromSeconds(60);
    private static readonly TimeSpan FirstSecond = TimeSpan.FromSeconds(1);
    private static readonly TimeSpan AtOnce = TimeSpan.FromMilliseconds(100);

    private readonly List<TimeSpan> _probes = [];
    private readonly ReturnMember[] _members;

    /// <summary>Creates and starts the members.</summary>
    /// <param name="members">The number of members.</param>
    /// <param name="seed">The random seed.</param>
    /// <param name="areReportsUsed">Whether the members stagger their probes and exchange reports.</param>
    public ReturnWorld(int members, ulong seed, bool areReportsUsed)
    {
        Names = [.. Enumerable.Range(1, members).Select(i => FormattableString.Invariant($"node-{i}"))];
        (Dice, AreReportsUsed) = (new(seed), areReportsUsed);
        Network = new(Agenda, Dice.Fork(), members);
        _members = [.. Enumerable.Range(0, members).Select(i => new ReturnMember(this, i))];
        foreach (var (index, member) in _members.Index())
        {
            Network.Attach(index, member);
            member.Begin(incarnation: 1);
        }
    }

    /// <summary>The names of the members. The outage affects the first member.</summary>
    public string[] Names { get; }

    /// <summary>The virtual clock and event queue.</summary>
    public Agenda Agenda { get; } = new();

    /// <summary>The random source of the run.</summary>
    public Dice Dice { get; }

    public SimulatedNetwork Network { get; }

    /// <summary>Whether the members stagger their probes and exchange reports.</summary>
    public bool AreReportsUsed { get; }

    /// <summary>The settings of all links: the defaults of the library.</summary>
    public LinkSettings Links { get; } = new()
    {
        Circuit = CircuitPolicy.Default,
        Session = SessionPolicy.Default with { FirstMarkers = AdaptiveTimeoutPolicy.Default.MinSamples },
        Timeout = AdaptiveTimeoutPolicy.Default,
    };

    /// <summary>Sends a session message, and records it if it probes the first member.</summary>
    public void Send(IEndpoint sender, int from, int to, LinkMessage message)
    {
        if (to == 0 && message is LinkMessage.Hello or LinkMessage.Frame { Content.Marker: not 0 })
            _probes.Add(Agenda.Now);
        Network.Send(sender, from, to, message);
    }

    /// <summary>Runs until the lost member has recovered and all circuits to it have closed.</summary>
    /// <param name="restarts">Whether the lost member restarts. Otherwise only its network fails.</param>
    public ReturnResult Run(bool restarts)
    {
        Pass(Beginning);
        Cut(true);
        if (restarts)
            _members[0].Stop();
        Pass(Dice.Between(ShortestOutage, LongestOutage));
        var open = _members.Skip(1).Count(m => !m.HasTakenBack);
        ViolationException.Unless(
            open == Names.Length - 1, "advice", $"only {open} circuits were open when {Names[0]} came back");

        Cut(false);
        if (restarts)
            _members[0].Begin(incarnation: 2);
        _probes.Clear();
        var back = Agenda.Now;
        while (!_members.Skip(1).All(m => m.HasTakenBack) && Agenda.Advance(back + LongestReturn))
        {
            // Advance one event at a time, to find the moment at which the last circuit closes.
        }
        var allBack = Agenda.Now - back;
        if (allBack < FirstSecond)
            Pass(FirstSecond - allBack);
        var first = _probes.Where(at => at < back + FirstSecond).ToList();
        return new(first.Count, first.Max(at => first.Count(other => other >= at && other < at + AtOnce)), allBack);
    }

    private void Pass(TimeSpan length)
    {
        var until = Agenda.Now + length;
        while (Agenda.Advance(until))
        {
            // Run all events that are due in this period.
        }
    }

    private void Cut(bool isCut)
    {
        for (var other = 1; other < Names.Length; other++)
        {
            Network.Change(0, other, LinkCondition.Healthy with { IsCut = isCut });
            Network.Change(other, 0, LinkCondition.Healthy with { IsCut = isCut });
        }
    }
}

/// <summary>The probe load on a recovering member, and its recovery time.</summary>
/// <param name="Probes">The pings and markers that the member must answer in its first second back.</param>
/// <param name="Peak">The maximum number of those probes within 100 ms.</param>
/// <param name="AllBack">How long it took until the circuits of all other members were closed.</param>
internal readonly record struct ReturnResult(int Probes, int Peak, TimeSpan AllBack);
