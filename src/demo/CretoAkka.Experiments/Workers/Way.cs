using System.Collections.Immutable;
using Akka.Actor;
using CretoAkka.Experiments.Traffic;

namespace CretoAkka.Experiments.Workers;

/// <summary>How a sender's messages go to its peers.</summary>
internal enum Way
{
    /// <summary>Told to remote references, and nothing beside them.</summary>
    Bare = 0,

    /// <summary>Told while a circuit, fed by pings of its own, is closed; refused while it is not.</summary>
    Naive,

    /// <summary>Sent through the library's sessions.</summary>
    Creto,
}

/// <summary>What people call the ways.</summary>
internal static class WayNames
{
    /// <summary>The name of one.</summary>
    public static string Of(Way way) => way switch
    {
        Way.Bare => "Bare Akka.Remote",
        Way.Naive => "Refusing circuit",
        _ => "CretoAkka",
    };
}

/// <summary>One way to send, as the sender's traffic uses it: from one thread.</summary>
internal interface ISendingWay
{
    /// <summary>Sends to one peer; false where the message is refused, and so lost to it.</summary>
    bool TrySend(string peer, Vote vote);

    /// <summary>What the sender knows of the peer, and what it holds for it.</summary>
    PeerView View(string peer);
}

/// <summary>Akka.Remote alone: references that were looked up once, and messages Told to them.</summary>
internal sealed class BareWay : ISendingWay
{
    private static readonly TimeSpan Patience = TimeSpan.FromSeconds(30);

    private readonly ImmutableDictionary<string, IActorRef> _peers;

    private BareWay(ImmutableDictionary<string, IActorRef> peers) => _peers = peers;

    /// <summary>Looks the peers up.</summary>
    public static async Task<BareWay> StartAsync(ActorSystem system, IEnumerable<PeerAddress> peers)
    {
        var found = ImmutableDictionary.CreateBuilder<string, IActorRef>();
        foreach (var peer in peers)
            found[peer.Name] = await system.ActorSelection(peer.Path).ResolveOne(Patience);
        return new BareWay(found.ToImmutable());
    }

    /// <inheritdoc/>
    public bool TrySend(string peer, Vote vote)
    {
        _peers[peer].Tell(vote, ActorRefs.NoSender);
        return true;
    }

    /// <inheritdoc/>
    public PeerView View(string peer) => PeerView.Nothing;
}
