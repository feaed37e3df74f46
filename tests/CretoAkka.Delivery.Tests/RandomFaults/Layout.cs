namespace CretoAkka.Delivery.Tests.RandomFaults;

/// <summary>How a node reaches the actors of another.</summary>
public enum Layout
{
    /// <summary>It sends only to the target.</summary>
    OneActor,

    /// <summary>It has one peer for the node, and names the other actors by their paths.</summary>
    ByPath,

    /// <summary>It has one peer for each actor.</summary>
    AsPeers,
}
