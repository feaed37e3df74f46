using CretoAkka.Rivals.Contenders;

namespace CretoAkka.Rivals;

/// <summary>The result of a comparison. The first row is the one that the others are compared with.</summary>
/// <param name="rows">The names of the contenders.</param>
/// <param name="loads">The columns.</param>
/// <param name="microseconds">The time per round, by row, column and turn.</param>
internal sealed class Timings(string[] rows, Load[] loads, double[,,] microseconds)
{
    public IReadOnlyList<string> Rows => rows;

    public IReadOnlyList<Load> Loads => loads;

    public double Microseconds(int row, int column) => Median(turn => microseconds[row, column, turn]);

    /// <summary>Compares a row with the first one turn by turn, because the machine's speed drifts.</summary>
    public double Ratio(int row, int column) =>
        Median(turn => microseconds[row, column, turn] / microseconds[0, column, turn]);

    public void PrintTable()
    {
        Console.WriteLine("Cells: the median microseconds of a round, and its ratio to that of the first row");
        Console.WriteLine($"| Row |{string.Concat(loads.Select(load => $" {load.Title} |"))}");
        Console.WriteLine($"|---|{string.Concat(loads.Select(_ => "---|"))}");
        foreach (var (row, name) in rows.Index())
        {
            var cells = Enumerable.Range(0, loads.Length)
                .Select(column => $" {Microseconds(row, column):F1} ({Ratio(row, column):F2}) |");
            Console.WriteLine($"| {Contender.All[name].Title} |{string.Concat(cells)}");
        }
    }

    private double Median(Func<int, double> ofTurn)
    {
        var turns = microseconds.GetLength(2);
        return Enumerable.Range(0, turns).Select(ofTurn).Order().ElementAt(turns / 2);
    }
}
