using Akka.Actor;
using Akka.Event;
using Akka.Hosting;
using CretoAkka.Testing;

namespace CretoAkka.Hosting.Tests;

[Trait("Rule", "settings")]
public sealed class MisnamedSectionTests
{
    [Theory]
    [InlineData("Creto", "CretoAkka", 1)]
    [InlineData("CretoAkka", "Creto", 1)]
    [InlineData("Creto", "creto", 0)]
    [InlineData("Other", "Creto", 0)]
    public async Task An_empty_section_causes_a_warning_if_the_settings_are_under_a_usual_name(
        string inSettings, string inCode, int warnings)
    {
        RecordingRef log = null!;
        await using var node = await Node.StartAsync(
            (akka, configuration) => akka
                .AddHocon("akka { loglevel = WARNING, loggers = [] }", HoconAddMode.Prepend)
                .WithActors((ActorSystem system, IActorRegistry _) =>
                    system.EventStream.Subscribe(log = new(system), typeof(Warning)))
                .WithCircuitBreakers(configuration.GetSection(inCode)),
            new() { [$"{inSettings}:CircuitBreaker:FailureThreshold"] = "3" });

        Assert.Equal(
            warnings,
            log.Messages.Count(
                entry => $"{entry}".Contains($"ignore the section {inSettings}.", StringComparison.Ordinal)));
    }
}
