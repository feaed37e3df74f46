using System.Diagnostics;
using Akka.Actor;
using CretoAkka.AkkaInternals;
using CretoAkka.Core;
using CretoAkka.Core.Latency;
using CretoAkka.Core.Quorums;
using CretoAkka.Diagnostics;
using CretoAkka.Gates;
using CretoAkka.Metrics;
using static CretoAkka.Circuits.CircuitProtocol;

namespace CretoAkka.Quorums;

/// <summary>
/// Runs one call of <see cref="PeerCircuits.AskQuorum"/>: its requests, its timer and its end. Thread-safe.
/// </summary>
/// <remarks>
/// The round outlives the call until every asked member has replied, because only the late replies tell a slow member
/// from a fast one. It waits for them until the time is up, and at most for <c>request-timeout</c>. Requests
/// leave after its lock is released, because an actor may answer on the thread that tells it.
/// </remarks>
internal sealed class QuorumRound<T>(QuorumAsks node, AskedMember[] members, Type requestType, AnswerNotices? notices)
    : IReplyListener, IMemberLoad
{
    private readonly Lock _lock = new();
    private readonly MemberRequest?[] _waiting = new MemberRequest?[members.Length];
    private readonly TimeSpan _startedAt = node.Now;
    private Call? _call; // Null after the decision, so that the round holds no request or reply.
    private CancellationTokenRegistration _cancellation;
    private CancellationTokenRegistration _stop;
    private ITimer? _timer;
    private TimeSpan _deadline;
    private TimeSpan? _timerAt;

    public Task<IReadOnlyDictionary<PeerId, T>> Start(
        Send request, QuorumReplies<T> replies, bool isHedged, TimeSpan timeout, CancellationToken cancellation)
    {
        var forecasts = isHedged ? [.. members.Select(ForecastOf)] : new AnswerForecast[members.Length];
        var plan = new HedgePlan(replies.Tally, forecasts, this, _startedAt + timeout);
        var call = new Call(request, replies, plan, isHedged, CircuitTelemetry.AskQuorum(requestType));
        (_call, _deadline) = (call, _startedAt + timeout);
        Requests requests;
        lock (_lock)
        {
            _stop = node.Stopped.UnsafeRegister(static round => ((QuorumRound<T>)round!).OnStopped(), this);
            requests = Advance(_startedAt);
            if (_call is not null)
                _cancellation = cancellation.UnsafeRegister((_, token) => Cancel(token), state: null);
        }
        Transmit(requests);
        return call.Result.Task;
    }

    /// <inheritdoc/>
    public void OnReply(MemberRequest request, object reply, IActorRef? sender)
    {
        if (reply is not (T or Status.Failure))
            reply = Unions.Convert(reply, typeof(T)) ?? Unions.ContentOf(reply);
        var member = members[request.Member];
        var isProven = node.IsProven(member, sender);
        var verdict = Volatile.Read(ref _call)?.Replies.Judge(member.Name, reply, isProven);
        Requests requests;
        lock (_lock)
        {
            if (_waiting[request.Member] is null)
                return;
            var now = node.Now;
            End(request, isProven && !IsOwnNotice(reply, sender) ? reply : null, now);
            if (_call is { Replies: var replies })
            {
                var counts = replies.Add(request.Member, verdict!.Value, node.ResponderOf(member, sender));
                member.Answers!.OnJudged(requestType, counts);
            }
            requests = Advance(now);
        }
        Transmit(requests);
    }

    /// <inheritdoc/>
    /// <remarks>A node that has just started has heard from nobody, and must spread its calls all the same.</remarks>
    public bool IsReached(int member) => members[member] is { Answers: not null, Gate: var gate }
        && gate is null or { IsProvenFaulty: false }
            and ({ Reach: PeerReach.Reached } or { Reach: PeerReach.NotHeard, Peer.Liveness.LastAckAt: null });

    /// <inheritdoc/>
    public AnswerLoad LoadOf(int member, TimeSpan now) => members[member].Answers!.Load(requestType, now);

    // This node tells a request that it was refused or given up.
    private static bool IsOwnNotice(object reply, IActorRef? sender) => sender.IsNobody()
        && reply is Status.Failure { Cause: AskTimeoutException or MessageRefusedException or CircuitOpenException };

    private AnswerForecast ForecastOf(AskedMember member, int number) =>
        IsReached(number) ? member.Answers!.Forecast(requestType, _startedAt) : default;

    private Requests Advance(TimeSpan now)
    {
        Requests requests = default;
        if (_call is { } call)
        {
            call.Replies.ExcludeQuarantined();
            if (call.Replies.Tally.IsReached)
                Decide(QuorumOutcome.Reached, now);
            else if (now >= _deadline)
                Decide(QuorumOutcome.Timeout, now);
            else if (call.Replies.Tally.IsImpossible)
                Decide(QuorumOutcome.Impossible, now);
            else
                requests = Prepare(call.Plan.Next(now), call.Request, now);
        }
        var isWaiting = false;
        foreach (var request in _waiting)
        {
            if (request is not null && now >= _deadline)
                End(request, reply: null, now);
            else
                isWaiting |= request is not null;
        }
        if (isWaiting)
            SetTimer(Times.Min(_call?.Plan.DueAt ?? _deadline, _deadline), now);
        else if (_call is null)
        {
            _timer?.Dispose();
            _stop.Unregister();
        }
        return requests;
    }

    private Requests Prepare(IReadOnlyList<int> chosen, Send request, TimeSpan now)
    {
        var senders = chosen.Count == 0 ? null : new MemberRequest[chosen.Count];
        for (var i = 0; i < chosen.Count; i++)
        {
            var member = members[chosen[i]];
            var asked = member.Answers!.OnAsked(requestType, now);
            senders![i] = _waiting[chosen[i]] = node.CreateSender(this, chosen[i], member, asked);
        }
        return new(senders, request, _deadline);
    }

    private void Transmit(in Requests requests)
    {
        foreach (var sender in requests.Senders ?? [])
            node.Send(members[sender.Member], requests.Request, sender, requests.Deadline);
    }

    private void End(MemberRequest request, object? reply, TimeSpan now)
    {
        var member = members[request.Member];
        _waiting[request.Member] = null;
        member.Answers!.OnEnded(requestType, isAnswered: reply is T and not Status.Failure, request.Asked, now);
        request.Close();
        notices?.Send(member.Name, reply);
    }

    private void SetTimer(TimeSpan at, TimeSpan now)
    {
        if (at == _timerAt)
            return;
        _timerAt = at;
        // The system's timers cut off fractions of a millisecond, and would then fire early again and again.
        var delay = TimeSpan.FromMilliseconds(Math.Ceiling((at - now).TotalMilliseconds));
        if (_timer is null)
            _timer = node.CreateTimer(static round => ((QuorumRound<T>)round!).OnTimer(), this, delay);
        else
            _timer.Change(delay, Timeout.InfiniteTimeSpan);
    }

    private void OnTimer()
    {
        Requests requests;
        lock (_lock)
        {
            _timerAt = null;
            requests = Advance(node.Now);
        }
        Transmit(requests);
    }

    private void Cancel(CancellationToken token)
    {
        lock (_lock)
        {
            if (_call is not null)
                Decide(QuorumOutcome.Cancelled, node.Now, token);
            Advance(node.Now);
        }
    }

    private void OnStopped()
    {
        lock (_lock)
        {
            _call?.Replies.ExcludeOpen("this node has stopped");
            Advance(node.Now);
            Advance(_deadline = node.Now); // No late reply will come either.
        }
    }

    private void Decide(QuorumOutcome outcome, TimeSpan now, CancellationToken token = default)
    {
        var call = _call!;
        _call = null;
        _cancellation.Unregister();
        _cancellation = default; // It refers to the caller's source.
        foreach (var (number, member) in notices is null ? [] : members.Index())
        {
            if (!call.Plan.WasAsked(number) && (!call.IsHedged || member.WhyNotAsked is not null))
                notices!.Send(member.Name, reply: null);
        }
        _deadline = Times.Min(_deadline, NodeClock.SaturatingAdd(now, node.RequestTimeout));
        // Nothing changes the collected replies from here on.
        node.Schedule(() =>
        {
            node.Report(outcome, now - _startedAt, call.Activity);
            if (outcome == QuorumOutcome.Reached)
                call.Result.SetResult(call.Replies.Quorum());
            else if (outcome == QuorumOutcome.Cancelled)
                call.Result.SetCanceled(token);
            else
                call.Result.SetException(call.Replies.Failure(requestType, outcome, call.Plan));
        });
    }

    private readonly record struct Requests(MemberRequest[]? Senders, Send Request, TimeSpan Deadline);

    private sealed record Call(
        Send Request, QuorumReplies<T> Replies, HedgePlan Plan, bool IsHedged, Activity? Activity)
    {
        public TaskCompletionSource<IReadOnlyDictionary<PeerId, T>> Result { get; } = new();
    }
}

/// <summary>Receives the replies to a round's requests, on any thread.</summary>
internal interface IReplyListener
{
    void OnReply(MemberRequest request, object reply, IActorRef? sender);
}

/// <summary>The sender of the request to one member. No other member learns it, so none can answer instead.</summary>
internal sealed class MemberRequest(ExtendedActorSystem system, string prefix, long number, IReplyListener round)
    : OneReplyRef(system, prefix, number)
{
    private volatile IReplyListener? _round = round;

    /// <summary>The number of the member in its round.</summary>
    public required int Member { get; init; }

    public required Asked Asked { get; init; }

    /// <summary>The name of this node, if its own replica gets the request without a circuit.</summary>
    public required PeerId? OwnName { get; init; }

    /// <summary>Stops listening. A request that still waits in a queue must not keep its round in memory.</summary>
    public void Close()
    {
        _round = null;
        End();
    }

    /// <inheritdoc/>
    protected override void TellInternal(object message, IActorRef sender)
    {
        if (message is not Processed) // This node's own replica confirms its Delivery, which nothing awaits.
            _round?.OnReply(this, message, sender);
    }
}
