using CretoAkka.Core.Circuits;
using CretoAkka.Gates.CallRules;

namespace CretoAkka.Calls;

/// <summary>The slot of a permit that the application completes itself.</summary>
internal sealed class ManualSlot : PermitSlot
{
    [ThreadStatic]
    private static ManualSlot? _cached;

    private ManualSlot(SlotTable table)
        : base(table) => table.Add(this);

    /// <summary>The limit in which the permit holds a place, if any. Set before the permit starts.</summary>
    public CallLimit? Limit { get; set; }

    /// <summary>Returns a slot that is not in use.</summary>
    public static ManualSlot Rent(SlotTable table)
    {
        if (_cached is { } cached && cached.Table == table)
        {
            _cached = null;
            return cached;
        }
        return table.TryRent<ManualSlot>(out var pooled) ? pooled : new ManualSlot(table);
    }

    /// <summary>
    /// Reports the outcome and releases the slot. Call this only after <see cref="PermitSlot.TryEnd"/> has returned
    /// true.
    /// </summary>
    public CompletionReply Finish(Outcome outcome)
    {
        var reply = Report(outcome, FailureCause.Reported, Now);
        Limit?.Release();
        var displaced = _cached;
        _cached = this;
        displaced?.Table.Release(displaced);
        return reply;
    }

    /// <inheritdoc/>
    protected override void Expire()
    {
        base.Expire();
        Limit?.Release();
        Table.Release(this);
    }
}
