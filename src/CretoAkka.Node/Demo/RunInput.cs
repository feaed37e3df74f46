using System.Globalization;
using System.Text;
using CretoAkka.Pbft.Store;
using CretoAkka.Replicas.Nodes;

namespace CretoAkka.Node.Demo;

/// <summary>The operations of <c>--input</c>, run through the first node.</summary>
internal static class RunInput
{
    /// <summary>Opens the file. Returns standard input for <c>-</c>, or null if no input was given.</summary>
    /// <exception cref="IOException">The file cannot be read.</exception>
    public static TextReader? Open(string? input, TextReader standardInput) => input switch
    {
        null => null,
        "-" => standardInput,
        _ => new StreamReader(input),
    };

    /// <summary>Runs to the end of the input.</summary>
    /// <returns>True if the replicas agreed on every operation, or if the run was cancelled.</returns>
    public static async Task<bool> RunAsync(
        TextReader input, ReplicaNode node, RunConsole console, CancellationToken cancellation)
    {
        var run = new InputRun(
            (key, value, token) => node.PutAsync(key, Encoding.UTF8.GetBytes(value), token),
            async (key, token) => await node.GetAsync(key, token) is { } value ? Encoding.UTF8.GetString(value) : null,
            console.Output,
            console.Error);
        try
        {
            // A read from a terminal or pipe cannot be cancelled, so its task is abandoned.
            return await Task.Run(() => run.RunAsync(input, cancellation), cancellation).WaitAsync(cancellation);
        }
        catch (OperationCanceledException)
        {
            return true;
        }
    }
}

/// <summary>Runs operations from a text reader, one at a time.</summary>
/// <param name="put">Writes a value, and completes when the replicas have agreed on the write.</param>
/// <param name="get">Reads a value, or null if the key is absent.</param>
/// <param name="output">Receives only the results of reads.</param>
/// <param name="error">Receives error messages.</param>
internal sealed class InputRun(
    Func<string, string, CancellationToken, Task> put,
    Func<string, CancellationToken, Task<string?>> get,
    TextWriter output,
    TextWriter error)
{
    /// <summary>Runs to the end of the input. Reports and skips invalid lines and operations that time out.</summary>
    /// <returns>Whether the replicas agreed on every operation. Invalid lines do not count.</returns>
    public async Task<bool> RunAsync(TextReader input, CancellationToken cancellation)
    {
        var agreed = true;
        for (var number = 1; await input.ReadLineAsync(cancellation) is { } line; number++)
        {
            var operation = OperationLine.Parse(line, out var fault);
            if (fault is not null)
                await SayAsync(number, fault);
            if (operation is { } known)
                agreed &= await RunAsync(known, number, cancellation);
        }
        return agreed;
    }

    private async Task<bool> RunAsync(InputOperation operation, int number, CancellationToken cancellation)
    {
        try
        {
            if (operation.Value is { } value)
                await put(operation.Key, value, cancellation);
            else if (await get(operation.Key, cancellation) is { } found)
                await output.WriteLineAsync($"{operation.Key} = {found}", CancellationToken.None);
            else
                await SayAsync(number, $"'{operation.Key}' has no value.");
            return true;
        }
        catch (TimeoutException e)
        {
            await SayAsync(number, e.Message);
            return false;
        }
    }

    private Task SayAsync(int number, string what) =>
        error.WriteLineAsync(string.Create(CultureInfo.InvariantCulture, $"line {number}: {what}"));
}

/// <summary>
/// Reads one line of <c>--input</c>: <c>PUT key value</c>, where the value is the rest of the line, or <c>GET
/// key</c>.
/// </summary>
internal static class OperationLine
{
    /// <summary>
    /// Parses a line. Returns null if it is blank, a comment (#) or invalid. Only an invalid line sets <paramref
    /// name="error"/>.
    /// </summary>
    public static InputOperation? Parse(string line, out string? error)
    {
        error = null;
        line = line.TrimEnd('\r').TrimStart();
        if (line.Trim().Length == 0 || line[0] == '#')
            return null;
        var verb = Word(line, out var rest);
        var key = Word(rest.TrimStart(), out var value);
        error = Fault(verb, key, value);
        return error is not null ? null : new InputOperation(key, verb == "PUT" ? value : null);
    }

    private static string? Fault(string verb, string key, string value) => verb switch
    {
        not ("PUT" or "GET") => $"expected PUT key value or GET key, not '{Shorten(verb)}'.",
        _ when key.Length == 0 => $"{verb} without a key.",
        _ when Bytes(key) > KeyValueLimits.Key => TooLong("key", KeyValueLimits.Key, Bytes(key)),
        "PUT" when value.Length == 0 => "PUT without a value.",
        "PUT" when Bytes(value) > KeyValueLimits.Value => TooLong("value", KeyValueLimits.Value, Bytes(value)),
        "GET" when value.Trim().Length > 0 => $"GET takes one key, and '{Shorten(value)}' follows it.",
        _ => null,
    };

    private static int Bytes(string text) => Encoding.UTF8.GetByteCount(text);

    private static string TooLong(string what, int most, int bytes) => string.Create(
        CultureInfo.InvariantCulture, $"a {what} has at most {most} bytes of UTF-8, and this one has {bytes}.");

    /// <summary>Splits off the first word and just one separator, so that a value keeps its white space.</summary>
    private static string Word(string text, out string rest)
    {
        var end = text.AsSpan().IndexOfAny(' ', '\t');
        rest = end < 0 ? "" : text[(end + 1)..];
        return end < 0 ? text : text[..end];
    }

    private static string Shorten(string text) => text.Length <= 40 ? text : string.Concat(text.AsSpan(0, 40), "...");
}

/// <summary>One operation on the replicated store.</summary>
/// <param name="Key">The key, which contains no white space.</param>
/// <param name="Value">The value to write, or null for a read.</param>
internal readonly record struct InputOperation(string Key, string? Value)
{
    public bool IsRead => Value is null;
}
