using Akka.Actor;
using Akka.Event;

namespace CretoAkka.Payloads;

/// <summary>
/// Logs a warning, once for each type, if the application has explicitly registered a type that cannot be sent.
/// Thread-safe.
/// </summary>
internal sealed class RegistrationCheck(PayloadCodec codec, IScheduler scheduler, ILoggingAdapter log)
{
    // The warning lists at most this many types, because an assembly may have hundreds of records that were never meant
    // as messages.
    private const int MaxListed = 20;

    private static readonly TimeSpan Delay = TimeSpan.FromSeconds(1);

    private readonly Lock _lock = new();
    private readonly HashSet<Type> _registered = [];
    private readonly List<Type> _unchecked = [];

    /// <summary>Checks the given types immediately, and warns about those that cannot be sent.</summary>
    public void CheckNow(IEnumerable<Type> types)
    {
        Add(types);
        Check();
    }

    /// <summary>
    /// Checks types after a short delay, because the application may be about to register the types of their members.
    /// </summary>
    public void CheckSoon(IEnumerable<Type> types)
    {
        if (!Add(types))
            return;
        try
        {
            scheduler.Advanced.ScheduleOnce(Delay, Check);
        }
        catch (SchedulerException)
        {
            // The actor system has stopped, and sends no more messages.
        }
    }

    // Adds the types that are new. Returns true if a check must be scheduled: some types are new, and no other types
    // were waiting.
    private bool Add(IEnumerable<Type> types)
    {
        lock (_lock)
        {
            var before = _unchecked.Count;
            _unchecked.AddRange(types.Where(_registered.Add));
            return before == 0 && _unchecked.Count > 0;
        }
    }

    private void Check()
    {
        Type[] types;
        lock (_lock)
        {
            types = [.. _unchecked.OrderBy(MessageTable.NameOf, StringComparer.Ordinal)];
            _unchecked.Clear();
        }
        var flaws = types.Select(codec.FlawOf).OfType<string>().ToList();
        if (flaws.Count > 0)
            log.Warning(
                "{Count} of the registered types cannot be sent. {Reasons} Mark types that stay on this node with "
                + "INoSerializationVerificationNeeded",
                flaws.Count,
                string.Join(' ', flaws.Take(MaxListed)) + (flaws.Count > MaxListed ? " There are more." : ""));
    }
}
