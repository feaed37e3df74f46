using Akka.Actor;

namespace CretoAkka.Payloads;

/// <summary>
/// Decides for a whole actor system whether its <see cref="DataClasses"/> are messages without a registration. A node
/// that protects itself turns that off for good, in all its instances of circuits. Thread-safe.
/// </summary>
internal sealed class ClassSwitch : IExtension
{
    private readonly Lock _lock = new();
    private readonly List<PayloadCodec> _admitting = [];
    private bool _isOff;

    /// <summary>Returns the switch of an actor system.</summary>
    public static ClassSwitch Of(ActorSystem system) => system.WithExtension<ClassSwitch, Provider>();

    /// <summary>Puts a codec under this switch. Call it before the codec reads a message.</summary>
    public void Add(PayloadCodec codec, bool isProtected)
    {
        lock (_lock)
        {
            _admitting.Add(codec);
            if (_isOff || isProtected)
                TurnOff();
        }
    }

    /// <summary>Makes every codec require a registration for each class.</summary>
    public void TurnOff()
    {
        lock (_lock)
        {
            _isOff = true;
            foreach (var codec in _admitting)
                codec.Register(static table => table.WithoutDataClasses());
            _admitting.Clear();
        }
    }

    private sealed class Provider : ExtensionIdProvider<ClassSwitch>
    {
        public override ClassSwitch CreateExtension(ExtendedActorSystem system) => new();
    }
}
