namespace CretoAkka.Repository.Tests.Documents;

/// <summary>A checked-in file that is generated from other files.</summary>
internal static class GeneratedFile
{
    /// <summary>Fails if the file is out of date, and writes the expected text to the temporary folder.</summary>
    public static void Expect(string path, string expected)
    {
        expected = expected.ReplaceLineEndings("\n");
        if (WorkingCopy.Read(path) == expected)
            return;
        var copy = Path.Combine(Path.GetTempPath(), Path.GetFileName(path));
        File.WriteAllText(copy, expected);
        Assert.Fail($"{path} is out of date. Replace it with {copy}.");
    }
}
