namespace CretoAkka.Testing;

/// <summary>The messages that wait for the bandwidth of their wires. Not thread-safe.</summary>
/// <remarks>A wire reserves bandwidth for one message at a time, so wires that share a node take turns.</remarks>
/// <param name="isHeld">Returns whether a message may not move now.</param>
internal sealed class Transmissions(Func<InTransit, bool> isHeld)
{
    private readonly List<Backlog> _backlogs = [];

    /// <summary>When the next message will have passed. Null if none is on its way.</summary>
    public TimeSpan? NextEnd => _backlogs.Count == 0 ? null : _backlogs.Min(backlog => backlog.EndsAt);

    /// <summary>Takes a message, unless nothing limits its wire.</summary>
    /// <param name="message">The message. Its time of arrival is that of a wire without a limit.</param>
    /// <param name="bytes">Its size.</param>
    /// <param name="now">The present time.</param>
    public bool TryAdd(InTransit message, int bytes, TimeSpan now)
    {
        var backlog = _backlogs.Count == 0 ? null : _backlogs.Find(one => one.Wire == message.Wire);
        if (backlog is null && !message.Wire.IsLimited)
            return false;
        if (backlog is null)
            _backlogs.Add(backlog = new(message.Wire));
        backlog.Messages.Enqueue((message, bytes, now));
        Begin(backlog, now);
        return true;
    }

    /// <summary>Moves the messages that have passed to a list, each with its time of arrival.</summary>
    public void Advance(TimeSpan now, List<InTransit> passed)
    {
        while (NextEnd is { } end && end <= now)
        {
            var backlog = _backlogs.Find(one => one.EndsAt == end)!;
            var (message, _, sentAt) = backlog.Messages.Dequeue();
            passed.Add(message with { At = end + (message.At - sentAt) });
            backlog.EndsAt = null;
            if (backlog.Messages.Count == 0)
                _backlogs.Remove(backlog);
            else
                Begin(backlog, end);
        }
        foreach (var released in _backlogs)
            Begin(released, now);
    }

    /// <summary>Loses what still waits to leave or to reach a node.</summary>
    public void Disconnect(string node) => _backlogs.RemoveAll(
        backlog => backlog.Messages.Peek().Message is var first && (first.From == node || first.To == node));

    private void Begin(Backlog backlog, TimeSpan start)
    {
        if (backlog.EndsAt is null && backlog.Messages.Peek() is var (message, bytes, _) && !isHeld(message))
            backlog.EndsAt = backlog.Wire.Bandwidths.Max(bandwidth => bandwidth.Reserve(bytes, start));
    }

    private sealed class Backlog(VirtualWire wire)
    {
        public VirtualWire Wire => wire;

        public Queue<(InTransit Message, int Bytes, TimeSpan SentAt)> Messages { get; } = [];

        /// <summary>When the first message will have passed. Null while it is held.</summary>
        public TimeSpan? EndsAt { get; set; }
    }
}

/// <summary>A message on its way between two nodes.</summary>
internal sealed record InTransit(
    TimeSpan At, long Number, string From, string To, VirtualWire Wire, Func<object> Read, Akka.Actor.IActorRef Sender);
