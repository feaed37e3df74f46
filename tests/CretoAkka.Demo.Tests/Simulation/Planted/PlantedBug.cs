namespace CretoAkka.Simulation.Tests.Planted;

/// <summary>A plausible one-line mistake that causes no crash.</summary>
/// <param name="Name">The name of the bug.</param>
/// <param name="File">The file, below src.</param>
/// <param name="Original">A text that occurs there exactly once.</param>
/// <param name="Planted">The text that replaces it.</param>
/// <param name="Liveness">Whether to search in liveness runs, where f replicas fail permanently.</param>
/// <param name="FirstRun">The first run to try. Set for a bug that few runs show, to save time.</param>
internal sealed record PlantedBug(
    string Name, string File, string Original, string Planted, bool Liveness = false, int FirstRun = 1)
{
    public override string ToString() => Name;
}
