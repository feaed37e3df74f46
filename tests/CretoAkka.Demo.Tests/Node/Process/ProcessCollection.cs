namespace CretoAkka.Node.Tests.Process;

/// <summary>These tests of the whole demo depend on timing, so no other test runs in parallel.</summary>
[CollectionDefinition("process", DisableParallelization = true)]
public sealed class ProcessCollection;
