using System.Diagnostics;
using System.Globalization;
using System.Reflection;
using Xunit.Abstractions;
using Xunit.Sdk;

namespace CretoAkka.Mutation;

/// <summary>The child process that runs the quick tests of one project, with any mutant switched on.</summary>
/// <remarks>
/// Its first line lists the tests. It then reads lines with a test and a mutant's key, and answers each with whether
/// the test has passed. Its seconds and the keys that it has covered follow, or its failure. Tabs separate the values.
/// </remarks>
internal sealed class TestHost : Xunit.LongLivedMarshalByRefObject, IMessageSink, IDisposable
{
    public const string Command = "host";

    private static readonly string[] SlowCategories = ["Long", "Release", "Manual"];

    private readonly List<ITestCase> _tests = [];
    private readonly SemaphoreSlim _finished = new(0);
    private volatile string? _failure;

    public static int Serve(string project, string[] libraries)
    {
        var (requests, answers) = (Console.In, Console.Out);
        Console.SetOut(TextWriter.Null);
        var switches = libraries.Where(name => File.Exists($"{name}.dll")).Select(name => new Switch(name)).ToList();
        var assembly = Assembly.Load(project);
        using var host = new TestHost();
        using var framework = new XunitTestFramework(new NullMessageSink());
        framework.GetDiscoverer(Reflector.Wrap(assembly)).Find(includeSourceInformation: false, host, new Options());
        host._finished.Wait();
        var tests = host._tests.Where(IsQuick).ToLookup(NameOf, StringComparer.Ordinal);
        var executor = framework.GetExecutor(assembly.GetName());
        answers.WriteLine(string.Join('\t', tests.Select(test => test.Key)));

        while (requests.ReadLine()?.Split('\t') is [var name, var key])
        {
            switches.ForEach(one => one.Set(key));
            var started = Stopwatch.GetTimestamp();
            host._failure = null;
            executor.RunTests(tests[name], host, new Options());
            host._finished.Wait();
            var seconds = Stopwatch.GetElapsedTime(started).TotalSeconds.ToString(CultureInfo.InvariantCulture);
            var covered = switches.SelectMany(one => one.Covered()).ToList();
            answers.WriteLine(host._failure is { } failure
                ? $"{false}\t{failure.ReplaceLineEndings(" ")}"
                : string.Join('\t', [$"{true}", seconds, .. covered]));
        }
        return 0;
    }

    public bool OnMessage(IMessageSinkMessage message)
    {
        if (message is ITestCaseDiscoveryMessage found)
            _tests.Add(found.TestCase);
        else if (message is IFailureInformation failure)
            _failure = $"{ExceptionUtility.CombineMessages(failure)} {ExceptionUtility.CombineStackTraces(failure)}";
        else if (message is IDiscoveryCompleteMessage or ITestAssemblyFinished)
            _finished.Release();
        return true;
    }

    public void Dispose() => _finished.Dispose();

    private static string NameOf(ITestCase test) =>
        $"{test.TestMethod.TestClass.Class.Name}.{test.TestMethod.Method.Name}";

    private static bool IsQuick(ITestCase test) => test.SkipReason is null
        && !test.Traits.GetValueOrDefault("Category", []).Intersect(SlowCategories, StringComparer.Ordinal).Any();

    // The class that Stryker compiles into a library. Its own test runner uses the same members.
    private sealed class Switch(string library)
    {
        private readonly Type _control = Assembly.Load(library).GetTypes().Single(type => type.Name == "MutantControl");

        public void Set(string key)
        {
            var number = key.Split(':') is [var owner, var id] && owner == library ? id : "-1";
            _control.GetField("ActiveMutant")!.SetValue(null, int.Parse(number, CultureInfo.InvariantCulture));
            _control.GetField("CaptureCoverage")!.SetValue(null, key == "");
        }

        public IEnumerable<string> Covered() =>
            from numbers in (IList<int>[])_control.GetMethod("GetCoverageData")!.Invoke(null, null)!
            from number in numbers.ToArray()
            select $"{library}:{number}";
    }

    private sealed class Options : ITestFrameworkDiscoveryOptions, ITestFrameworkExecutionOptions
    {
        private readonly Dictionary<string, object?> _values = new(StringComparer.Ordinal)
        {
            ["xunit.discovery.PreEnumerateTheories"] = false,
        };

        public TValue GetValue<TValue>(string name) =>
            _values.GetValueOrDefault(name) is TValue value ? value : default!;

        public void SetValue<TValue>(string name, TValue value) => _values[name] = value;
    }
}
