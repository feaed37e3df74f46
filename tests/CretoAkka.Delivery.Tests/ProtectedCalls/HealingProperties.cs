using CretoAkka.Calls;
using CretoAkka.Core.Circuits;

namespace CretoAkka.Delivery.Tests.ProtectedCalls;

/// <summary>Callers with random habits meet a random fault. The peer then answers as fast as before.</summary>
[Trait("Rule", "outcomes")]
[Trait("Category", "CpuBound")]
public sealed class HealingProperties
{
    // The bound: a call's timeout, two open periods, and the time for two more jobs.
    private static readonly TimeSpan Bound = Seconds(10 + (2 * 30) + (2 * MaxGap));

    private const double MaxGap = 2;
    private const double Step = 0.02;

    [Fact]
    public void After_any_fault_the_circuit_closes_within_the_bound_and_stays_closed()
    {
        var trips = 0L;
        for (var seed = 0; seed < RandomRuns.Of(60); seed++)
        {
            using var world = new World(new(seed));
            world.Run(Seconds(5));
            world.RunFault();
            world.Run(Bound);
            var healed = world.Stats;
            world.Run(Seconds(10));

            Assert.True(
                (healed.State, healed.Trips) == (CircuitState.Closed, world.Stats.Trips), $"Seed {seed}: {world}");
            trips += Math.Min(1, healed.Trips);
        }
        Assert.InRange(trips, RandomRuns.Of(60) / 3, long.MaxValue);
    }

    private enum Fault { None, Throws, Hangs, Slow, Flaps }

    private enum Habit
    {
        Waits,
        CancelsBatchAtFirstError,
        CancelsBeforeAnswer,
        HasDeadline,
        Nests,
        TakesPermits,
    }

    private sealed class World : IDisposable
    {
        private readonly Random _random;
        private readonly VirtualNetwork _network;
        private readonly VirtualNode _node;
        private readonly Habit _habit;
        private readonly Fault _planned;
        private readonly int _width;
        private readonly double _gap;
        private Fault _fault;

        public World(Random random)
        {
            _random = random;
            _habit = (Habit)random.Next(Enum.GetValues<Habit>().Length);
            _planned = (Fault)random.Next(1, Enum.GetValues<Fault>().Length);
            (_width, _gap) = (random.GetItems([1, 4, 16], 1)[0], random.GetItems([0.2, MaxGap], 1)[0]);
            _network = new()
            {
                Seed = 1,
                Hocon = $$"""
                    creto.circuit-breaker {
                      max-concurrent-calls = {{random.GetItems(["off", "off", "2", "8"], 1)[0]}}
                      half-open-max-calls = {{random.Next(1, 4)}}
                      adaptive-timeout.shortens-calls = {{(random.Next(4) == 0 ? "on" : "off")}}
                    }
                    """,
            };
            _node = _network.Start("a");
        }

        public CircuitStats Stats => _node.Circuits.GetStats("b");

        public void Run(TimeSpan duration)
        {
            for (var passed = TimeSpan.Zero; passed < duration; passed += Seconds(_gap))
            {
                StartJob();
                _network.Pass(Seconds(_gap));
            }
        }

        public void RunFault()
        {
            _fault = _planned;
            Run(Seconds(_random.Next(1, 60)));
            _fault = Fault.None;
        }

        public override string ToString() => $"{_width} calls each {_gap} s, {_habit}, {_planned}: {Stats}";

        public void Dispose() => _network.Dispose();

        private void StartJob()
        {
            var job = new CancellationTokenSource();
            if (_habit is Habit.HasDeadline || (_habit is Habit.CancelsBeforeAnswer && _fault == Fault.None))
                After(_habit == Habit.HasDeadline ? 0.5 : Step / 2, job.Cancel);
            for (var i = 0; i < _width; i++)
            {
                if (_habit == Habit.TakesPermits)
                    UsePermit();
                else
                    StartCall(job);
            }
        }

        private void StartCall(CancellationTokenSource job)
        {
            var call = _node.Circuits.TryExecuteAsync(
                "b",
                token => _habit == Habit.Nests ? _node.Circuits.ExecuteAsync("b", _ => Serve(), token) : new(Serve()),
                job.Token);
            if (_habit == Habit.CancelsBatchAtFirstError && call.IsCompleted)
                job.Cancel(); // The call was refused.
        }

        private void UsePermit()
        {
            if (_node.Circuits.TryAcquire("b", out var permit))
                Serve(isGood => _node.Circuits.Complete(permit, isGood ? Outcome.Success : Outcome.Failure));
        }

        private Task<int> Serve()
        {
            var answer = new TaskCompletionSource<int>();
            Serve(isGood => _ = isGood ? answer.TrySetResult(1) : answer.TrySetException(new IOException()));
            return answer.Task;
        }

        private void Serve(Action<bool> answer)
        {
            var fault = _fault == Fault.Flaps ? (Fault)_random.Next(4) : _fault;
            if (fault != Fault.Hangs)
                After(fault == Fault.Slow ? _random.Next(1, 15) : Step, () => answer(fault != Fault.Throws));
        }

        private void After(double seconds, Action action) =>
            _node.Time.CreateTimer(_ => action(), null, Seconds(seconds), Timeout.InfiniteTimeSpan);
    }
}
