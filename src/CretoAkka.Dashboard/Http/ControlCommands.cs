using Akka.Event;
using CretoAkka.Dashboard.Feeds;
using CretoAkka.Dashboard.Json;
using Microsoft.AspNetCore.Http;

namespace CretoAkka.Dashboard.Http;

/// <summary>
/// The result of a command: an HTTP status with a JSON reply, or with an error sentence if the command could not be
/// run.
/// </summary>
internal readonly record struct ActOutcome(int Status, string Sentence, ActReplyJson? Reply = null);

/// <summary>Runs operator commands, logs them and adds them to the timeline.</summary>
/// <param name="source">The circuits.</param>
/// <param name="from">The address of the operator.</param>
/// <param name="deadline">When the operator stops waiting, by this node's clock. A later command is not run.</param>
internal sealed class ControlCommands(CircuitSource source, string from, DateTimeOffset deadline)
{
    private const string Known = "force-open, force-close, reset or release";

    /// <summary>Runs a command on a circuit.</summary>
    public ActOutcome Do(string id, string act, ActBodyJson body)
    {
        if (source.Find() is not { } circuits)
            return new(StatusCodes.Status503ServiceUnavailable, $"{source.Node} is down.");
        if (id.Length is 0 or > PeerId.MaxLength || circuits.FindPeer(id) is not { Peer: var peer })
            return new(StatusCodes.Status404NotFound, $"There is no peer '{id}'.");
        if (source.Timeline.Now > deadline)
            return TooLate(id);
        if (Apply(circuits, peer, act, body) is not { } reply)
            return new(StatusCodes.Status404NotFound, $"There is no command '{act}'; expected {Known}.");
        if (circuits.Instance.Length == 0)
            circuits.ActorSystem.Log.Warning(
                "Circuit {Peer}: an operator sent {Command} over HTTP from {Address}, {Result}",
                peer, act, from, reply);
        else
            circuits.ActorSystem.Log.Warning(
                "Circuit {Peer} of {Instance}: an operator sent {Command} over HTTP from {Address}, {Result}",
                peer, circuits.Instance, act, from, reply);
        source.Timeline.Add(Entries.Act(id, act, reply.ToString(), from) with { Why = Explanations.Of(reply) });
        return new(
            reply == CommandReply.Done ? StatusCodes.Status200OK : StatusCodes.Status409Conflict,
            "",
            new ActReplyJson(id, act, reply.ToString(), MeaningOf(reply, circuits)));
    }

    /// <summary>Runs a command of the application.</summary>
    public async Task<ActOutcome> PressAsync(string target, string name, CancellationToken cancellation)
    {
        var act = source.Panel?.Acts.FirstOrDefault(one => one.Target == target && one.Name == name);
        if (act is null)
            return new(StatusCodes.Status404NotFound, $"There is no command '{name}' for '{target}'.");
        if (source.Timeline.Now > deadline)
            return TooLate(target);
        var (status, sentence) = await RunAsync(act, cancellation);
        source.Find()?.ActorSystem.Log.Warning(
            "{Target}: an operator sent {Command} over HTTP from {Address}, {Result}", target, name, from, sentence);
        source.Timeline.Add(Entries.Act(target, name, sentence, from) with { Kind = EntryKind.Panel });
        var reply = status == StatusCodes.Status200OK ? nameof(CommandReply.Done) : "Refused";
        return new(status, sentence, new ActReplyJson(target, name, reply, sentence));
    }

    private ActOutcome TooLate(string target)
    {
        source.Find()?.ActorSystem.Log.Warning(
            "{Target}: a command from {Address} was not run, because it came after its deadline. Send it again if it "
            + "is still needed",
            target, from);
        return new(StatusCodes.Status410Gone, "The command was not run, because it came too late. Send it again.");
    }

    private static async Task<(int Status, string Sentence)> RunAsync(DashboardAct act, CancellationToken cancellation)
    {
        try
        {
            return (StatusCodes.Status200OK, await act.Run(cancellation));
        }
        catch (InvalidOperationException e)
        {
            return (StatusCodes.Status409Conflict, e.Message);
        }
        catch (Exception e) when (e is not OutOfMemoryException and not OperationCanceledException)
        {
            return (StatusCodes.Status500InternalServerError, $"It failed, and may be partly done: {e.Message}");
        }
    }

    private static CommandReply? Apply(PeerCircuits circuits, PeerId peer, string act, ActBodyJson body)
    {
        TimeSpan? duration = body.Seconds is { } seconds ? TimeSpan.FromSeconds(seconds) : null;
        return act switch
        {
            "force-open" => circuits.ForceOpen(peer, duration, body.OverrideBudget),
            "force-close" => circuits.ForceClose(peer, duration),
            "reset" => circuits.Reset(peer),
            "release" => circuits.ReleaseQuarantine(peer),
            _ => null,
        };
    }

    private static string MeaningOf(CommandReply reply, PeerCircuits circuits) => reply switch
    {
        CommandReply.Done => "Done.",
        CommandReply.Quarantined => "Refused: the peer is quarantined. Release it first.",
        CommandReply.BudgetSpent => $"Refused: too few members would be left for a quorum.{MissingFrom(circuits)}",
        _ => reply.ToString(),
    };

    private static string MissingFrom(PeerCircuits circuits) =>
        circuits.GetQuorum().Missing.Union(circuits.Parts.Groups.Summarize()?.Missing ?? []).ToList() is [_, ..] missing
            ? $" Not reached now: {string.Join(", ", missing)}."
            : "";
}
