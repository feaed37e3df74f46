using CretoAkka.Delivery.Tests.RandomFaults;

namespace CretoAkka.Delivery.Tests.Twins;

/// <summary>A program for three nodes. Each round starts when all messages of the previous round are handled.</summary>
internal sealed record ActorProgram(IReadOnlyList<Round> Rounds)
{
    /// <summary>Lists the steps as a tree. The numbers on the path to a step form the ID of its messages.</summary>
    public override string ToString() => string.Join('\n', Rounds.SelectMany((round, i) => round.Describe(i + 1)));
}

/// <summary>Flows that run at the same time.</summary>
/// <param name="Death">The node that stops before this round, if any.</param>
internal sealed record Round(Death? Death, IReadOnlyList<Flow> Flows)
{
    public IEnumerable<string> Describe(int number) => Flows
        .SelectMany((flow, i) => Step.Describe(flow.Steps, "    ").Prepend($"  {number}.{i + 1}: {flow.Actor}"))
        .Prepend($"Round {number}{Death}");
}

/// <summary>The shutdown of a node.</summary>
/// <param name="IsNoticed">Whether the next round waits until the circuits to the node are open.</param>
internal sealed record Death(char Node, bool IsNoticed)
{
    public override string ToString() => $", after {Node} has stopped{(IsNoticed ? " and is cut off" : "")}";
}

/// <summary>The steps that one actor runs at the start of a round.</summary>
internal sealed record Flow(ActorName Actor, IReadOnlyList<Step> Steps);

/// <summary>An actor of a program. The <see cref="Layout"/> says whether other nodes know the helpers too.</summary>
/// <param name="Number">0 for the target, and from 1 for the helpers.</param>
internal readonly record struct ActorName(char Node, int Number)
{
    public const string Nodes = "abc";

    public ActorName Target => TargetOf(Node);

    public string LocalName => Number == 0 ? "target" : $"helper-{Number}";

    public static ActorName TargetOf(char node) => new(node, 0);

    public static IEnumerable<ActorName> AllOf(char node) => [new(node, 0), new(node, 1), new(node, 2)];

    public static IEnumerable<ActorName> KnownOf(char node, Layout layout) =>
        layout == Layout.OneActor ? [TargetOf(node)] : AllOf(node);

    public override string ToString() => $"{Node}/{LocalName}";
}
