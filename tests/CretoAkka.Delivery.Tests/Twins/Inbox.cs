using Akka.Actor;
using CretoAkka.Delivery.Tests.RandomFaults;

namespace CretoAkka.Delivery.Tests.Twins;

/// <summary>Logs what one actor receives, and checks the order. Used by that actor only.</summary>
/// <remarks>
/// Flows interleave differently in each run. So the order of arrival is compared with the order of sending in the same
/// run, and an order fault is logged only when a message overtakes another.
/// </remarks>
internal sealed class Inbox(World world, ActorName owner)
{
    private readonly Dictionary<string, (long Number, Letter Letter)> _latestOfLane = [];
    private readonly HashSet<string> _received = [];

    /// <summary>
    /// Checks causal order: when a reply arrives, whatever its author told the local target before it is already in the
    /// target's mailbox. Akka.Remote keeps this order because both use one connection.
    /// </summary>
    public static void CheckCausalOrder(World world, Letter reply)
    {
        if (reply.Follows is not { } earlier)
            return;
        var target = reply.ReturnAddress!.Requester.Target;
        world.Execute(target, $"checks {reply.Id}", actor => actor.Inbox.CheckBefore(earlier, reply));
    }

    public void Add(Note note, Letter letter, IActorRef sender)
    {
        if (letter.IsOptional)
            return;
        var from = letter.IsDetour ? "a forwarder" : $"node {world.Network.NodeOf(sender, owner.Node)}";
        world.Log.Observe($"{RunLog.Delivery(owner, letter.Id)} from {from}, {world.Describe(note)}");
        _received.Add(letter.Id);
        CheckOrder(note.Number, letter);
        if (letter.IsReply)
            CheckCausalOrder(world, letter);
    }

    public void CheckProgress(string heartbeat, ActorName server, int passedBy)
    {
        if (!_received.Contains(heartbeat))
        {
            var text = $"{owner} still lacks {heartbeat} after {passedBy} later replies of {server}";
            world.Log.AddFault(new("Progress", text, IfBlocked(server)));
        }
    }

    private void CheckBefore(string earlier, Letter reply)
    {
        if (!_received.Contains(earlier))
        {
            var allowed = reply.IsDetour ? Difference.ForwardedReply
                : world.Network is CircuitNetwork { Layout: Layout.AsPeers } ? Difference.SeveralPeers
                : IfBlocked(reply.Author);
            var text = $"{reply.Id} passed {earlier}, which {reply.Author} had told {owner} before";
            world.Log.AddFault(new("Causal order", text, allowed));
        }
    }

    private void CheckOrder(long number, Letter letter)
    {
        if (letter.Lane is not { } lane)
            return;
        var isDetour = letter is { IsReply: true, IsDetour: true };
        if (_latestOfLane.TryGetValue(lane, out var latest) && latest.Number > number)
        {
            var allowed = isDetour ? Difference.ForwardedReply
                : latest.Letter.IsReply ? IfBlocked(letter.Author)
                : null;
            var text = $"{latest.Letter.Id} passed {letter.Id} on the way from {letter.Author} to {owner}";
            world.Log.AddFault(new("Order", text, allowed));
        }
        else if (!isDetour)
        {
            _latestOfLane[lane] = (number, letter);
        }
    }

    private string? IfBlocked(ActorName author) =>
        world.Network.WasBlocked(author.Node, owner.Node) ? Difference.BlockedReply : null;
}
