using static CretoAkka.Sessions.SessionProtocol;

namespace CretoAkka.Sessions.Detours;

/// <summary>Limits how many signed messages a carrier may bring in the name of one source. Thread-safe.</summary>
/// <remarks>
/// The source's circuit verifies each signature, which costs far more than the carrier pays to send one. Without a
/// limit, a faulty member could keep that circuit too busy for the source's real messages.
/// </remarks>
internal sealed class SignatureAllowance
{
    // An honest source sends about 25 pings and answers a second at most, with the profile raft.
    private const int PerSecond = 200;

    private static readonly TimeSpan Second = TimeSpan.FromSeconds(1);

    private readonly Dictionary<(PeerId Carrier, string Source), int> _used = [];
    private TimeSpan _secondEnds;

    /// <summary>Counts a message if it is of a signed kind, and returns whether it may be handled.</summary>
    public bool TryUse(PeerId carrier, ISessionMessage message, TimeSpan now)
    {
        if (message is not (Hello or Welcome or UnknownSession))
            return true;
        lock (_used)
        {
            if (now >= _secondEnds)
            {
                _used.Clear();
                _secondEnds = now + Second;
            }
            var key = (carrier, message.From);
            return (_used[key] = _used.GetValueOrDefault(key) + 1) <= PerSecond;
        }
    }
}
