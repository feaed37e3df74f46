namespace CretoAkka.Tests.Diagnostics;

/// <summary>
/// Tests that listen to the whole process. They run alone, because a listener makes calls allocate.
/// </summary>
[CollectionDefinition("alone", DisableParallelization = true)]
public sealed class AloneCollection;
