namespace CretoAkka.Core.Tests;

public sealed class OnceTests
{
    private readonly Once _once = new(maxKeys: 2);

    [Fact]
    public void Each_method_and_each_key_is_first_only_once()
    {
        Assert.Equal([true, false], [_once.IsFirst(), _once.IsFirst()]);
        Assert.Equal([true, false], [Other("a"), Other("a")]);
        Assert.True(_once.IsFirst("a"));
    }

    [Fact]
    public void Keys_beyond_the_limit_silence_no_other_method()
    {
        Assert.Equal([true, true, false], [Other("a"), Other("b"), Other("c")]);
        Assert.True(_once.IsFirst());
    }

    private bool Other(string key) => _once.IsFirst(key);
}
