using System.ComponentModel;

namespace CretoAkka.Core.Quorums;

/// <summary>
/// Detects that this node itself is isolated: more members are silent at the same time than a working quorum allows.
/// Immutable.
/// </summary>
/// <param name="Since">The time since which this node has suspected itself; null if it does not.</param>
/// <remarks>
/// <para>
/// The suspicion begins when the silent members weigh more than n - Q, so that the rest do not form a quorum. A member
/// counts as silent if it has left requests unanswered for a full window, and if its circuit is closed or opened within
/// the latest window.
/// </para>
/// <para>
/// The suspicion ends when members that weigh Q, including this node, have acknowledged something since it began.
/// </para>
/// </remarks>
[EditorBrowsable(EditorBrowsableState.Never)]
public readonly record struct SelfSuspicion(TimeSpan? Since)
{
    /// <summary>Whether this node suspects that it is isolated.</summary>
    public bool IsSuspected => Since is not null;

    /// <summary>Checks all members again.</summary>
    /// <param name="rule">The rule of the membership.</param>
    /// <param name="ownWeight">The weight of this node.</param>
    /// <param name="others">The other members.</param>
    /// <param name="now">The current monotonic time.</param>
    /// <param name="window">How long a member must be silent to count.</param>
    /// <returns>The same value if nothing changed.</returns>
    public SelfSuspicion Look(
        QuorumRule rule, long ownWeight, IEnumerable<MemberSigns> others, TimeSpan now, TimeSpan window)
    {
        if (Since is { } since)
        {
            var heard = Sum(others, m => m.HeardAt >= since);
            return heard >= rule.Quorum - ownWeight ? default : this;
        }
        var silent = Sum(others, m => IsSilent(m, now, window));
        return silent > rule.Total - rule.Quorum ? new(now) : this;
    }

    private static bool IsSilent(in MemberSigns member, TimeSpan now, TimeSpan window) =>
        member.SilentSince is { } silent
        && now - silent >= window
        && (member.IsClosed || now - member.TrippedAt <= window);

    private static Int128 Sum(IEnumerable<MemberSigns> members, Func<MemberSigns, bool> which) =>
        members.Aggregate(Int128.Zero, (sum, m) => which(m) ? sum + m.Weight : sum);
}

/// <summary>The liveness of one other member as this node sees it, for <see cref="SelfSuspicion.Look"/>.</summary>
/// <param name="Weight">The weight of the member.</param>
/// <param name="IsClosed">Whether its circuit is closed.</param>
/// <param name="TrippedAt">When its circuit last opened by itself; null if it never did.</param>
/// <param name="SilentSince">
/// The time since which it has left requests unanswered; null if it owes no answer, or is never asked.
/// </param>
/// <param name="HeardAt">When it last acknowledged something; null if it never did.</param>
[EditorBrowsable(EditorBrowsableState.Never)]
public readonly record struct MemberSigns(
    long Weight, bool IsClosed, TimeSpan? TrippedAt, TimeSpan? SilentSince, TimeSpan? HeardAt);
