namespace CretoAkka.Benchmarks.Rounds;

/// <summary>
/// How the messages of a round are sent. Without any flag: by plain Tell, on DotNetty, with Protobuf.
/// </summary>
[Flags]
internal enum RoundSide
{
    Tell = 0,

    /// <summary>Through circuits instead of plain Tell.</summary>
    ThroughCircuits = 1,

    /// <summary>On the socket transport instead of DotNetty.</summary>
    OnSockets = 2,

    /// <summary>As plain records, which Akka and the library each serialize in their own way.</summary>
    DefaultSerializer = 4,
}
