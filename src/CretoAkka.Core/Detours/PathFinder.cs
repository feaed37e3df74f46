using CretoAkka.Core.Streams;

namespace CretoAkka.Core.Detours;

/// <summary>
/// Decides on which path the frames for one member travel: on the direct link, or through a carrier. Not thread-safe.
/// </summary>
/// <remarks>
/// When the path in use falls silent, a <see cref="PathSearch"/> looks for another. It does not wait for the circuit,
/// whose timeout may be longer than the protocol's election timeout. During a detour, a
/// <see cref="DirectLinkCheck"/> decides when to return. Call <see cref="Advance"/> after every event, and at
/// <see cref="NextDue"/>.
/// <para>
/// A link that is slower than 1 Mbit/s can be taken for a failed one.
/// </para>
/// </remarks>
/// <param name="paths">The paths to the member.</param>
/// <param name="minTimeout">The shortest silence that begins a search.</param>
internal sealed class PathFinder(IDetourPaths paths, TimeSpan minTimeout)
{
    // How long the path in use gets to show life after another has answered. A member that was only paused answers on
    // all paths at nearly the same time.
    private static readonly TimeSpan MinSilence = TimeSpan.FromMilliseconds(100);

    // A carrier is too slow if a marker or ping waits for this many timeouts, although frames still arrive. All
    // carriers may be that slow, so the limit doubles with each that is replaced.
    private const int MinSlowFactor = 2;
    private const int MaxSlowFactor = 64;

    // A carrier that works may be much farther away than the member. So an answer that misses its search doubles the
    // rounds of a search until the detour ends, and also the silence that begins one. A pause of the member causes such
    // answers too, so a near carrier soon resets the silence.
    private const int MaxDistanceFactor = 8;
    private static readonly TimeSpan DistanceMemory = TimeSpan.FromSeconds(15);

    private readonly FailedCarriers _failed = new();
    private readonly DirectLinkCheck _direct = new();
    private readonly DetourLoad _load = new();
    private PathSearch? _search;
    private TimeSpan? _waitingSince;

    // One of the unanswered markers on a detour, and when it left.
    private (long Number, TimeSpan SentAt)? _timedMarker;
    private TimeSpan? _pingedAt;
    private int _slowFactor = MinSlowFactor;
    private int _roundFactor = 1;
    private int _silenceFactor = 1;
    private TimeSpan _lateAnswerAt;
    private TimeSpan _detourRoundTrip;

    // Until this time, the member's next frame may still be on its way over the direct link.
    private TimeSpan _silentFrom;

    // That of the direct link. With the detour's, a carrier could delay frames more and more to gain time.
    private TimeSpan _roundTrip;
    private TimeSpan _lastSample;

    /// <summary>The carrier in use, or null for the direct link.</summary>
    public string? Carrier { get; private set; }

    /// <summary>Whether a detour is in use, or has just been found.</summary>
    public bool HasDetour => Carrier is not null || _search is { Best.Carrier: not null };

    /// <summary>Whether the direct link is in use, or answers again and only waits for the return.</summary>
    public bool HasDirectLink => Carrier is null || _direct.IsAnswering;

    /// <summary>Whether the path in use has failed, and no other is chosen yet.</summary>
    public bool IsSearching => _search is not null;

    /// <summary>How long an answer may take.</summary>
    public TimeSpan Timeout => Times.Max(minTimeout, 2 * _roundTrip);

    public TimeSpan? NextDue => Times.Earliest(
        _search?.NextDue ?? _waitingSince + PathTimeout, Carrier is null ? null : _direct.NextPing);

    private TimeSpan PathTimeout => _silenceFactor * Timeout;

    // A direct link is good enough if it is about as fast as the detour.
    private TimeSpan DirectTimeout => Times.Max(Timeout, 2 * _detourRoundTrip);

    /// <summary>Records that a marker or a ping has left on the path in use.</summary>
    public void OnAsked(long lastMarker, bool isPing, TimeSpan now)
    {
        _waitingSince ??= now;
        if (Carrier is null)
            return;
        _timedMarker ??= (lastMarker, now);
        if (isPing)
            _pingedAt ??= now;
    }

    /// <summary>Records that the member has answered a ping on the path in use.</summary>
    public void OnLinkPingAnswered() => _pingedAt = null;

    /// <summary>Records that the member has acknowledged something new.</summary>
    /// <param name="marker">The last marker that has arrived.</param>
    /// <param name="isWaiting">Whether a later marker is still unanswered.</param>
    /// <param name="roundTrip">The round-trip time of the path in use, or zero if it is unknown.</param>
    /// <param name="now">The current monotonic time.</param>
    public void OnProgress(long marker, bool isWaiting, TimeSpan roundTrip, TimeSpan now)
    {
        _waitingSince = isWaiting ? now : null;
        RecordRoundTrip(roundTrip);
        if (now - _lateAnswerAt > DistanceMemory && _detourRoundTrip < Timeout)
            _silenceFactor = 1;
        if (_search is { IsForLoss: false })
            _search = null;
        if (marker >= _timedMarker?.Number)
            _timedMarker = null;
        if (Times.Earliest(_timedMarker?.SentAt, _pingedAt) is not { } sentAt || now - sentAt <= _slowFactor * Timeout)
            return;
        (_timedMarker, _pingedAt) = (null, null);
        _slowFactor = Math.Min(2 * _slowFactor, MaxSlowFactor);
        OnLoss(now);
    }

    /// <summary>Records that frames were lost. A carrier that loses frames is replaced although it answers.</summary>
    public void OnLoss(TimeSpan now)
    {
        if (Carrier is not null)
            Search(now).IsForLoss = true;
    }

    /// <summary>Records that the direct connection has ended.</summary>
    public void OnConnectionEnded(TimeSpan now)
    {
        if (Carrier is null)
            Search(now);
        else
            _direct.Interrupt();
    }

    /// <summary>
    /// Records that new messages came over the direct link. The member's answers may wait behind more of them.
    /// </summary>
    public void OnDirectData(int bytes, TimeSpan now)
    {
        if (Carrier is null)
            _silentFrom = now + StreamWindow.TimeOnSlowLink(bytes);
    }

    /// <summary>Records that a message came from the member through a carrier, which may thus lead back too.</summary>
    public void OnHeardThrough(string carrier, TimeSpan now) => _search?.Suggest(carrier, now);

    /// <summary>Handles the member's own answer to a ping of <see cref="IDetourPaths.Ping"/>.</summary>
    public void OnAnswer(in PathPing ping, TimeSpan now)
    {
        // An unreliable link is better than a detour that cannot carry the load.
        if (ping.Carrier is null && Carrier is not null && _direct.OnAnswer(ping.SentAt, DirectTimeout, _load, now))
        {
            _roundTrip = now - ping.SentAt;
            Use(null, now);
        }
        else if (_search is not { } search || ping.SentAt < search.StartedAt)
            OnLateAnswer(ping, now);
        else if (ping.Carrier is null && Carrier is null)
        {
            _search = null;
            _waitingSince = null;
        }
        else
            search.OnAnswer(ping.Carrier, now);
    }

    /// <summary>Sends the pings that are due, and changes the path if the time has come.</summary>
    public void Advance(TimeSpan now)
    {
        if (_waitingSince + PathTimeout <= now || (Carrier is not null && !paths.CanCarry(Carrier)))
            Search(now);
        if (_search?.Advance(_silentFrom, now) is { } found)
        {
            if (found.Carrier == Carrier && _search.IsForLoss)
                _search = null; // There is no better carrier, and the link resends what is lost by itself.
            else
                Use(found.Carrier, now);
        }
        if (Carrier is not null && _direct.TryPing(DirectTimeout, now))
            paths.Ping(null, now);
    }

    /// <inheritdoc cref="DetourLoad.Observe"/>
    public void OnSent(bool hasBacklog, TimeSpan now)
    {
        _load.Observe(hasBacklog, now);
        if (Carrier is not null && _load.IsOverloaded)
            _direct.CancelBackoff(DirectTimeout);
    }

    /// <summary>Ends the search and the detour, because the member may no longer have one.</summary>
    public void Stop(TimeSpan now)
    {
        if (Carrier is not null)
            Use(null, now);
        _search = null;
        _waitingSince = null;
    }

    private void OnLateAnswer(in PathPing ping, TimeSpan now)
    {
        if (Carrier is null || ping.Carrier is null || ping.Carrier == Carrier || now - ping.SentAt <= PathTimeout)
            return;
        _silenceFactor = _roundFactor = Math.Min(2 * _roundFactor, MaxDistanceFactor);
        _lateAnswerAt = now;
    }

    // One sample can at most double the round trip, because it may be the length of a stall. The samples that follow
    // a stall fall, and so do not raise it further.
    private void RecordRoundTrip(TimeSpan sample)
    {
        if (sample == TimeSpan.Zero || sample == _lastSample)
            return;
        var max = sample > _lastSample ? Times.Max(minTimeout / 2, 2 * _roundTrip) : _roundTrip;
        _lastSample = sample;
        if (Carrier is not null)
            _detourRoundTrip = sample;
        else
            _roundTrip = _roundTrip == TimeSpan.Zero ? sample : Times.Min(sample, max);
    }

    private PathSearch Search(TimeSpan now)
    {
        if (_search is null && Carrier is not null)
            _failed.Add(Carrier);
        var silence = Times.Max(MinSilence, 2 * _roundTrip) + (Carrier is null ? _load.WaitAt(now) : TimeSpan.Zero);
        return _search ??= new(paths, _failed, _roundFactor * Timeout, silence, now);
    }

    private void Use(string? carrier, TimeSpan now)
    {
        if (Carrier is null)
        {
            _direct.Begin(now + Timeout, now);
            _load.Begin(now);
            _slowFactor = MinSlowFactor;
            _detourRoundTrip = TimeSpan.Zero;
        }
        else if (carrier is null)
        {
            _direct.End(now);
            _load.End(now);
            _roundFactor = _silenceFactor = 1;
        }
        Carrier = carrier;
        _search = null;
        _waitingSince = null;
        _timedMarker = null;
        _silentFrom = TimeSpan.Zero;
        _pingedAt = null;
        paths.Use(carrier, now);
    }
}
