namespace CretoAkka.Mutation;

/// <summary>One change to the code, which can be switched on in the mutated assembly of its library.</summary>
/// <param name="Key">The name of the library and Stryker's number, as in <c>CretoAkka.Core:12</c>.</param>
internal sealed record Mutant(string Key, string File, int Line, int LastLine, string Original, string Replacement);

/// <summary>A quick test, or all rows of a theory.</summary>
internal sealed record Test(string Project, string Name, TimeSpan Duration, IReadOnlySet<string> CoveredKeys);

/// <summary>What became of a mutant.</summary>
/// <param name="Killer">The test that has failed, hung or crashed, if any.</param>
/// <param name="Passed">How many of the covering tests have passed.</param>
/// <param name="Covering">How many tests run the mutated code.</param>
internal sealed record Verdict(Mutant Mutant, Test? Killer, int Passed, int Covering)
{
    /// <summary>Whether the time was up before the mutant's turn.</summary>
    public bool IsSkipped => Killer is null && Passed == 0 && Covering > 0;
}
