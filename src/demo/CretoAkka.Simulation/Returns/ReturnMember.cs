using CretoAkka.Core;
using CretoAkka.Core.Circuits;
using CretoAkka.Core.Quorums;
using CretoAkka.Simulation.Engine;
using CretoAkka.Simulation.Links;
using CretoAkka.Simulation.Networks;
using CretoAkka.Simulation.Nodes;

namespace CretoAkka.Simulation.Returns;

/// <summary>
/// A member that runs only the production circuits, sessions and peer reports, without a consensus protocol. The first
/// member has a session with every other member. The others exchange only reports among themselves.
/// </summary>
internal sealed class ReturnMember : Process, IEndpoint, ILinkHost
{
    private static readonly TimeSpan LookInterval = TimeSpan.FromMilliseconds(250);
    private static readonly TimeSpan ReportInterval = TimeSpan.FromSeconds(1);
    private static readonly TimeSpan ReportLifetime = ReportInterval * 3.5;

    private readonly ReturnWorld _world;
    private readonly int _index;
    private readonly Dice _dice;
    private readonly Dictionary<int, Side> _sides = [];
    private readonly Membership _membership;
    private ProcessCircuits? _circuits;
    private PeerReports _reports = PeerReports.None;
    private bool _isFailing;
    private TimeSpan _nextLook;
    private TimeSpan _nextReport;
    private TimeSpan _reportsUntil;

    /// <summary>Creates a member that does not run yet.</summary>
    public ReturnMember(ReturnWorld world, int index)
        : base(world.Agenda)
    {
        (_world, _index, _dice) = (world, index, world.Dice.Fork());
        _membership = new(
            1, world.Names[index], world.Names.ToDictionary(name => name, _ => 1L), FaultModel.Byzantine);
    }

    /// <summary>Whether the circuit to the first member is closed.</summary>
    public bool HasTakenBack => _sides[0].Link.Gate.Circuit.State == CircuitState.Closed;

    /// <summary>Starts a process.</summary>
    public void Begin(long incarnation)
    {
        Start(incarnation);
        _circuits = new(_world.Links, () => Now, _membership);
        _reports = PeerReports.None.Under(_membership);
        _sides.Clear();
        for (var peer = 0; peer < _world.Names.Length; peer++)
        {
            if (peer == _index || (peer > 0 && _index > 0))
                continue;
            var (name, gate) = (_world.Names[peer], _circuits.Add(_world.Names[peer]));
            _sides[peer] = new(new(this, peer, name, _world.Links, gate), new(this, peer, _world.Links.Session));
        }
        _nextLook = Now + _dice.Between(TimeSpan.Zero, LookInterval);
        _nextReport = Now + _dice.Between(TimeSpan.Zero, ReportInterval);
        Run(static () => { });
    }

    /// <inheritdoc/>
    public ulong NextNonce() => _dice.Next();

    /// <inheritdoc/>
    public TimeSpan TurnAt(int peer) =>
        _world.AreReportsUsed ? _membership.TurnOf(_world.Names[peer]) : TimeSpan.Zero;

    /// <inheritdoc/>
    public void Transmit(int peer, LinkMessage message) => _world.Send(this, _index, peer, message);

    /// <inheritdoc/>
    public void Deliver(int peer, Parcel parcel)
    {
    }

    /// <inheritdoc/>
    public void Receive(int from, object message) => Run(() => Take(from, message));

    private void Take(int from, object message)
    {
        if (message is Report report)
        {
            Take(from, report);
            return;
        }
        var side = _sides[from];
        if (message is LinkMessage.Hello or LinkMessage.Frame)
        {
            var hasNewData = side.Inbound.Handle((LinkMessage)message, Now);
            side.Link.OnPeerActivity(hasNewData, Now);
        }
        else
            side.Link.Take((LinkMessage)message, Now);
        side.Due = Now;
    }

    private void Take(int from, Report report)
    {
        var step = _reports.Take(_world.Names[from], report.Failing, Now + ReportLifetime, Now);
        _reports = step.Next;
        if (step.Failing.Count + step.Back.Count == 0)
            return;
        _sides[0].Link.HearOthers(isBack: step.Back.Count > 0, Now);
        _sides[0].Due = Now;
    }

    /// <inheritdoc/>
    protected override void Settle()
    {
        do
        {
            foreach (var side in _sides.Values)
                side.Advance(Now);
        }
        while (_circuits!.HandleNotices());
        if (_index > 0 && _isFailing == HasTakenBack)
            Tell();
        var due = _nextLook < _nextReport ? _nextLook : _nextReport;
        foreach (var side in _sides.Values)
            due = side.Due < due ? side.Due.Value : due;
        Arm(due);
    }

    /// <inheritdoc/>
    protected override void Wake()
    {
        if (_nextLook <= Now)
        {
            _nextLook = Now + LookInterval;
            _circuits!.Tick();
        }
        if (_nextReport > Now)
            return;
        _nextReport = Now + ReportInterval;
        if (_isFailing || Now < _reportsUntil)
            Tell();
    }

    private void Tell()
    {
        _isFailing = !HasTakenBack;
        if (_isFailing)
            _reportsUntil = Now + ReportLifetime;
        if (!_world.AreReportsUsed)
            return;
        var report = new Report(_isFailing ? [_world.Names[0]] : []);
        for (var other = 1; other < _world.Names.Length; other++)
        {
            if (other != _index)
                _world.Network.Send(this, _index, other, report);
        }
    }

    /// <inheritdoc/>
    protected override void Stopped()
    {
    }

    private sealed record Report(string[] Failing);

    /// <summary>Both sides of the session with one peer.</summary>
    private sealed class Side(Link link, Inbound inbound)
    {
        public Link Link => link;

        public Inbound Inbound => inbound;

        public TimeSpan? Due { get; set; } = TimeSpan.Zero;

        public void Advance(TimeSpan now)
        {
            if (!Times.IsDue(Due, now) && link.Gate.Transitions.Count == 0)
                return;
            inbound.Advance(now);
            link.Advance(now);
            var (next, ack) = (link.NextDue(now), inbound.NextDue);
            Due = ack < next || next is null ? ack : next;
        }
    }
}
