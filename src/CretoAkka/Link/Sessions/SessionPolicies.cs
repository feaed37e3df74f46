using CretoAkka.Configuration;
using CretoAkka.Core.Sessions;
using CretoAkka.Gates;

namespace CretoAkka.Sessions;

/// <summary>Translates the settings of a node and a peer into the policy of their session.</summary>
internal static class SessionPolicies
{
    /// <summary>Returns the policy for the peer's current settings.</summary>
    public static SessionPolicy Of(CircuitGate gate, NodeContext node)
    {
        var session = node.Settings.Session;
        // The default window grows automatically. A window size that the user has set may be meant as an upper limit,
        // so such a window grows only if the user also sets a maximum size.
        var isDefaultWindow = session.WindowMaxBytes == 0 && session.WindowBytes == SessionPolicy.Default.WindowBytes;
        return SessionPolicy.Default with
        {
            WindowMessages = session.WindowMessages,
            WindowMessagesGrow = session.WindowMessages == SessionPolicy.Default.WindowMessages,
            WindowBytes = (int)session.WindowBytes,
            WindowMaxBytes = isDefaultWindow ? SessionSettings.UsualMaxWindow : (int)session.WindowMaxBytes,
            MinTimeout = session.MinTimeout,
            MaxTimeout = gate.Peer.Settings.AdaptiveTimeout?.MaxTimeout ?? gate.Peer.Settings.RequestTimeout,
            // Sends enough markers within one timeout for a silent peer to reach the threshold.
            MarkersPerTimeout = gate.Peer.Settings.Circuit.FailureThreshold,
            FirstMarkers = gate.Peer.Settings.AdaptiveTimeout?.MinSamples ?? 0,
            KeepAlive = session.KeepAlive,
            FrameBytes = Math.Min(SessionPolicy.Default.FrameBytes, node.Codec.MaxFrameBytes),
            DeliveryTimeout = session.DeliveryTimeoutFor(gate.Peer.Settings),
            MaxWaitBehindData = gate.Peer.Settings.RequestTimeout,
            TimerLateness = node.TimerLateness,
        };
    }
}
