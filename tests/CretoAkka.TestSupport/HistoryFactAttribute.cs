namespace CretoAkka.TestSupport;

/// <summary>A test that builds the previous release. Without the Git history it is skipped, but in CI it fails.</summary>
internal sealed class HistoryFactAttribute : FactAttribute
{
    public HistoryFactAttribute()
    {
        var git = Path.Combine(WorkingCopy.Root, ".git");
        if ((!Path.Exists(git) || File.Exists(Path.Combine(git, "shallow")))
            && Environment.GetEnvironmentVariable("CI") != "true")
            Skip = "This test needs the whole Git history.";
    }
}
