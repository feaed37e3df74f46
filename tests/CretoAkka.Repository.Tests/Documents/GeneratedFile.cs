namespace CretoAkka.Repository.Tests.Documents;

/// <summary>A file of the repository that is made from others.</summary>
internal static class GeneratedFile
{
    /// <summary>Fails if the file has another text, and leaves the right text in the temporary folder.</summary>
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
