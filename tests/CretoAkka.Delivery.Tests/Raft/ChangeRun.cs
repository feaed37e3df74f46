using static CretoAkka.Delivery.Tests.Raft.RaftProtocol;

namespace CretoAkka.Delivery.Tests.Raft;

/// <summary>Takes a Raft through every planned change in a random order, with a failure after some of them.</summary>
/// <remarks>
/// Members are chosen by their role, and no random choice depends on an outcome. So a seed gives the same plan with
/// and without circuits, even if other members win the elections.
/// </remarks>
internal sealed class ChangeRun(RaftGroup group, Random random)
{
    private readonly RaftOperator _operator = new(group);
    private readonly List<Timing> _timings = [];
    private string _change = "";
    private bool _needsElection;
    private int _names = 3;

    public static IReadOnlyList<Timing> TimingsOf(int seed, bool hasCircuits)
    {
        using var group = new RaftGroup(seed, hasCircuits);
        var run = new ChangeRun(group, new(seed));
        try
        {
            run.MakeAllChanges();
            return run._timings;
        }
        catch (CircuitAssertionException e)
        {
            var side = hasCircuits ? "circuits" : "bare Tells";
            throw new CircuitAssertionException($"Seed {seed}, {run._change} with {side}: {e.Message}", e);
        }
    }

    private void MakeAllChanges()
    {
        Action[] changes =
        [
            RestartAllWithTransfer, RestartLeader, AddAndRemoveLearner, GrowWithOneAway, ShrinkWithOneAway,
            ReplaceDisk, ChangeAddress, ChangeAddressWithOneAway, RollBack,
        ];
        random.Shuffle(changes);
        Measure(StartTwoOfThree);
        foreach (var change in changes.Prepend(StartLate))
        {
            Measure(change);
            if (random.Next(3) == 0)
                Measure(Toss() ? FailLeader : FailMinority);
        }
    }

    private void Measure(Action change)
    {
        (_change, _needsElection) = (change.Method.Name, false);
        group.ResetPause();
        change();
        group.Pass(Ms(random.Next(3000)));
        _operator.AwaitWrite();
        _timings.Add(Timing.OfPause(_change, group.LongestPause, _needsElection) with { At = group.Now });
    }

    private void StartTwoOfThree()
    {
        _needsElection = true;
        _operator.Bootstrap("n1", "n2", "n3");
        group.Start("n1");
        Wait();
        group.Start("n2");
        group.ResetPause();
    }

    private void StartLate() => StartLater("n3");

    // The member that has just returned takes over, and is needed for the majority at once.
    private void RestartAllWithTransfer()
    {
        var (leader, followers) = (_operator.Leader, _operator.Followers);
        foreach (var follower in followers)
            StartLater(Stop(follower));
        _operator.Transfer(followers[^1]);
        StartLater(Stop(leader));
    }

    // The leader may be back before the election has ended.
    private void RestartLeader()
    {
        _needsElection = true;
        var leader = Stop(_operator.Leader);
        Wait();
        group.Start(leader);
        MeasureCatchUp(leader, dependsOnTimer: true);
    }

    private void AddAndRemoveLearner()
    {
        var learner = AddLearner(NewName());
        StartLater(Stop(learner));
        Remove(learner);
    }

    private void GrowWithOneAway()
    {
        var away = Stop(AnyFollower());
        if (Toss())
            AddVoter(NewName());
        _operator.Transfer(AddVoter(NewName()));
        StartLater(away);
    }

    private void ShrinkWithOneAway()
    {
        if (_operator.Members.Length == 3)
            AddVoter(NewName());
        var away = Stop(AnyFollower());
        Remove(Toss() ? _operator.Leader : _operator.Followers.First(follower => follower != away));
        StartLater(away);
    }

    // A member without its disk has forgotten its votes, so it leaves and joins again under the same name.
    private void ReplaceDisk()
    {
        var member = Stop(AnyFollower());
        Wait();
        _operator.Commit(_operator.Without(member));
        group.Disks.Remove(member);
        AddVoter(member);
    }

    private void ChangeAddress()
    {
        var member = Stop(AnyFollower());
        group.Move(member);
        Wait();
        StartAndConfigure(member, isVoter: true);
    }

    // The member that returns has only the old address of its leader in its log.
    private void ChangeAddressWithOneAway()
    {
        var member = Stop(AnyFollower());
        group.Move(member);
        Wait();
        group.Start(member);
        var away = Stop(_operator.Followers.First(follower => follower != member));
        _operator.Commit(_operator.With(member, isVoter: true));
        _operator.Transfer(member);
        StartLater(away);
    }

    // A leader that is cut off stores a change. The next leader, perhaps the member that it removed, overwrites it.
    private void RollBack()
    {
        _needsElection = true;
        var (leader, members) = (_operator.Leader, _operator.Members);
        var change = Toss() ? _operator.Without(AnyFollower()) : _operator.With(NewName(), isVoter: false);
        group.Cut(leader, isCut: true);
        group.Tell(leader, new Reconfigure(change));
        Assert.Equal(change, group.Disks[leader].Members);
        _operator.AwaitWrite();
        Wait();
        group.Cut(leader, isCut: false);
        MeasureCatchUp(leader);
        Assert.Equal(members, group.Disks[leader].Members);
    }

    private void FailLeader()
    {
        _needsElection = true;
        var leader = Stop(_operator.Leader);
        _operator.AwaitWrite();
        StartLater(leader);
    }

    private void FailMinority()
    {
        var followers = _operator.Followers;
        random.Shuffle(followers);
        var failed = followers.Take(followers.Length / 2).Select(Stop).ToList();
        _operator.AwaitWrite();
        failed.ForEach(StartLater);
    }

    private string AddVoter(string name)
    {
        _operator.Commit(_operator.With(AddLearner(name), isVoter: true));
        return name;
    }

    private string AddLearner(string name)
    {
        StartAndConfigure(name, isVoter: false);
        return name;
    }

    // The process starts either before or after its configuration entry is committed.
    private void StartAndConfigure(string name, bool isVoter)
    {
        if (Toss())
        {
            _operator.Commit(_operator.With(name, isVoter));
            StartLater(name);
            return;
        }
        group.Start(name);
        Wait();
        group.Tell(_operator.Leader, new Reconfigure(_operator.With(name, isVoter)));
        MeasureCatchUp(name);
        _operator.AwaitWrite();
    }

    // A removed follower does not learn of its removal, and asks for votes until it is stopped.
    private void Remove(string name)
    {
        _operator.Commit(_operator.Without(name));
        Wait();
        Stop(name);
    }

    private string Stop(string name)
    {
        group.Stop(name, closesConnections: random.Next(4) > 0);
        return name;
    }

    private void StartLater(string name)
    {
        Wait();
        group.Start(name);
        MeasureCatchUp(name);
    }

    private void MeasureCatchUp(string name, bool dependsOnTimer = false)
    {
        var began = group.Now;
        _operator.AwaitCatchUp(name);
        _timings.Add(Timing.OfCatchUp(_change, group.Now - began, dependsOnTimer) with { At = group.Now });
    }

    // A short wait ends while circuits are still opening, and a long one after their probes have failed many times.
    private void Wait() => group.Pass(Ms(random.Next(100, Toss() ? 3000 : 25_000)));

    private string AnyFollower() => _operator.Followers[random.Next(_operator.Followers.Length)];

    private string NewName() => $"n{++_names}";

    private bool Toss() => random.Next(2) == 0;
}
