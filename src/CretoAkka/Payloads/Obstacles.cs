using System.Collections.Immutable;
using System.Text.Json;

namespace CretoAkka.Payloads;

/// <summary>Everything that keeps a message from traveling as JSON.</summary>
/// <param name="Flaws">The obstacles that no registration removes.</param>
/// <param name="Unregistered">The types that must be registered.</param>
internal sealed record Obstacles(ImmutableList<Flaw> Flaws, ImmutableList<Type> Unregistered)
{
    /// <summary>Nothing is in the way.</summary>
    public static readonly Obstacles None = new([], []);

    // A type with many bad members should not fill the log.
    private const int MaxListedFlaws = 5;

    /// <summary>Whether nothing is in the way.</summary>
    public bool IsEmpty => Flaws.IsEmpty && Unregistered.IsEmpty;

    /// <summary>The flaws, as one clause.</summary>
    public string Reasons => string.Join(", and ", Flaws.Take(MaxListedFlaws).Select(flaw => flaw.Clause))
        + (Flaws.Count > MaxListedFlaws ? ", and more" : "");

    /// <summary>The calls that register the missing types, as source code.</summary>
    public string Registrations =>
        string.Join(" and ", Unregistered.Select(type => $"RegisterMessage<{TypeNames.Of(type)}>()"));

    /// <summary>Adds a flaw.</summary>
    public Obstacles With(Flaw flaw) => Flaws.Contains(flaw) ? this : this with { Flaws = Flaws.Add(flaw) };

    /// <summary>Adds a type that must be registered.</summary>
    public Obstacles With(Type type) =>
        Unregistered.Contains(type) ? this : this with { Unregistered = Unregistered.Add(type) };

    /// <summary>Adds other obstacles.</summary>
    public Obstacles With(Obstacles more) =>
        new([.. Flaws.Union(more.Flaws)], [.. Unregistered.Union(more.Unregistered)]);

    /// <summary>Returns the obstacles as a clause for the log of a receiver.</summary>
    public override string ToString() => Flaws.IsEmpty ? $"this node must call {Registrations}" : Reasons;
}

/// <summary>A reason why JSON cannot carry a message.</summary>
/// <param name="Clause">The reason, as a clause.</param>
/// <param name="Fix">The change to the application that removes the flaw, as an imperative. Null if none.</param>
internal sealed record Flaw(string Clause, string? Fix = null)
{
    /// <summary>A set or a dictionary would behave differently at the receiver.</summary>
    public static readonly Flaw LostComparer = new(
        "it has a set or a dictionary whose comparer would be lost",
        "use the default comparer, or let the message's constructor copy the collection with your comparer")
    { DefeatsAkka = true };

    /// <summary>Returns the flaw of a null that the declaration of its field does not allow.</summary>
    public static Flaw OfNull(string what) =>
        new($"{what} is null although its type has no '?'", "add the '?' on all nodes, or send no null");

    /// <summary>Whether Akka's default serializer would fail in the same way, so that trust does not help.</summary>
    public bool DefeatsAkka { get; init; }
}

/// <summary>One message cannot be written as JSON, although others of its type can.</summary>
internal sealed class ObstacleException(Obstacles obstacles) : JsonException(obstacles.ToString())
{
    /// <summary>Creates the exception for one flaw.</summary>
    public ObstacleException(Flaw flaw)
        : this(Obstacles.None.With(flaw))
    {
    }

    /// <summary>What is in the way.</summary>
    public Obstacles Obstacles { get; } = obstacles;
}
