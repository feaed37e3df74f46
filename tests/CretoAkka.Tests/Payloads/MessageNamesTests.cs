using System.Collections.Immutable;
using CretoAkka.Configuration;
using CretoAkka.Payloads;
using CretoAkka.Tests.Configuration;

namespace CretoAkka.Tests.Payloads;

/// <summary>The initial contents of a node's message table.</summary>
[Trait("Rule", "settings")]
public sealed class MessageNamesTests
{
    [Fact]
    public void The_application_assembly_code_and_settings_define_the_accepted_messages()
    {
        var setup = new PeerCircuitsSetup { Application = typeof(MessageNamesTests).Assembly }
            .RegisterMessage<List<int>>();
        var table = Table(setup, "CretoAkka.Core.Sessions.SessionPolicy");

        Assert.True(table.Contains(typeof(OfTheApplication)));
        Assert.True(table.Contains(typeof(List<int>)));
        Assert.True(table.Contains(typeof(Core.Sessions.SessionPolicy)));
        Assert.False(table.Contains(typeof(Core.Queues.QueuePolicy)));
        Assert.True(Table(setup, "CretoAkka.Core").Contains(typeof(Core.Queues.QueuePolicy)));
        Assert.False(Table(new PeerCircuitsSetup { Application = null }).Contains(typeof(OfTheApplication)));
    }

    [Fact]
    public void The_application_is_the_program_that_was_started() => Assert.Equal(
        System.Reflection.Assembly.GetEntryAssembly(), new PeerCircuitsSetup().Application);

    [Theory]
    [InlineData("Nowhere")]
    [InlineData("CretoAkka.Core.Sessions.Nothing")]
    [InlineData("Nowhere.At.All")]
    public void A_name_that_matches_no_assembly_or_type_stops_the_start(string name) => Assert.StartsWith(
        $"the configuration: creto.session.messages is {name}; expected the name of an assembly of this program,",
        Assert.Throws<CretoConfigurationException>(() => Table(new PeerCircuitsSetup(), name))
            .Problems.Single().Sentence,
        StringComparison.Ordinal);

    [Theory]
    [InlineData("[\"a b\"]")]
    [InlineData("[\"MyApp.Vote, MyApp\"]")]
    [InlineData("[{ a = 1 }]")]
    public void An_invalid_name_is_refused_with_the_settings(string names) => Assert.Contains(
        "expected a list of at most 64 names of assemblies or types, like MyApp.Messages.",
        Texts.Sentence($"creto.session.messages = {names}"), StringComparison.Ordinal);

    private static MessageTable Table(PeerCircuitsSetup setup, params ImmutableArray<string> names) =>
        MessageNames.TableOf(
            setup.Messages, setup.Application, CretoSettings.Reference.Session with { Messages = names });

    private sealed record OfTheApplication(int Value);
}
