using CretoAkka.Budget;
using CretoAkka.Calls;
using CretoAkka.Configuration;
using CretoAkka.Core.Circuits;
using CretoAkka.Core.Quorums;
using CretoAkka.Gates;
using CretoAkka.Tests.Support;

namespace CretoAkka.Tests.Gates;

/// <summary>Gates of n1, n2 and n3 on a manual clock, and their notices.</summary>
internal sealed class GateWorld
{
    private readonly Dictionary<string, CircuitGate> _gates = [];
    private readonly List<string> _notices = [];

    /// <summary>Makes the gates.</summary>
    /// <param name="settings">The settings of the gates, or null for the usual test settings.</param>
    /// <param name="hasBudget">Whether the gates share a budget that lets this node, n0, cut off one peer.</param>
    /// <param name="sessionRule">The failure-rate rule for session outcomes.</param>
    public GateWorld(PeerSettings? settings = null, bool hasBudget = false, FailureRateRule? sessionRule = null)
    {
        var clock = new NodeClock(Time);
        if (hasBudget)
        {
            Budget = new(
                new IsolationPolicy(null, TestSettings.OpenTimeout), peer => _gates.GetValueOrDefault(peer),
                freed: () => Freed++);
            Budget.Declare(Members);
        }
        foreach (var name in new[] { "n1", "n2", "n3" })
            _gates[name] = new(
                name, settings ?? TestSettings.Peer, clock, (_, notice) => _notices.Add(Text(notice)),
                sessionRule, Budget);
    }

    /// <summary>This node, n0, and the peers.</summary>
    public static Membership Members { get; } =
        new(1, "n0", Enumerable.Range(0, 4).ToDictionary(i => $"n{i}", _ => 1L), FaultModel.Byzantine);

    public ManualTime Time { get; } = new();

    public SharedBudget? Budget { get; }

    /// <summary>How often the budget reported a released slot.</summary>
    public int Freed { get; private set; }

    public CircuitGate this[string name] => _gates[name];

    public IEnumerable<CircuitGate> Gates => _gates.Values;

    /// <summary>The notices since the last call.</summary>
    public string[] Notices()
    {
        string[] notices = [.. _notices];
        _notices.Clear();
        return notices;
    }

    /// <summary>Records failed calls, by default enough to reach the failure threshold.</summary>
    public void Fail(string name, int times = 3, FailureCause cause = FailureCause.Exception)
    {
        for (var i = 0; i < times; i++)
            Call(name, Outcome.Failure, cause);
    }

    /// <summary>Admits a call and completes it. Returns null if the call is refused.</summary>
    public CompletionReply? Call(string name, Outcome outcome, FailureCause cause = default)
    {
        var gate = _gates[name];
        return gate.TryAdmit(gate.Now, TestSettings.RequestTimeout, out var admission)
            ? gate.Complete(admission, outcome, cause, gate.Now + TestSettings.RequestTimeout)
            : null;
    }

    /// <summary>Admits a call, which the test completes itself.</summary>
    public Admission Admit(string name, TimeSpan? timeout = null)
    {
        Assert.True(this[name].TryAdmit(this[name].Now, timeout ?? TestSettings.RequestTimeout, out var admission));
        return admission;
    }

    private static string Text(IGateNotice notice) => notice switch
    {
        CircuitTransition t => $"{t.Peer}: {t.From} to {t.To}, {t.Cause}, {t.LastFailure}",
        TripNotTaken t => $"{t.Peer}: would have opened, {t.Cause}",
        TripRefused t => $"{t.Peer}: may not open, {t.Cause}, {t.Refusal}",
        QuarantineWanted => $"{notice.Peer}: evidence stands",
        SettingsApplied => $"{notice.Peer}: other settings",
        DeadlineMoved => $"{notice.Peer}: deadline",
        TripsForgotten => $"{notice.Peer}: trips forgotten",
        SuspectRecovered => $"{notice.Peer}: recovered",
        SuccessWhileOpen => $"{notice.Peer}: success while open",
        _ => throw new ArgumentOutOfRangeException(nameof(notice)),
    };
}
