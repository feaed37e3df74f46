using System.Diagnostics.CodeAnalysis;
using CretoAkka.Core.Circuits;
using CretoAkka.Core.Links;
using CretoAkka.Core.Queues;
using CretoAkka.Core.Sessions;

namespace CretoAkka.Core.Tests.Links;

/// <summary>
/// Runs a link against a plain circuit value and records what the link sends. A permit is the circuit's generation.
/// </summary>
public abstract class LinkWorld : ICircuitDoor<long>, IPeerWay<string>
{
    protected const long Process = 5;
    protected static readonly TimeSpan T = TimeSpan.FromSeconds(1);

    private static readonly CircuitPolicy Rules = CircuitPolicy.Default;

    private readonly OutboundQueue<string> _queue = new(OutboundPolicy.Default);
    private readonly DrainPace _pace = new(1000);
    private readonly List<string> _trace = [];
    private string? _lastNote;
    private int _notes;
    private ulong _nonces = 100;
    private TimeSpan _markersEvery;
    private CircuitState _followed = CircuitState.Closed;

    protected LinkWorld(
        int windowMessages = 2048,
        int windowBytes = 128 * 1024,
        TimeSpan? probeInterval = null,
        SessionPolicy? session = null)
    {
        var policy = new LinkPolicy(
            (session ?? SessionPolicy.Default) with
            {
                MinTimeout = T,
                MaxTimeout = T,
                MarkersPerTimeout = Rules.FailureThreshold,
                WindowMessages = windowMessages,
                WindowBytes = windowBytes,
            },
            QueuePolicy.Default,
            ProbeInterval: probeInterval ?? T);
        Link = new(this, this, _queue, _pace, policy);
    }

    public Circuit Circuit { get; private set; } = Circuit.Create(Rules, seed: 1, TimeSpan.Zero);

    TimeSpan ICircuitDoor<long>.Timeout => T;

    TimeSpan ICircuitDoor<long>.OpenTimeout => Rules.OpenTimeout;

    protected OutboundLink<string, long> Link { get; }

    protected TimeSpan Now { get; private set; }

    protected List<(ulong Nonce, long Ping)> Hellos { get; } = [];

    protected List<LinkFrame<string>> Frames { get; } = [];

    protected Dictionary<string, PendingOutcome> Ends { get; } = [];

    protected long Ignored { get; private set; }

    protected List<string> Taken { get; } = [];

    /// <summary>Whether the peer can reassemble a message from parts.</summary>
    protected bool JoinsParts { get; set; }

    /// <summary>Whether there is a connection.</summary>
    public bool IsUp { get; protected set; } = true;

    /// <summary>The stagger delay that this node adds before a ping.</summary>
    protected TimeSpan Turn { get; set; }

    protected IEnumerable<string> Sent => Frames.SelectMany(frame => frame.Messages).Select(message => message.Item);

    protected PendingLedger Ledger => _queue.Ledger;

    protected void Send(string message, int bytes = 10, MessageClass of = MessageClass.Normal) =>
        Send([message], bytes, of);

    /// <summary>Sends a message with a label.</summary>
    protected void Send(string message, int bytes, in MessageLabel label)
    {
        _queue.Enqueue(message, bytes, label, Now);
        Advance();
    }

    /// <summary>Queues several messages and then advances the link once.</summary>
    protected void Send(IEnumerable<string> messages, int bytes = 10, MessageClass of = MessageClass.Normal)
    {
        foreach (var message in messages)
            _queue.Enqueue(message, bytes, new() { Class = of }, Now);
        Advance();
    }

    /// <summary>Advances the time, and wakes the link at each time that it asks for.</summary>
    protected void Pass(TimeSpan length)
    {
        var end = Now + length;
        while (Link.NextDue(Now) is { } due && due <= end)
        {
            Now = due > Now ? due : Now + TimeSpan.FromMilliseconds(1);
            var before = _notes;
            Advance();
            if (_notes == before)
                Note($"woken for nothing");
        }
        Now = end;
    }

    /// <summary>
    /// Returns what the link did since the previous call, one line per action, each with its time in seconds.
    /// Consecutive equal actions give one line.
    /// </summary>
    protected string Trace()
    {
        var trace = string.Join('\n', _trace);
        _trace.Clear();
        _lastNote = null;
        return trace;
    }

    protected void AssertTrace(string expected) => Assert.Equal(expected, Trace());

    /// <summary>Advances the time without any answer until the circuit opens.</summary>
    protected void Trip()
    {
        while (Circuit.State != CircuitState.Open)
            Pass(T / 25);
    }

    /// <summary>Applies an input to the circuit from outside the link, and advances the link.</summary>
    protected CircuitReply Command(in CircuitInput input)
    {
        var reply = Step(input);
        Advance();
        return reply;
    }

    /// <summary>Starts the rate limit that follows a recovery.</summary>
    protected void BeginPace() => _pace.Begin(_queue.Count, Now);

    /// <summary>Advances the time without waking the link.</summary>
    protected void StandStill(TimeSpan length) => Now += length;

    protected void Advance()
    {
        Link.Elapse(Now);
        Follow();
        Link.Advance(Now);
        Follow();
        Link.NextDue(Now);
    }

    protected void Welcome(long process = Process)
    {
        Assert.True(Link.Welcome(Hellos[^1].Ping, process, fits: true, Now));
        Advance();
    }

    protected AckVerdict Acknowledge(long highest, long process = Process, params ReadOnlySpan<NumberRange> missing)
    {
        var marker = Frames.Max(frame => frame.Marker);
        var verdict = Link.Take(new(Link.Nonce, process, marker, highest, [.. missing], []), isProven: false, Now);
        Advance();
        return verdict;
    }

    /// <summary>The highest sequence number that was sent.</summary>
    protected long Highest => Frames.SelectMany(frame => frame.Messages).Select(m => m.Number).DefaultIfEmpty().Max();

    /// <summary>Answers the last ping.</summary>
    protected void Answer()
    {
        Link.Welcome(Hellos[^1].Ping, Process, fits: true, Now);
        Advance();
    }

    /// <summary>Answers all pings and markers until the circuit closes.</summary>
    protected void Recover()
    {
        while (Circuit.State != CircuitState.Closed)
        {
            Answer();
            Pass(T / 5);
            if (Link.IsEstablished && Circuit.State == CircuitState.HalfOpen)
                Acknowledge(Highest);
        }
    }

    bool ICircuitDoor<long>.TryAdmit(TimeSpan now, TimeSpan timeout, [MaybeNullWhen(false)] out long permit)
    {
        var reply = Step(CircuitInput.Admit(timeout));
        if (reply != CircuitReply.Admitted)
            Note($"no permit");
        permit = Circuit.Generation;
        return reply == CircuitReply.Admitted;
    }

    void ICircuitDoor<long>.Succeed(long permit, TimeSpan? latency, TimeSpan now)
    {
        Note($"success{After(latency)}");
        Step(CircuitInput.Succeed(permit, OutcomeSource.Session));
    }

    void ICircuitDoor<long>.Hear(long permit, TimeSpan latency, TimeSpan now)
    {
        Note($"heard{After(latency)}");
        Step(CircuitInput.Ignore(permit));
    }

    void ICircuitDoor<long>.FailByLoss(long permit, TimeSpan? latency, TimeSpan now)
    {
        Note($"loss{After(latency)}");
        Step(CircuitInput.Fail(permit, FailureCause.Loss, OutcomeSource.Session));
    }

    void ICircuitDoor<long>.FailBySilence(long permit, TimeSpan waited, TimeSpan now)
    {
        Note($"silence{After(waited)}");
        Step(CircuitInput.Fail(permit, FailureCause.Unacknowledged, OutcomeSource.Session));
    }

    void ICircuitDoor<long>.Ignore(long permit, TimeSpan now)
    {
        Ignored++;
        Note($"no outcome");
        Step(CircuitInput.Ignore(permit));
    }

    void ICircuitDoor<long>.Late(TimeSpan? latency, TimeSpan now) =>
        Note($"late{After(latency)}");

    void ICircuitDoor<long>.Answer(long generation, TimeSpan now)
    {
        Note($"answer in generation {generation}");
        Step(CircuitInput.Answer(generation));
    }

    void ICircuitDoor<long>.CountBulk(bool arrived, TimeSpan now) => Note($"bulk {(arrived ? "arrived" : "lost")}");

    void ICircuitDoor<long>.MarkersEvery(TimeSpan interval)
    {
        if (interval != _markersEvery)
            Note($"markers every {interval.TotalSeconds:0.###} s");
        _markersEvery = interval;
    }

    void ICircuitDoor<long>.Renew(bool isTrusted, TimeSpan now)
    {
        Note($"another process{(isTrusted ? "" : " again")}");
        if (isTrusted)
            Step(CircuitInput.Renew());
    }

    bool IPeerWay<string>.JoinsParts => JoinsParts;

    TimeSpan IPeerWay<string>.Turn => Turn;

    ulong IPeerWay<string>.NextNonce() => ++_nonces;

    void IPeerWay<string>.SayHello(ulong nonce, long ping, bool resolve)
    {
        Note($"ping {ping} of session {nonce}{(resolve ? ", resolved" : "")}");
        Hellos.Add((nonce, ping));
    }

    void IPeerWay<string>.Tell(LinkFrame<string> frame)
    {
        var messages = string.Join(' ', frame.Messages.Select(message => message.Item));
        Note($"frame [{messages}] from {frame.Lowest}{(frame.Marker > 0 ? $" with marker {frame.Marker}" : "")}");
        Frames.Add(frame);
    }

    void IPeerWay<string>.Left() => Note($"session over");

    void IPeerWay<string>.Taken(Pending<string> message) => Taken.Add(message.Item);

    void IPeerWay<string>.NotTaken(Pending<string> message, bool isUnreadable) =>
        Note($"{message.Item} {(isUnreadable ? "was not readable" : "had no target")}");

    void IPeerWay<string>.Ended(Pending<string> message, PendingOutcome outcome)
    {
        Note($"{message.Item} ended: {outcome}");
        Ends.Add(message.Item, outcome);
    }

    void IPeerWay<string>.Ended(IReadOnlyList<Ended<string>> messages)
    {
        foreach (var (message, outcome) in messages)
        {
            Note($"{message.Item} ended: {outcome}");
            Ends.Add(message.Item, outcome);
        }
    }

    private static string After(TimeSpan? time) =>
        time is { } known ? FormattableString.Invariant($" after {known.TotalSeconds:0.###} s") : "";

    // Consecutive equal lines are recorded once.
    private void Note(FormattableString what)
    {
        var (before, now) = (_lastNote, FormattableString.Invariant(what));
        if (now != before)
            _trace.Add(FormattableString.Invariant($"{Now.TotalSeconds:0.###} {now}"));
        _lastNote = now;
        _notes++;
    }

    /// <summary>Applies an input to the circuit without telling the link.</summary>
    protected CircuitReply Step(in CircuitInput input)
    {
        var step = Circuit.Step(input, Now, Rules);
        Circuit = step.Next;
        return step.Reply;
    }

    private void Follow()
    {
        Circuit = Circuit.Elapse(Now, Rules);
        if (Circuit.State == _followed)
            return;
        Note($"the circuit is {Circuit.State}");
        Link.Entered(_followed = Circuit.State, Now);
    }
}
