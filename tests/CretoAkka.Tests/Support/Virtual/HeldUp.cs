namespace CretoAkka.Tests.Support.Virtual;

/// <summary>A message whose serialization blocks until it is released. Its sending actor handles nothing else meanwhile.</summary>
public sealed class HeldUp(ManualResetEventSlim letGo) : IWritten
{
    public bool Value => letGo.Wait(TimeSpan.FromSeconds(20));
}
