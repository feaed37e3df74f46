using System.Collections.Immutable;
using Akka.Actor;
using CretoAkka.Experiments.Traffic;

namespace CretoAkka.Experiments.Workers;

/// <summary>The sending methods that the experiments compare.</summary>
internal enum Way
{
    /// <summary>Plain Tell to remote actor references.</summary>
    Bare = 0,

    /// <summary>Tell, guarded by a ping-driven circuit that refuses messages unless it is closed.</summary>
    Naive,

    /// <summary>Sent through the library's sessions.</summary>
    Creto,
}

/// <summary>The display names of the sending methods.</summary>
internal static class WayNames
{
    public static string Of(Way way) => way switch
    {
        Way.Bare => "Bare Akka.Remote",
        Way.Naive => "Refusing circuit",
        _ => "CretoAkka",
    };
}

/// <summary>A sending method. The sender's traffic uses it from one thread.</summary>
internal interface ISendingWay
{
    /// <summary>Sends to one peer. Returns false if the message is refused, and therefore lost.</summary>
    bool TrySend(string peer, Vote vote);

    /// <summary>Returns the peer's timeout and its counts of pending messages.</summary>
    PeerView View(string peer);
}

/// <summary>Plain Akka.Remote: resolves each actor reference once, and sends with Tell.</summary>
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
