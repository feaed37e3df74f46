using CretoAkka.Core.Quorums;

namespace CretoAkka.Quorums;

/// <summary>
/// Too few replies to <see cref="PeerCircuits.AskQuorum"/> count. Members may have handled the request all the same, or
/// may do so later.
/// </summary>
/// <param name="message">The text of the exception.</param>
/// <param name="faultModel">The fault model that set the quorum.</param>
/// <param name="reasons">What became of the request to each member.</param>
/// <param name="replies">The replies so far.</param>
public sealed class NoQuorumException(
    string message,
    FaultModel faultModel,
    IReadOnlyDictionary<PeerId, string> reasons,
    IReadOnlyDictionary<PeerId, object> replies) : Exception(message)
{
    /// <summary>The fault model that set the quorum.</summary>
    public FaultModel FaultModel { get; } = faultModel;

    /// <summary>What became of the request to each member, as a text for people.</summary>
    public IReadOnlyDictionary<PeerId, string> Reasons { get; } = reasons;

    /// <summary>
    /// The replies so far, including those that did not count. For example, a refused vote may name a higher term.
    /// </summary>
    public IReadOnlyDictionary<PeerId, object> Replies { get; } = replies;
}
