using Akka.Actor;
using CretoAkka.Core.Circuits;
using CretoAkka.Core.Quorums;
using CretoAkka.Gates;
using CretoAkka.Metrics;
using CretoAkka.Peers;

namespace CretoAkka.Quorums;

/// <summary>
/// The replies to one call of <see cref="PeerCircuits.AskQuorum"/>, and the result that they make. Only
/// <see cref="Judge"/> is thread-safe.
/// </summary>
internal sealed class QuorumReplies<T>
{
    private readonly Electorate _electorate;
    private readonly AskedMember[] _members;
    private readonly AskQuorumOptions<T> _options;
    private readonly JudgedReply[] _verdicts;
    private readonly Responder[] _counted;
    private readonly ContentKeys? _keys;
    private readonly CallerErrors _errors;

    public QuorumReplies(Electorate electorate, AskedMember[] members, AskQuorumOptions<T> options, CallerErrors errors)
    {
        (_electorate, _members, _options, _errors) = (electorate, members, options, errors);
        _keys = options.AgreeOn is null ? null : new();
        (_verdicts, _counted) = (new JudgedReply[members.Length], new Responder[members.Length]);
        Tally = electorate.CreateTally(options);
        for (var member = 0; member < members.Length; member++)
        {
            if (members[member].WhyNotAsked is { } reason)
                Exclude(member, reason);
        }
    }

    public QuorumTally Tally { get; }

    /// <summary>Applies the caller's functions to a reply.</summary>
    public JudgedReply Judge(PeerId member, object reply, bool isProven)
    {
        if (reply is Status.Failure failure)
            return new(null, null, Printable.Line($"it failed: {failure.Cause?.Message}"));
        if (!isProven)
            return new(null, null, "its reply did not come through a session that its key proves");
        if (reply is not T typed)
            return new(null, null, $"it replied with a {reply.GetType().Name}");
        try
        {
            if (_options.Counts?.Invoke(typed) == false || _options.CountsFrom?.Invoke(member, typed) == false)
                return new(reply, null, "its reply does not count");
            var key = _options.AgreeOn?.Invoke(typed);
            return new(reply, _keys?.NumberOf(key is null ? null : Unions.ContentOf(key)), null);
        }
        catch (Exception e) when (e is not OutOfMemoryException) // One member's reply must not end the call.
        {
            const string Functions = "Counts, CountsFrom or AgreeOn";
            _errors.Report(Functions, member, e);
            var objection = $"{Functions} threw a {e.GetType().Name} for its reply: {e.Message}";
            return new(reply, null, Printable.Line(objection));
        }
    }

    /// <summary>Records the verdict on the first reply of a member, and returns whether it counts.</summary>
    public bool Add(int member, JudgedReply verdict, Responder responder)
    {
        if (!Tally.IsOpen(member))
            return false;
        if (verdict.Objection is null && CountedAs(responder) is { } other)
            verdict = new(null, null, $"it has the same address or actor as {other}, and one replica counts only once");
        if (verdict.Objection is null)
        {
            Tally.Count(member, verdict.Key);
            _counted[member] = responder;
        }
        Tally.Exclude(member);
        _verdicts[member] = verdict;
        return verdict.Objection is null;
    }

    /// <summary>Gives up the members that are quarantined now, even if they have replied.</summary>
    public void ExcludeQuarantined()
    {
        for (var member = 0; member < _members.Length; member++)
        {
            if (_members[member].Gate is { Circuit.Mode: CircuitMode.Quarantined })
            {
                Tally.Revoke(member);
                _verdicts[member] = new(null, null, "it is quarantined");
            }
        }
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
/// <param name="Key">The number of the key on which the replies must agree.</param>
/// <param name="Objection">Why the reply does not count. Null if it counts.</param>
internal readonly record struct JudgedReply(object? Reply, int? Key, string? Objection);

/// <summary>One member, as a call finds it at its start.</summary>
internal readonly record struct AskedMember(PeerId Name)
{
    /// <summary>The circuit through which the member is asked.</summary>
    public CircuitGate? Gate { get; init; }

    /// <summary>This node's replica, if the member is this node and is no peer.</summary>
    public IActorRef? Own { get; init; }

    /// <summary>Null if the member cannot be asked.</summary>
    public PeerAnswers? Answers { get; init; }

    public string? WhyNotAsked { get; init; }

    /// <summary>Whether the member has neither a circuit nor an actor, so that only the call can report it.</summary>
    public bool IsAbsent { get; init; }
}
