using System.Globalization;
using System.Runtime.CompilerServices;

namespace CretoAkka.Simulation.Engine;

/// <summary>Thrown when a run violates an invariant.</summary>
/// <param name="rule">The violated invariant: I1 to I10, or a name.</param>
/// <param name="what">A description of the violation.</param>
internal sealed class ViolationException(string rule, string what) : Exception($"{rule}: {what}")
{
    public string Rule { get; } = rule;

    /// <summary>Ends the run unless the condition holds. The message is formatted only on failure.</summary>
    public static void Unless(
        bool holds, string rule, [InterpolatedStringHandlerArgument(nameof(holds))] ref Sentence what)
    {
        if (!holds)
            throw new ViolationException(rule, what.ToString());
    }
}

/// <summary>An interpolated string handler that skips formatting when the condition holds.</summary>
[InterpolatedStringHandler]
internal ref struct Sentence
{
    private DefaultInterpolatedStringHandler _text;

    public Sentence(int literalLength, int formattedCount, bool holds, out bool isNeeded)
    {
        isNeeded = !holds;
        if (isNeeded)
            _text = new(literalLength, formattedCount, CultureInfo.InvariantCulture);
    }

    public void AppendLiteral(string text) => _text.AppendLiteral(text);

    public void AppendFormatted<T>(T value) => _text.AppendFormatted(value);

    /// <inheritdoc/>
    public override string ToString() => _text.ToStringAndClear();
}
