using CretoAkka.Calls;

namespace CretoAkka.Delivery.Tests.RandomFaults;

/// <summary>
/// Three client nodes that call the members: directly, with permits, and with the manual's failover loop.
/// </summary>
internal sealed class CallingClients(Group group)
{
    private readonly PeerCircuits _direct = Start(group, "direct");
    private readonly PeerCircuits _permits = Start(group, "permits");
    private readonly PeerCircuits _loop = Start(group, "loop");

    /// <summary>When the last of the hung requests times out.</summary>
    public TimeSpan LastDeadline { get; private set; }

    /// <summary>Makes each client's requests, and returns the failed ones.</summary>
    public List<string> Request()
    {
        List<string> failed =
        [
            .. group.Names.Where(name => !Call(_direct, name)).Select(name => $"a call to {name}"),
            .. group.Names.Where(name => !UsePermit(name)).Select(name => $"a permit for {name}"),
        ];
        // With only two candidates, both are often down at once.
        if (!_loop.SelectAlternatives(failed: "a", ["b", "c"]).Any(peer => Call(_loop, peer.Value)))
            failed.Add("the loop over the alternatives");
        return failed;
    }

    private static PeerCircuits Start(Group group, string name)
    {
        var circuits = group.Network.Start(name).Circuits;
        Array.ForEach(group.Names, member => circuits.AddPeer(member));
        return circuits;
    }

    private Task<int> AnswerOf(PeerCircuits client, string member) => group.Network.Nodes[member] switch
    {
        { IsDead: true } => Task.FromException<int>(new IOException()),
        { IsPaused: true } => Hang(client.FindPeer(member)!.NextCallTimeout),
        _ => Task.FromResult(1),
    };

    private Task<int> Hang(TimeSpan timeout)
    {
        if (group.Network.Now + timeout > LastDeadline)
            LastDeadline = group.Network.Now + timeout;
        return new TaskCompletionSource<int>().Task;
    }

    private bool Call(PeerCircuits client, string member) =>
        client.TryExecuteAsync(member, _ => AnswerOf(client, member)).AsTask()
            is { IsCompleted: true, Result.Succeeded: true };

    private bool UsePermit(string member)
    {
        if (!_permits.TryAcquire(member, out var permit)
            || AnswerOf(_permits, member) is not { IsCompleted: true } answer)
            return false;
        _permits.Complete(permit, answer.Exception is null ? Outcome.Success : Outcome.Failure);
        return answer.IsCompletedSuccessfully;
    }
}
