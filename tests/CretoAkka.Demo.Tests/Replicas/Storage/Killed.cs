using CretoAkka.Replicas.Storage;

namespace CretoAkka.Replicas.Tests.Storage;

/// <summary>A store as a killed process leaves it, with its write-ahead log still present.</summary>
internal static class Killed
{
    /// <summary>Copies a store that is open.</summary>
    public static void Copy(string from, string to)
    {
        File.Copy(from, to, overwrite: true);
        File.Copy(WriteAheadLog.Of(from), WriteAheadLog.Of(to), overwrite: true);
    }

    /// <summary>Replaces a store with a copy.</summary>
    public static void Move(string from, string to)
    {
        File.Move(from, to, overwrite: true);
        File.Move(WriteAheadLog.Of(from), WriteAheadLog.Of(to), overwrite: true);
    }
}
