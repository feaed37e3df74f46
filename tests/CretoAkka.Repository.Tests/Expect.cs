namespace CretoAkka.Repository.Tests;

/// <summary>Assertions that print every fault, because a truncated list can hide the offending file.</summary>
internal static class Expect
{
    public static void None(IEnumerable<string> faults)
    {
        var found = string.Join(Environment.NewLine, faults);
        if (found.Length > 0)
            Assert.Fail(found);
    }
}
