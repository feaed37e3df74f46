using System.Collections;
using System.Reflection;
using System.Runtime.CompilerServices;
using Akka.TestKit;

namespace CretoAkka.Testing;

/// <summary>
/// Moves the clock of Akka's <see cref="TestScheduler"/> without <see cref="TestScheduler.Advance"/>, which sorts and
/// allocates in each call. A separate clock would not do, because tests read <see cref="TestScheduler.Now"/>.
/// </summary>
internal sealed class TestSchedulerClock(TestScheduler scheduler)
{
    private const string NowField = "_now";

    // Null if this version of Akka has other private fields. The time then moves by Advance alone.
    private readonly ICollection? _dueTimes = Field(NowField)?.FieldType == typeof(DateTimeOffset)
        ? Field("_scheduledWork")?.GetValue(scheduler) as ICollection
        : null;

    /// <summary>Moves the clock and fires no timer. Refuses if Akka's queue holds more than one timer.</summary>
    public bool TryMove(TimeSpan step)
    {
        if (_dueTimes is not { Count: <= 1 })
            return false;
        NowOf(scheduler) += step;
        return true;
    }

    private static FieldInfo? Field(string name) =>
        typeof(TestScheduler).GetField(name, BindingFlags.Instance | BindingFlags.NonPublic);

    [UnsafeAccessor(UnsafeAccessorKind.Field, Name = NowField)]
    private static extern ref DateTimeOffset NowOf(TestScheduler scheduler);
}
