using Akka.Hosting;
using CretoAkka.Core.Circuits;
using CretoAkka.Hosting;
using CretoAkka.Testing;

namespace CretoAkka.HostingTestKit.Tests;

public sealed class HostedSpec : Akka.Hosting.TestKit.TestKit
{
    protected override void ConfigureAkka(AkkaConfigurationBuilder builder, IServiceProvider provider) => builder
        .AddSetup(new PeerCircuitsSetup { Application = typeof(HostedSpec).Assembly })
        .WithVirtualTime()
        .WithCircuitBreakers(options => options.CircuitBreaker.Timeout = TimeSpan.FromMinutes(1));

    [Fact]
    public void An_open_circuit_is_probed_after_the_timeout_of_the_options()
    {
        var time = VirtualCircuits.Of(Sys);
        time.Bring("node-2", CircuitState.Open);

        time.Pass(TimeSpan.FromSeconds(40));
        time.Transitions.Expect("node-2", CircuitState.Open);
        time.Pass(TimeSpan.FromSeconds(20));
        time.Transitions.Expect("node-2", CircuitState.HalfOpen);
    }
}
