using CretoAkka.Configuration;
using CretoAkka.Core.Sessions;

namespace CretoAkka.Sessions;

/// <summary>Translates the settings of a node and a peer into the policy of their session.</summary>
internal static class SessionPolicies
{
    /// <summary>Returns the policy for the peer's current settings.</summary>
    public static SessionPolicy Of(PeerSettings peer, NodeContext node)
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
            MaxTimeout = peer.AdaptiveTimeout?.MaxTimeout ?? peer.RequestTimeout,
            // Sends enough markers within one timeout for a silent peer to reach the threshold.
            MarkersPerTimeout = peer.Circuit.FailureThreshold,
            FirstMarkers = peer.AdaptiveTimeout?.MinSamples ?? 0,
            KeepAlive = session.KeepAlive,
            FrameBytes = Math.Min(SessionPolicy.Default.FrameBytes, node.Codec.MaxFrameBytes),
            DeliveryTimeout = session.DeliveryTimeoutFor(peer),
            MaxWaitBehindData = peer.RequestTimeout,
            TimerLateness = node.TimerLateness,
        };
    }
}
