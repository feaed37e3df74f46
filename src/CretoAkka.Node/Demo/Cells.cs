using System.Globalization;
using CretoAkka.Core.Circuits;
using CretoAkka.Core.Queues;
using CretoAkka.Quorums;
using Spectre.Console;

namespace CretoAkka.Node.Demo;

/// <summary>Formats table cells as Spectre.Console markup.</summary>
internal static class Cells
{
    /// <summary>Explains <see cref="Circuit"/>'s abbreviations.</summary>
    public const string Legend =
        "after the state: median latency; T: session timeout; q: undelivered critical/normal/bulk messages";

    /// <summary>Explains <see cref="NarrowCircuit"/>.</summary>
    public const string NarrowLegend = "below the state: median latency";

    /// <summary>Formats a circuit for a narrow terminal: its state, with the median latency below.</summary>
    public static string NarrowCircuit(PeerSnapshot reading) =>
        $"[{ColourOf(reading.Stats)}]{Position(reading.Stats)}[/]\n{Time(reading.LatencyP50)}";

    /// <summary>
    /// Formats a circuit on two lines: state, median latency, session timeout and undelivered messages by class.
    /// </summary>
    public static string Circuit(PeerSnapshot reading)
    {
        var (stats, messages) = (reading.Stats, reading.Messages);
        return string.Create(
            CultureInfo.InvariantCulture,
            $"[{ColourOf(stats)}]{Position(stats)}[/] {Time(reading.LatencyP50)}\nT {Time(reading.Timeout)}  ")
            + $"q {Undelivered(messages.Critical)}/{Undelivered(messages.Normal)}/{Undelivered(messages.Bulk)}";
    }

    /// <summary>Formats the isolated weight and its limit, with any peers that are proven faulty below.</summary>
    public static string CutOff(QuorumStats quorum)
    {
        var used = quorum.Limit is { } limit
            ? string.Create(CultureInfo.InvariantCulture, $"{quorum.Used} of {limit}")
            : "no limit";
        return quorum.Charged.Count == 0
            ? used
            : $"{used}\n[red]faulty: {Markup.Escape(string.Join(", ", quorum.Charged))}[/]";
    }

    /// <summary>Formats a duration in seconds or milliseconds.</summary>
    public static string Time(TimeSpan? time) => time switch
    {
        null => "-",
        { TotalSeconds: >= 1 } t => string.Create(CultureInfo.InvariantCulture, $"{t.TotalSeconds:0.0} s"),
        { TotalMilliseconds: >= 10 } t => string.Create(CultureInfo.InvariantCulture, $"{t.TotalMilliseconds:0} ms"),
        { } t => string.Create(CultureInfo.InvariantCulture, $"{t.TotalMilliseconds:0.0} ms"),
    };

    private static string Undelivered(ClassStats queue) =>
        (queue.Waiting + queue.InFlight).ToString(CultureInfo.InvariantCulture);

    private static string Position(in CircuitStats stats) => stats switch
    {
        { Mode: not CircuitMode.Automatic } => stats.Mode.ToString(),
        { IsSuspected: true } => "Suspected",
        _ => stats.State.ToString(),
    };

    private static string ColourOf(in CircuitStats stats) => stats.State switch
    {
        CircuitState.Open => "red",
        CircuitState.Closed when !stats.IsSuspected => "green",
        _ => "yellow",
    };
}
