using Akka.Event;
using CretoAkka.Configuration;
using Microsoft.Extensions.Time.Testing;

namespace CretoAkka.Tests.Configuration;

[Trait("Rule", "settings")]
public sealed class FileWatchTests
{
    [Fact]
    public void A_file_that_is_written_in_steps_is_applied_only_when_it_is_whole()
    {
        const string Whole = "creto.peers.b {}\ncreto.peers.c {}\ncreto.peers.d {}\n";
        using var folder = new TemporaryFolder();
        var (time, path, applied) = (new FakeTimeProvider(), folder.Write("node.conf", "{}"), new List<string>());
        using var watch = new FileWatch(NoLogger.Instance, () => applied.Add(File.ReadAllText(path)), time);
        watch.Watch([new(path, "{}")]);

        foreach (var text in (string[])[Whole[..17], Whole[..34], Whole, Whole, Whole])
        {
            File.WriteAllText(path, text);
            time.Advance(Ms(250));
        }

        Assert.Equal([Whole], applied);
    }
}
