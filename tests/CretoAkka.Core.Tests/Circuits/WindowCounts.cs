using CretoAkka.Core.Circuits;

namespace CretoAkka.Core.Tests.Circuits;

/// <summary>The outcomes that a window holds.</summary>
internal static class WindowCounts
{
    extension(OutcomeWindow window)
    {
        public long Count => Of(window).Count;

        public long Failures => Of(window).Failures;
    }

    private static (long Count, long Failures) Of(OutcomeWindow window)
    {
        if (PrivateField.Get<OutcomeBits?>(window, "_byCount") is { } bits)
            return (bits.Count, bits.Failures);
        var slices = PrivateField.Get<OutcomeSlices>(window, "_byTime");
        return (slices.Count, slices.Failures);
    }
}
