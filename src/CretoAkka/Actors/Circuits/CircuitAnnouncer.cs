using Akka.Actor;
using Akka.Event;
using CretoAkka.Configuration.Keys;
using CretoAkka.Core.Circuits;
using CretoAkka.Diagnostics;
using CretoAkka.Gates;
using CretoAkka.Quorums;
using static CretoAkka.Circuits.CircuitProtocol;

namespace CretoAkka.Circuits;

/// <summary>
/// Logs the notices of one circuit's gate, and publishes them as events. Used only by the circuit's actor.
/// </summary>
internal sealed class CircuitAnnouncer(
    ICircuitView view, CircuitContext shared, Subscriptions subscriptions, ILoggingAdapter log)
{
    private readonly OutageLog _outages = new(view, log);

    /// <summary>Announces a change of state. An exception in a subscriber is logged, and not passed on.</summary>
    /// <param name="t">The transition.</param>
    /// <param name="from">The state that the subscribers were last told about.</param>
    public void Announce(CircuitTransition t, CircuitState from)
    {
        shared.Primary.Tell(new PrimaryWatch.CircuitChanged(t.Peer));
        try
        {
            Publish(t);
            subscriptions.Publish(from, t.To);
        }
        catch (Exception e) when (e is not OutOfMemoryException)
        {
            log.Error(e, "Circuit {Peer} is {To}, but a subscriber could not handle the change", t.Peer, t.To);
        }
    }

    /// <summary>Announces a notice that does not change the state.</summary>
    public void Announce(IGateNotice notice)
    {
        switch (notice)
        {
            case CircuitTransition { Cause: TransitionCause.Evidence } t:
                log.Warning("Circuit {Peer} stays {To} because of {Cause}", t.Peer, t.To, t.Cause);
                break;
            case TripNotTaken t:
                log.Info("Circuit {Peer} would have opened because of {Cause}", t.Peer, t.Cause);
                shared.Node.Publish(new TripObserved(t.Peer, t.Cause, t.Stats));
                break;
            case TripRefused t:
                _outages.OnTripRefused(t);
                shared.Primary.Tell(new PrimaryWatch.CircuitChanged(t.Peer));
                shared.Node.Publish(new IsolationRefused(t.Peer, t.Cause, t.Refusal, t.Stats));
                break;
            case SuspectRecovered:
                _outages.OnSuspectRecovered();
                shared.Node.Publish(new PeerRecovered(notice.Peer));
                break;
            case SettingsApplied s:
                if (!s.IsOneOfMany)
                    log.Warning(
                        "Circuit {Peer}: settings changed: {Changes}",
                        s.Peer, SettingsDifference.Describe(s.Before, s.After));
                shared.Node.Publish(new SettingsChanged(s.Peer, s.Before, s.After));
                break;
        }
    }

    /// <summary>Logs an operator command and its result.</summary>
    public void Announce(ICommand command, CommandReply result) => log.Warning(
        "Circuit {Peer}: an operator sent {Command}, {Result}", command.Peer, command.GetType().Name, result);

    private void Publish(CircuitTransition t)
    {
        _outages.OnTransition(t);
        CircuitTelemetry.Change(t.Peer, t.From, t.To, t.Cause);
        shared.Node.Publish(t.To switch
        {
            CircuitState.Open => new CircuitOpened(t.Peer, t.Cause, t.LastFailure, t.Stats),
            CircuitState.HalfOpen => new CircuitHalfOpened(t.Peer, t.Cause, t.Stats),
            _ => new CircuitClosed(t.Peer, t.Cause, t.Stats),
        });
        if (t.To == CircuitState.Closed && t.Cause != TransitionCause.Evicted)
            shared.Node.Publish(new PeerRecovered(t.Peer));
    }
}
