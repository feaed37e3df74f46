namespace CretoAkka.Delivery.Tests.RandomFaults;

/// <summary>Injects the faults of one run.</summary>
internal interface IFaults
{
    /// <summary>The number of faults so far.</summary>
    int Count { get; }

    /// <summary>The one node that was killed in a gentle run, or null.</summary>
    string? Killed => null;

    /// <summary>Starts the faults of one tick of 50 ms.</summary>
    void Step(int tick);
}
