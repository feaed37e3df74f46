using System.Reflection;
using CretoAkka.Circuits;
using CretoAkka.Core.Circuits;
using CretoAkka.Peers;
using CretoAkka.Quorums;

namespace CretoAkka.Repository.Tests.Documents;

public sealed class ApiPageTests
{
    private static readonly string Page = WorkingCopy.Read("docs/api.md");
    private static readonly Type[] Protocols = [typeof(CircuitProtocol), typeof(PeerProtocol), typeof(QuorumProtocol)];

    private static readonly Type[] Types =
        [.. typeof(PeerCircuits).Assembly.ExportedTypes, .. typeof(CircuitState).Assembly.ExportedTypes];

    [Fact]
    public void The_page_names_every_method_command_event_and_exception()
    {
        var names = typeof(PeerCircuits).GetMembers()
            .Where(member => member.DeclaringType != typeof(object) && member is not MethodBase { IsSpecialName: true })
            .Concat(Protocols.SelectMany(protocol => protocol.GetNestedTypes()).Where(type => type.IsClass))
            .Concat(Types.Where(type => type.IsAssignableTo(typeof(Exception))))
            .Select(member => member.Name);

        Assert.Empty(names.Except(Page.Split('`'), StringComparer.Ordinal));
    }

    [Fact]
    public void The_page_lists_the_members_of_a_peers_handle()
    {
        var row = Page.Split('\n').Single(line => line.StartsWith("| `For` |", StringComparison.Ordinal));
        var names = typeof(PeerCircuit).GetMembers()
            .Where(member => member is not MethodBase { IsSpecialName: true })
            .Select(member => member.Name)
            .Except(typeof(object).GetMembers().Select(member => member.Name), StringComparer.Ordinal);

        Assert.Empty(names.Except(row.Split('`'), StringComparer.Ordinal));
    }

    [Fact]
    public void Each_type_is_in_the_namespace_that_the_page_gives()
    {
        var listed = Page.Split('\n').Where(line => line.StartsWith("| `CretoAkka", StringComparison.Ordinal))
            .Select(line => line.Replace("`", "", StringComparison.Ordinal).Split('|', StringSplitOptions.TrimEntries))
            .SelectMany(cells => cells[2].Split(", ").Select(name => $"{cells[1]}.{name}"))
            .ToList();

        Assert.NotEmpty(listed);
        Assert.Empty(listed.Except(Types.Select(type => type.FullName), StringComparer.Ordinal));
    }
}
