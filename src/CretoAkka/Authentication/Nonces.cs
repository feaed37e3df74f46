using System.Runtime.InteropServices;
using System.Security.Cryptography;

namespace CretoAkka.Authentication;

/// <summary>Makes numbers that no peer can guess. Thread-safe.</summary>
internal static class Nonces
{
    // Every Ask needs a number, and a call of the generator costs about the same for one as for many.
    private const int Batch = 64;

    [ThreadStatic]
    private static ulong[]? _numbers;

    [ThreadStatic]
    private static int _left;

    public static ulong Next()
    {
        var numbers = _numbers ??= new ulong[Batch];
        if (_left == 0)
        {
            RandomNumberGenerator.Fill(MemoryMarshal.AsBytes(numbers.AsSpan()));
            _left = Batch;
        }
        return numbers[--_left];
    }
}
