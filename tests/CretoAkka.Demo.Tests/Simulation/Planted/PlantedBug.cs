namespace CretoAkka.Simulation.Tests.Planted;

/// <summary>A mistake of one line that somebody could make, and that crashes nothing.</summary>
/// <param name="Name">Its name.</param>
/// <param name="File">The file, below src.</param>
/// <param name="Original">A text that occurs there exactly once.</param>
/// <param name="Planted">The text that replaces it.</param>
/// <param name="Liveness">Whether it is to be found where f replicas are broken for good.</param>
/// <param name="FirstRun">The first run to try. Set for a bug that few runs show, to save time.</param>
internal sealed record PlantedBug(
    string Name, string File, string Original, string Planted, bool Liveness = false, int FirstRun = 1)
{
    public override string ToString() => Name;
}
