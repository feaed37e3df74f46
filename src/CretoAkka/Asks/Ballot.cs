using Akka.Actor;
using CretoAkka.Core.Quorums;
using CretoAkka.Gates;
using CretoAkka.Metrics;
using CretoAkka.Quorums;

namespace CretoAkka.Asks;

/// <summary>
/// The replies to one call of <see cref="PeerCircuits.AskQuorum"/>, and the result that they make. Only
/// <see cref="Judge"/> is thread-safe.
/// </summary>
internal sealed class Ballot<T>
{
    private readonly Electorate _electorate;
    private readonly Member[] _members;
    private readonly AskQuorumOptions<T> _options;
    private readonly Verdict[] _verdicts;
    private readonly Responder[] _counted;

    public Ballot(Electorate electorate, Member[] members, AskQuorumOptions<T> options)
    {
        (_electorate, _members, _options) = (electorate, members, options);
        (_verdicts, _counted) = (new Verdict[members.Length], new Responder[members.Length]);
        Tally = electorate.CreateTally(options);
        for (var member = 0; member < members.Length; member++)
        {
            if (members[member].WhyNotAsked is { } reason)
                Exclude(member, reason);
        }
    }

    public QuorumTally Tally { get; }

    /// <summary>Applies the caller's functions to a reply.</summary>
    public Verdict Judge(object reply, bool isProven)
    {
        if (reply is Status.Failure failure)
            return new(null, null, Printable.Line($"it failed: {failure.Cause?.Message}"));
        if (!isProven)
            return new(null, null, "its reply did not come through a session that its key proves");
        if (reply is not T typed)
            return new(null, null, $"it replied with a {reply.GetType().Name}");
        try
        {
            return _options.Counts?.Invoke(typed) == false
                ? new(reply, null, "its reply does not count")
                : new(reply, _options.AgreeOn?.Invoke(typed) is { } key ? Unions.ContentOf(key) : null, null);
        }
        catch (Exception e) when (e is not OutOfMemoryException) // One member's reply must not end the call.
        {
            return Thrown(reply, e);
        }
    }

    /// <summary>Records the verdict on the first reply of a member, and returns whether it counts.</summary>
    public bool Add(int member, Verdict verdict, Responder responder)
    {
        if (verdict.Objection is null && CountedAs(responder) is { } other)
            verdict = new(null, null, $"it has the same address or actor as {other}, and one replica counts only once");
        try
        {
            if (verdict.Objection is null)
            {
                Tally.Count(member, verdict.Key);
                _counted[member] = responder;
            }
        }
        catch (Exception e) when (e is not OutOfMemoryException) // The key's Equals is the caller's code too.
        {
            verdict = Thrown(verdict.Reply, e);
        }
        Tally.Exclude(member);
        _verdicts[member] = verdict;
        return verdict.Objection is null;
    }

    /// <summary>Gives up the members that have not replied.</summary>
    public void ExcludeOpen(string reason)
    {
        for (var member = 0; member < _members.Length; member++)
        {
            if (Tally.IsOpen(member))
                Exclude(member, reason);
        }
    }

    /// <summary>Returns the replies that make up the quorum.</summary>
    public IReadOnlyDictionary<PeerId, T> Quorum()
    {
        var replies = new Dictionary<PeerId, T>(_members.Length);
        for (var member = 0; member < _members.Length; member++)
        {
            if (Tally.Agrees(member))
                replies[_members[member].Name] = (T)_verdicts[member].Reply!;
        }
        return replies;
    }

    /// <summary>Explains why there is no quorum.</summary>
    public NoQuorumException Failure(Type request, QuorumOutcome outcome, HedgePlan plan)
    {
        var reasons = _members.Index().ToDictionary(m => m.Item.Name, m => ReasonOf(m.Index, plan));
        var replies = _members.Zip(_verdicts).Where(pair => pair.Second.Reply is not null)
            .ToDictionary(pair => pair.First.Name, pair => pair.Second.Reply!);
        var end = outcome == QuorumOutcome.Timeout ? "the time is up" : "they cannot reach it any more";
        var text = $"The replies to a {TypeNames.Of(request)} have the weight {_electorate.DescribeWeights(Tally)}, "
            + $"and {end}. {_electorate.DescribeQuorums()} "
            + string.Join(' ', reasons.Select(pair => $"{pair.Key}: {pair.Value.TrimEnd('.')}."));
        return new(text, _electorate.Model, reasons, replies);
    }

    private static Verdict Thrown(object? reply, Exception e) =>
        new(reply, null, Printable.Line($"Counts or AgreeOn threw a {e.GetType().Name} for its reply: {e.Message}"));

    private void Exclude(int member, string reason) => Add(member, new(null, null, reason), default);

    private string? CountedAs(in Responder responder)
    {
        for (var member = 0; member < _members.Length; member++)
        {
            if (_counted[member].IsSameAs(responder))
                return _members[member].Name.Value;
        }
        return null;
    }

    private string ReasonOf(int member, HedgePlan plan)
    {
        if (!Tally.IsOpen(member))
        {
            return _verdicts[member].Objection ?? (Tally.Agrees(member)
                ? "its reply counts"
                : $"its reply differs from that of {_members[Tally.Leader!.Value].Name}");
        }
        return !plan.WasAsked(member) ? "it was not asked" : _members[member].Gate?.Reach switch
        {
            PeerReach.CutOff => "it has not answered, and is cut off",
            PeerReach.Suspected => "it has not answered, and is suspected",
            _ => "it has not answered",
        };
    }
}

/// <summary>Whether a member's reply counts, and under which key.</summary>
/// <param name="Reply">The reply. Null if it is a failure, has another type, or is not proven.</param>
/// <param name="Key">The key on which the replies must agree.</param>
/// <param name="Objection">Why the reply does not count. Null if it counts.</param>
internal readonly record struct Verdict(object? Reply, object? Key, string? Objection);

/// <summary>One member, as a call finds it at its start.</summary>
internal readonly record struct Member(PeerId Name)
{
    /// <summary>The circuit through which the member is asked.</summary>
    public CircuitGate? Gate { get; init; }

    /// <summary>This node's replica, if the member is this node and is no peer.</summary>
    public IActorRef? Own { get; init; }

    /// <summary>Null if the member cannot be asked.</summary>
    public PeerAnswers? Answers { get; init; }

    public string? WhyNotAsked { get; init; }
}
