using Akka.Actor;
using Akka.Configuration;
using Akka.Dispatch;
using Akka.Dispatch.MessageQueues;
using Akka.Event;

namespace CretoAkka.Diagnostics;

/// <summary>Akka's mailbox for loggers, without the <see cref="RepeatedLines"/> unless the level is DEBUG.</summary>
/// <remarks>A log filter cannot do this job: HOCON cannot set one, and Akka.Hosting's logger ignores it.</remarks>
internal sealed class QuietLoggerMailbox(IMessageQueue inner, ActorSystem system)
    : IMessageQueue, ILoggerMessageQueueSemantics, IUnboundedMessageQueueSemantics
{
    private readonly RepeatedLines _lines = new();

    public bool HasMessages => inner.HasMessages;

    public int Count => inner.Count;

    public void Enqueue(IActorRef receiver, Envelope envelope)
    {
        if (envelope.Message is not LogEvent line || system.EventStream.LogLevel == LogLevel.DebugLevel
            || _lines.ShouldLog(line, system.Scheduler.MonotonicClock))
            inner.Enqueue(receiver, envelope);
    }

    public bool TryDequeue(out Envelope envelope) => inner.TryDequeue(out envelope);

    public void CleanUp(IActorRef owner, IMessageQueue deadletters) => inner.CleanUp(owner, deadletters);

    /// <summary>Creates the mailboxes. Akka finds this class by its name in <c>reference.conf</c>.</summary>
    internal sealed class Factory(Settings settings, Config config)
        : MailboxType(settings, config), IProducesMessageQueue<QuietLoggerMailbox>
    {
        public override IMessageQueue Create(IActorRef owner, ActorSystem system) =>
            new QuietLoggerMailbox(new LoggerMailbox(owner, system), system);
    }
}

/// <summary>
/// Passes each of Akka.Remote's lines about a failed association once a minute. Every ping to a peer that is down
/// causes such lines. Another address or cause makes another line. Thread-safe.
/// </summary>
internal sealed class RepeatedLines
{
    /// <summary>The number of lines that are remembered. Further lines always pass.</summary>
    public const int MaxLines = 4096;

    private static readonly TimeSpan Interval = TimeSpan.FromMinutes(1);

    private static readonly string[] Beginnings =
    [
        "Tried to associate with unreachable remote address [",
        "Association with remote system {0} has failed;",
        "AssociationError [",
        "Removing receive buffers for [",
        "No response from remote for outbound association.",
    ];

    private readonly Lock _lock = new();
    private readonly HashSet<string> _recent = new(StringComparer.Ordinal);
    private readonly Queue<(string Text, TimeSpan LoggedAt)> _byAge = new();

    public bool ShouldLog(LogEvent line, TimeSpan now)
    {
        if (!IsAboutAssociation(line))
            return true;
        var text = $"{line.Message} {line.Cause?.GetBaseException().Message}";
        lock (_lock)
        {
            while (_byAge.TryPeek(out var oldest) && now - oldest.LoggedAt >= Interval)
                _recent.Remove(_byAge.Dequeue().Text);
            if (_recent.Contains(text))
                return false;
            if (_recent.Count < MaxLines && _recent.Add(text))
                _byAge.Enqueue((text, now));
            return true;
        }
    }

    // Reads only the template, because formatting the application's lines is slow and may throw.
    private static bool IsAboutAssociation(LogEvent line)
    {
        var template = (line.Message as LogMessage)?.Format ?? line.Message as string ?? "";
        foreach (var beginning in Beginnings)
        {
            if (template.StartsWith(beginning, StringComparison.Ordinal))
                return true;
        }
        return false;
    }
}
