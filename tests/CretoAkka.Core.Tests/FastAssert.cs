namespace CretoAkka.Core.Tests;

/// <summary>
/// For checks that run millions of times. xunit inspects the types of its arguments at each call, so it is asked only
/// for the message when values differ.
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
