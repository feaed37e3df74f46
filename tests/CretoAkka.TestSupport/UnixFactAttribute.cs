namespace CretoAkka.TestSupport;

/// <summary>
/// A test that sends signals, or trusts its own certificate authorities through an OpenSSL environment variable.
/// </summary>
internal sealed class UnixFactAttribute : FactAttribute
{
    public UnixFactAttribute()
    {
        if (!OperatingSystem.IsLinux())
            Skip = "Windows knows no kill(2), and elsewhere than on Linux the authorities are the machine's.";
    }
}
