using CretoAkka.Configuration;
using CretoAkka.Core;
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
        var maxWait = TimeSpan.FromDays(1); // In code, the timeouts of calls may be infinite.
        return SessionPolicy.Default with
        {
            WindowMessages = session.WindowMessages,
            WindowMessagesGrow = session.WindowMessages == SessionPolicy.Default.WindowMessages,
            WindowBytes = (int)session.WindowBytes,
            WindowMaxBytes = isDefaultWindow ? SessionSettings.UsualMaxWindow : (int)session.WindowMaxBytes,
            MinTimeout = session.MinTimeout,
            MaxTimeout = Times.Min(peer.AdaptiveTimeout?.MaxTimeout ?? peer.RequestTimeout, maxWait),
            // Sends enough markers within one timeout for a silent peer to reach the threshold.
            MarkersPerTimeout = peer.Circuit.FailureThreshold,
            FirstMarkers = peer.AdaptiveTimeout?.MinSamples ?? 0,
            KeepAlive = session.KeepAlive,
            FrameBytes = Math.Min(SessionPolicy.Default.FrameBytes, node.Codec.MaxFrameBytes),
            DeliveryTimeout = session.DeliveryTimeoutFor(peer),
            MaxWaitBehindData = Times.Min(peer.RequestTimeout, maxWait),
            TimerLateness = node.TimerLateness,
        };
    }
}
