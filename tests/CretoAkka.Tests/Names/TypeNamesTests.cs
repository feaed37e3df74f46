namespace CretoAkka.Tests.Names;

/// <summary>The names of types in refusals and in the log.</summary>
public sealed class TypeNamesTests
{
    private const string Here = "CretoAkka.Tests.Names.TypeNamesTests";

    [Theory]
    [InlineData(typeof(int), "int")]
    [InlineData(typeof(Guid?[]), "System.Guid?[]")]
    [InlineData(typeof(byte[][,]), "byte[][,]")]
    [InlineData(typeof(Akka.Actor.Status.Success), "Akka.Actor.Status.Success")]
    [InlineData(
        typeof(Dictionary<string, List<Uri>>),
        "System.Collections.Generic.Dictionary<string, System.Collections.Generic.List<System.Uri>>")]
    [InlineData(typeof(Outer<int>.Plain), Here + ".Outer<int>.Plain")]
    [InlineData(typeof(Outer<int>.Inner<string>), Here + ".Outer<int>.Inner<string>")]
    [InlineData(typeof(Outer<>.Inner<>), Here + ".Outer<TKey>.Inner<TValue>")]
    public void A_type_is_named_in_full_as_in_source_code(Type type, string name) =>
        Assert.Equal(name, TypeNames.Of(type));

    private static class Outer<TKey>
    {
        public sealed class Plain;

        public sealed class Inner<TValue>;
    }
}
