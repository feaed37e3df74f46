using CretoAkka.Core.Quorums;
using CretoAkka.Metrics;
using static System.FormattableString;

namespace CretoAkka.Quorums;

/// <summary>The members that one call asks, and the one or two sets among them that must have a quorum.</summary>
internal sealed class Electorate
{
    private readonly string[] _labels;
    private readonly Membership? _declared;

    private Electorate(string[][] sets, string[] labels, Membership? declared, FaultModel model)
    {
        (Model, _labels, _declared) = (model, labels, declared);
        Names = sets is [var only] ? only : [.. sets[0].Union(sets[1]).Order(StringComparer.Ordinal)];
        Weights = Array.ConvertAll(sets, set => Array.ConvertAll(Names, name =>
            set == Names || Array.BinarySearch(set, name, StringComparer.Ordinal) >= 0
                ? MemberNames.WeightOf(name, declared)
                : 0));
        Rules = Array.ConvertAll(
            Weights, weights => QuorumRule.Of(model, weights.Aggregate(Int128.Zero, (sum, weight) => sum + weight)));
    }

    /// <summary>The members of all sets, in ordinal order.</summary>
    public string[] Names { get; }

    public FaultModel Model { get; }

    /// <summary>The rule of each set.</summary>
    public QuorumRule[] Rules { get; }

    private long[][] Weights { get; }

    /// <summary>Returns the members that the options of a call name, or else the declared members.</summary>
    public static Electorate Of<T>(AskQuorumOptions<T> options, Membership? declared, FaultModel model)
    {
        var (first, label) = options.Among is { } among
            ? (MemberNames.Of(among, nameof(options.Among), nameof(options)), " in Among")
            : (declared?.Names ?? throw new InvalidOperationException(
                "AskQuorum needs the members. Set creto.quorum.members, call SetMembership, or name them in Among."),
                " in the declared members");
        return options.AndAmong is { } second
            ? new(
                [first, MemberNames.Of(second, "Unless it is null, AndAmong", nameof(options))],
                [label, " in AndAmong"], declared, model)
            : new([first], [""], declared, model);
    }

    /// <summary>Returns whether the members and the fault model are still those from which it was made.</summary>
    public bool IsOf(Membership? declared, FaultModel model) => ReferenceEquals(declared, _declared) && model == Model;

    /// <summary>Creates the tally of a call.</summary>
    public QuorumTally CreateTally<T>(AskQuorumOptions<T> options)
    {
        var sets = new VoterSet[Rules.Length];
        foreach (var (set, rule) in Rules.Index())
        {
            var needed = options.Needed?.Invoke(rule) ?? rule.Quorum;
            if (needed < 1 || needed > rule.Total)
                throw new ArgumentException("Needed must be between 1 and the weight of all members.", nameof(options));
            sets[set] = new(Weights[set], needed);
        }
        return new(sets);
    }

    /// <summary>Returns a phrase such as "1 of the needed 2".</summary>
    public string DescribeWeights(QuorumTally tally) =>
        ForEachSet(set => Invariant($"{tally.Agreed(set)} of the needed {tally.Sets[set].Needed}"));

    /// <summary>Returns a sentence such as "With fault-model = crash, the quorum is 2 of 3."</summary>
    public string DescribeQuorums() => $"With fault-model = {MetricWords.Of(Model)}, the quorum is "
        + ForEachSet(set => Invariant($"{Rules[set].Quorum} of {Rules[set].Total}")) + ".";

    private string ForEachSet(Func<int, string> describe) =>
        string.Join(" and ", _labels.Select((label, set) => describe(set) + label));
}
