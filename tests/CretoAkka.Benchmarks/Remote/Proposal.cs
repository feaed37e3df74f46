namespace CretoAkka.Benchmarks.Remote;

/// <summary>An immutable message with five fields.</summary>
internal sealed record Proposal(long View, long Number, int Sender, string Lane, byte[] Data)
{
    // The approximate serialized size of the fields other than Data.
    private const int Rest = 20;

    /// <summary>Creates a proposal of about the given serialized size.</summary>
    public static Proposal Of(int bytes)
    {
        var data = new byte[bytes - Rest];
        new Random(1).NextBytes(data);
        return new Proposal(3, 1_000_000, 2, "proposals", data);
    }
}
