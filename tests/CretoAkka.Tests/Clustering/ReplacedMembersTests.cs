using Akka.Event;

namespace CretoAkka.Tests.Clustering;

/// <summary>A node has a cluster sensor, and may have declared its members too.</summary>
[Trait("Decision", "D13")]
public sealed class ReplacedMembersTests : ClusterTest
{
    [Theory]
    [InlineData("file", true, 1)]
    [InlineData("code", true, 1)]
    [InlineData("file", false, 0)]
    [InlineData("nowhere", true, 0)]
    public async Task The_log_warns_once_if_the_sensor_replaces_declared_members(string place, bool declares, int count)
    {
        var members = place == "file" ? "creto.quorum.members { a = 1, b = 1, c = 1, d = 1 }" : "";
        var a = Node("a", declares, more: $"akka.loglevel = WARNING\n{members}");
        var warnings = new RecordingRef(a);
        a.EventStream.Subscribe(warnings, typeof(Warning));
        if (place == "code")
            PeerCircuits.Get(a).SetMembership(7, ["a", "b", "c", "d"]);

        await ReportUpAsync(a, to: a);
        await ReportUpAsync(Node("b"), to: a);

        Assert.Equal(declares ? 2 : 4, MembersOf(a).Count());
        Assert.Equal(count, warnings.Messages.Count(
            warning => $"{warning}".Contains("DeclaresMembers", StringComparison.Ordinal)));
    }
}
