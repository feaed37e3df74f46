using Akka.Actor;
using Akka.Event;
using CretoAkka.AkkaInternals;
using CretoAkka.Configuration;
using CretoAkka.Core.Quorums;
using CretoAkka.Transports;

namespace CretoAkka;

/// <summary>Checks at the start that the settings fit the actor system and the setup.</summary>
internal static class StartChecks
{
    /// <summary>Throws if the node must not start.</summary>
    public static void Require(ExtendedActorSystem system, CretoSettings settings, PeerCircuitsSetup setup)
    {
        PrivateMembers.Check();
        TlsCheck.RequireOwnAuthority(system);
        if (setup.Authenticator is not null)
            RemoteProtection.Require(system);
        else if (settings is { Session.Detours: true, Quorum.FaultModel: FaultModel.Byzantine })
            throw new CretoConfigurationException(ConfigurationProblem.OfValue(
                ConfigurationOrigin.Code, "creto.session.detours", "on",
                "off, because without keys a faulty member could forge the messages that it carries. Give the nodes "
                + "keys, or set creto.quorum.fault-model = crash"));
    }

    /// <summary>Returns whether a listed peer is this node. All nodes may share one file that lists them all.</summary>
    public static bool IsSelf(PeerId peer, string? address, PeerId self, Address here, ILoggingAdapter log)
    {
        if (address is null)
            return false;
        if (peer == self)
            log.Debug("The settings list this node, {Peer}, as one of its own peers. It ignores that entry", peer);
        else if (RemoteTransport.Parse(address).Address is { Host: { } host, Port: var port }
            && port == here.Port && string.Equals(host, here.Host, StringComparison.OrdinalIgnoreCase))
            log.Warning(
                "Peer {Peer} has the address of this node, whose name is {Self}: correct creto.node or the address",
                peer, self);
        return peer == self;
    }
}
