using CretoAkka.Node.Operators;

namespace CretoAkka.Node.Tests.Operators;

public sealed class NodeReadingTests
{
    [Fact]
    public void Missing_fields_get_defaults_and_unknown_fields_are_ignored()
    {
        var reading = NodeReading.TryParse("""{"node":"a","circuits":[{"peer":"b"}],"newer":[1]}""");

        Assert.Equal(("a", "b", ""), (reading!.Node, reading.Circuits[0].Peer, reading.Circuits[0].State));
    }

    [Theory]
    [InlineData("null")]
    [InlineData("[]")]
    [InlineData("{")]
    [InlineData("""{"node":null}""")]
    [InlineData("""{"circuits":null}""")]
    [InlineData("""{"circuits":[null]}""")]
    [InlineData("""{"circuits":[{"peer":null}]}""")]
    [InlineData("""{"circuits":[{"trips":"many"}]}""")]
    public void An_invalid_response_gives_no_reading(string json) => Assert.Null(NodeReading.TryParse(json));
}
