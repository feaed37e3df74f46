using Akka.Actor;
using CretoAkka.Configuration;

namespace CretoAkka.Hosting.Tests;

/// <summary>This project does not reference CretoAkka.Sockets.</summary>
public sealed class MissingTransportTests
{
    [Fact]
    public void The_profile_sockets_without_its_package_refuses_the_start_and_names_the_package()
    {
        var config = CretoConfiguration.Reference.WithProfile("sockets")
            .WithText("akka { actor.provider = remote, loglevel = OFF, stdout-loglevel = OFF }", "test").ToConfig();

        var failure = Record.Exception(() => ActorSystem.Create("missing", config));

        Assert.Contains(", CretoAkka.Sockets]. Cannot find the type", failure?.Message, StringComparison.Ordinal);
    }
}
