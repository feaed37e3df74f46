using Akka.Actor;
using Akka.Event;
using Akka.TestKit.TestActors;
using CretoAkka.Tests.Support;

namespace CretoAkka.Tests.Transports;

[Trait("Category", "Long")]
public sealed class DeployedTargetTests : RemoteNetworkTest
{
    [Fact]
    public void A_target_that_is_deployed_to_another_node_is_named_once_in_the_log()
    {
        var (sender, owner, worker) = (Node("sender"), Node("owner", more: "akka.loglevel = WARNING"), Node("worker"));
        owner.System.ActorOf(BlackHoleActor.Props.WithDeploy(new(new RemoteScope(worker.Address))), "target");
        var warnings = new RecordingRef(Sys);
        owner.System.EventStream.Subscribe(warnings, typeof(Warning));
        sender.Circuits.AddPeer("owner", owner.AddressOf("target"));

        for (var i = 0; i < 3; i++)
            sender.Circuits.Send("owner", "lost");
        AwaitCondition(() => Lines().Any(), Await.Limit, PollInterval);

        Assert.Contains("do not reach /user/target", Assert.Single(Lines()), StringComparison.Ordinal);

        IEnumerable<string> Lines() => warnings.Messages.Select(line => $"{line}")
            .Where(line => line.Contains("deployed to another node", StringComparison.Ordinal));
    }
}
