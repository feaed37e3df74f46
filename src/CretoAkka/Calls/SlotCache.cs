using System.Runtime.CompilerServices;

namespace CretoAkka.Calls;

/// <summary>Keeps one free call slot for each thread, in front of the pool of the <see cref="SlotTable"/>.</summary>
/// <remarks>
/// A slot that is in use stays in the cache and is only marked as lent. So a call that completes synchronously need not
/// put it back, which saves a thread-local look-up. The mark needs no synchronization: only the calling thread uses it,
/// and that thread clears the mark when the operation returns.
/// </remarks>
internal static class SlotCache<T>
{
    [ThreadStatic]
    private static CallSlot<T>? _cached;

    /// <summary>Returns a slot that is not in use.</summary>
    [MethodImpl(MethodImplOptions.AggressiveInlining)] // Inlining saves about 2 ns of the 100 ns that a call costs.
    public static CallSlot<T> Rent(SlotTable table)
    {
        if (_cached is { IsLent: false } cached && ReferenceEquals(cached.Table, table))
        {
            cached.IsLent = true;
            return cached;
        }
        return FromPool(table);
    }

    /// <summary>Takes a slot out of the cache, because its call goes on after the operation has returned.</summary>
    public static void Leave(CallSlot<T> slot)
    {
        if (slot.IsLent)
            (_cached, slot.IsLent) = (null, false);
    }

    /// <summary>Makes a slot free for the next call.</summary>
    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    public static void Return(CallSlot<T> slot)
    {
        if (slot.IsLent)
            slot.IsLent = false;
        else
            Enter(slot);
    }

    [MethodImpl(MethodImplOptions.NoInlining)] // Keeps the common path short.
    private static CallSlot<T> FromPool(SlotTable table) =>
        table.TryRent<CallSlot<T>>(out var pooled) ? pooled : new CallSlot<T>(table);

    private static void Enter(CallSlot<T> slot)
    {
        var displaced = _cached;
        _cached = slot;
        if (displaced is { IsLent: true })
            displaced.IsLent = false; // An outer call still uses that slot, and returns it later.
        else
            displaced?.Table.Release(displaced); // The displaced slot may belong to another actor system.
    }
}
