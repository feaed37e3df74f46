using Akka.Actor;
using Akka.Configuration;
using Akka.Event;

namespace CretoAkka.Testing;

/// <summary>The scheduler of a node with a seed. None of its clocks depends on the real time.</summary>
internal sealed class SeededScheduler(Config config, ILoggingAdapter log) : VirtualScheduler(config, log), ITimeProvider
{
    DateTimeOffset ITimeProvider.Now => VirtualTime.Start + Elapsed;

    TimeSpan ITimeProvider.MonotonicClock => Elapsed;

    TimeSpan ITimeProvider.HighResMonotonicClock => Elapsed;
}
