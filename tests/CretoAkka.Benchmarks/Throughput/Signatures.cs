using System.Diagnostics;
using CretoAkka.Pbft.Signing;
using CretoAkka.Replicas.Signing;

namespace CretoAkka.Benchmarks.Throughput;

/// <summary>Holds all keys, and counts the signatures that are created and verified with them. Thread-safe.</summary>
internal sealed class Signatures(Keyring keys) : IVerifier
{
    private static readonly TimeSpan Trial = TimeSpan.FromSeconds(1);

    private long _created;
    private long _verified;

    /// <summary>The numbers of signatures created and verified so far.</summary>
    public (long Created, long Verified) Count => (Interlocked.Read(ref _created), Interlocked.Read(ref _verified));

    /// <summary>Returns a signer whose signatures are counted.</summary>
    public ISigner SignerOf(string id) => new CountingSigner(this, keys.SignerOf(id));

    /// <inheritdoc/>
    public bool Verify(string signer, ReadOnlySpan<byte> message, ReadOnlySpan<byte> signature)
    {
        Interlocked.Increment(ref _verified);
        return keys.Verify(signer, message, signature);
    }

    /// <summary>Measures the CPU time to create and to verify one signature while all cores do the same.</summary>
    public static (TimeSpan Sign, TimeSpan Verify) Measure()
    {
        const string id = "node-1";
        using var keys = new Keyring([id]);
        var (signer, message) = (keys.SignerOf(id), new byte[120]);
        var signature = signer.Sign(message);
        return (CostOf(() => signer.Sign(message)), CostOf(() => keys.Verify(id, message, signature)));
    }

    private static TimeSpan CostOf(Action once)
    {
        var (count, before, began) = (0L, Environment.CpuUsage.TotalTime, Stopwatch.GetTimestamp());
        Parallel.For(0, Environment.ProcessorCount, _ =>
        {
            var own = 0L;
            for (; Stopwatch.GetElapsedTime(began) < Trial; own++)
                once();
            Interlocked.Add(ref count, own);
        });
        return (Environment.CpuUsage.TotalTime - before) / count;
    }

    private sealed class CountingSigner(Signatures all, ISigner signer) : ISigner
    {
        public string Id => signer.Id;

        public byte[] Sign(ReadOnlySpan<byte> message)
        {
            Interlocked.Increment(ref all._created);
            return signer.Sign(message);
        }
    }
}
