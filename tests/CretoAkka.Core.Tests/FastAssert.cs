namespace CretoAkka.Core.Tests;

/// <summary>
/// Assertions for checks that run millions of times. xunit inspects the types of its arguments on each call, so these
/// methods call it only when the values differ, to get its failure message.
/// </summary>
internal static class FastAssert
{
    public static void Equal<T>(T expected, T actual)
    {
        if (!EqualityComparer<T>.Default.Equals(expected, actual))
            Assert.Equal(expected, actual);
    }

    public static void Equal<T>(IEnumerable<T> expected, IEnumerable<T> actual)
    {
        T[] left = [.. expected], right = [.. actual];
        if (!left.SequenceEqual(right))
            Assert.Equal(left, right);
    }
}
