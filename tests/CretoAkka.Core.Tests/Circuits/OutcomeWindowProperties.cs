using CretoAkka.Core.Circuits;
using CsCheck;

namespace CretoAkka.Core.Tests.Circuits;

[Trait("Rule", "trips")]
public class OutcomeWindowProperties
{
    private static readonly Gen<FailureRateRule> Rules =
        from rate in Gen.Int[1, 100]
        from minimum in Gen.Int[1, 30]
        from extra in Gen.Int[0, 120]
        from byTime in Gen.Bool
        select new FailureRateRule(rate / 100.0, minimum, minimum + extra, byTime ? TimeSpan.FromSeconds(30) : null);

    // Waits range from zero to longer than the window. Each step records a batch of successes, or one failure if
    // Successes is 0.
    private static readonly Gen<(int WaitMilliseconds, int Successes)[]> Histories = Gen.Select(
        Gen.Frequency((4, Gen.Const(0)), (6, Gen.Int[0, 1_000]), (2, Gen.Int[0, 35_000])),
        Gen.Frequency((5, Gen.Const(0)), (5, Gen.Int[1, 5]), (1, Gen.Int[1, 300]))).Array[1, 100];

    [Fact]
    public void The_window_agrees_with_its_reference_model_for_single_and_batched_successes() =>
        Gen.Select(Rules, Histories).Seeded().Sample((rule, history) =>
        {
            var (window, single) = (new OutcomeWindow(rule), new OutcomeWindow(rule));
            var model = new OutcomeWindowModel(rule);
            var now = TimeSpan.FromHours(1);

            foreach (var (wait, successes) in history)
            {
                now += TimeSpan.FromMilliseconds(wait);
                if (successes == 0)
                {
                    var trips = model.Fail(now);
                    FastAssert.Equal(trips, window.WouldTrip(now));
                    FastAssert.Equal((trips, trips), (window.Fail(now), single.Fail(now)));
                    if (trips)
                        Clear(window, single, model);
                }
                window.Succeed(successes, now);
                for (var i = 0; i < successes; i++)
                {
                    single.Succeed(1, now);
                    model.Succeed(now);
                }
                FastAssert.Equal(model.Counts, (window.Count, window.Failures));
                FastAssert.Equal(model.Counts, (single.Count, single.Failures));
            }
        }, iter: RandomRuns.Of(3_000));

    private static void Clear(OutcomeWindow window, OutcomeWindow single, OutcomeWindowModel model)
    {
        window.Clear();
        single.Clear();
        model.Clear();
    }
}
