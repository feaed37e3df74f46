namespace CretoAkka.Benchmarks.Cases;

/// <summary>All groups of comparisons, in the order of the report. Register new cases here.</summary>
internal static class RatioCases
{
    public static readonly CaseGroup[] All =
    [
        new(["round"], () =>
        {
            var cases = new RoundCases();
            return Task.FromResult(new StartedCases(cases.All(), cases));
        }),
        new(["ask-quorum"], AskQuorumCases.Start),
        CaseGroup.OfNode(["call"], node => new CallCases(node).All()),
        CaseGroup.OfNode(["async-call"], node => new AsyncCallCases(node).All()),
        CaseGroup.OfNode(["refusal"], node => new RefusalCases(node).All()),
        CaseGroup.OfNode(["local-message"], node => new ForwardCases(node).All()),
        new(["remote"], async () =>
        {
            var cases = await RemoteCases.Start();
            return new StartedCases(cases.All(), cases);
        }),
        new(["transport"], TransportCases.Start),
        new(["mailbox"], MailboxCases.Start),
        CaseGroup.OfNode(["step"], node => new StepCases(new CallCases(node).Polly).All()),
        CaseGroup.OfNode(["call-share", "contention"], node => new CallOverheadCases(node).All()),
        CaseGroup.Of(["memory"], MemoryCases.All),
        new(["many-peers"], () =>
        {
            var cases = new ManyPeersCases();
            return Task.FromResult(new StartedCases(cases.All(), cases));
        }),
        CaseGroup.Of(["latency-window"], () => new WindowCases().All()),
        CaseGroup.OfNode(["scrape"], node => new ScrapeCases(node).All()),
        CaseGroup.Of(["scrape"], MemoryCases.ByDefault),
        new(["broadcast"], () =>
        {
            var cases = new BroadcastCases();
            return Task.FromResult(new StartedCases(cases.All(), cases));
        }),
        CaseGroup.Of(["idle"], IdleCases.All),
        CaseGroup.Of(["idle-remote"], RemoteIdleCases.All),
    ];
}
