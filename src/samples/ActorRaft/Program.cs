// Starts a Raft of three processes on 127.0.0.1, writes, kills the leader, and prints how long commits pause. From the
// root of the repository, with circuits and then with plain Tell:
//
//   dotnet run -c Release --project src/samples/ActorRaft
//   dotnet run -c Release --project src/samples/ActorRaft -- --plain
//
// Read Raft.cs for the protocol, and RaftCircuits.cs for all that the library adds.

using System.Diagnostics;
using System.Net;
using System.Net.Sockets;
using System.Runtime.InteropServices;
using System.Threading.Channels;
using ActorRaft;

if (args is ["member", var self, var portList, .. var options])
{
    var system = await Member.StartAsync(self, portList.Split(','), isPlain: options is ["--plain"]);
    using var ctrlC = PosixSignalRegistration.Create(PosixSignal.SIGINT, Stop);
    using var sigterm = PosixSignalRegistration.Create(PosixSignal.SIGTERM, Stop);
    await system.WhenTerminated;
    return 0;

    void Stop(PosixSignalContext signal)
    {
        signal.Cancel = true;
        _ = system.Terminate();
    }
}
if (args is not ([] or ["--plain"]))
{
    await Console.Error.WriteLineAsync("The only option is --plain.");
    return 2;
}

Console.WriteLine("This sample keeps its state in memory. It is no Raft for production.");
var output = Channel.CreateUnbounded<(string Node, string Line)>();
var ports = string.Join(',', FreePorts());
var members = Member.Names.ToDictionary(name => name, StartMember);
foreach (var _ in members)
    await NextAsync("is ready");
for (var writes = 1; writes < 100; writes++)
    await NextAsync("committed");

var last = await NextAsync("committed");
var pause = Stopwatch.StartNew();
members[last.Node].Kill();
Console.WriteLine($"{last.Node} {last.Line}, and is killed");
var first = await NextAsync("committed", except: last.Node);
Console.WriteLine($"{first.Node} {first.Line} after a pause of {pause.ElapsedMilliseconds} ms");
foreach (var member in members.Values)
    member.Kill();
return 0;

// Waits until a member prints a line with this beginning. Shows new leaders on the way.
async Task<(string Node, string Line)> NextAsync(string beginning, string? except = null)
{
    using var deadline = new CancellationTokenSource(TimeSpan.FromMinutes(1));
    while (true)
    {
        var (node, line) = await output.Reader.ReadAsync(deadline.Token);
        if (line.StartsWith("leads", StringComparison.Ordinal))
            Console.WriteLine($"{node} {line}");
        if (node != except && line.StartsWith(beginning, StringComparison.Ordinal))
            return (node, line);
    }
}

Process StartMember(string name)
{
    var start = new ProcessStartInfo("dotnet", [typeof(Raft).Assembly.Location, "member", name, ports, .. args])
    {
        UseShellExecute = false,
        RedirectStandardOutput = true,
    };
    if (OperatingSystem.IsLinux() || OperatingSystem.IsWindows())
        start.KillOnParentExit = true;
    var process = Process.Start(start)!;
    process.OutputDataReceived += (_, e) => output.Writer.TryWrite((name, e.Data ?? ""));
    process.BeginOutputReadLine();
    return process;
}

static List<int> FreePorts()
{
    var listeners = Member.Names.Select(_ => new TcpListener(IPAddress.Loopback, 0)).ToList();
    listeners.ForEach(listener => listener.Start());
    var free = listeners.ConvertAll(listener => ((IPEndPoint)listener.LocalEndpoint).Port);
    listeners.ForEach(listener => listener.Dispose());
    return free;
}
