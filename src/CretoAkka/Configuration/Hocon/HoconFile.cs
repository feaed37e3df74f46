using System.Collections.Immutable;
using System.Text;

namespace CretoAkka.Configuration.Hocon;

/// <summary>
/// Reads files and the files that they include. Included paths are relative to the including file. A file cannot
/// include itself. An include may also name a profile, but a file of the same name takes precedence.
/// </summary>
internal sealed class HoconFile
{
    private const int MaxBytes = 16 * 1024 * 1024;
    private const int MaxIncludeDepth = 16;
    private const int MaxFiles = 1_000;

    // Invalid UTF-8 is an error. By default it would be replaced silently. Without the identifier, a reader
    // that meets a byte order mark would switch to such a lenient encoding.
    private static readonly UTF8Encoding Utf8 = new(encoderShouldEmitUTF8Identifier: true, throwOnInvalidBytes: true);

    private int _files;

    private HoconFile()
    {
    }

    /// <summary>Reads a file.</summary>
    /// <exception cref="CretoConfigurationException">The file cannot be read or is not valid HOCON.</exception>
    public static ObjectExpression Read(string path) =>
        new HoconFile().Read(path, [], [], new ConfigurationOrigin(path));

    /// <summary>Reads a text as if it were a file in the current folder.</summary>
    public static ObjectExpression ReadAsFile(string text, string name) => new HoconFile().Parse(text, name, [], []);

    /// <summary>Reads a text that is not in a file. It can include profiles, but no files.</summary>
    public static ObjectExpression ReadText(string text, string name) => ReadText(text, name, under: []);

    /// <summary>Reads a text, such as a profile, that another text includes.</summary>
    /// <param name="text">The text.</param>
    /// <param name="name">The name of the text in error messages.</param>
    /// <param name="under">The path of the section that contains the include.</param>
    public static ObjectExpression ReadText(string text, string name, ImmutableArray<string> under)
    {
        if (text.Length > MaxBytes)
            throw Refuse(new ConfigurationOrigin(name, 1, 1), $"a configuration has at most {MaxBytes} characters");
        return new HoconReader(text, name, under, IncludeProfile).ReadText();
    }

    /// <summary>Returns the text of a file without parsing it.</summary>
    /// <exception cref="CretoConfigurationException">The file cannot be read.</exception>
    public static string TextOf(string path) => ReadText(path, path, new ConfigurationOrigin(path));

    /// <summary>Reads a single key.</summary>
    public static ImmutableArray<string> ReadPath(string key, string name) =>
        new HoconReader(key, name, [], IncludeProfile).ReadOnlyPath();

    private ObjectExpression Read(
        string path, ImmutableArray<string> under, ImmutableStack<string> including, ConfigurationOrigin at)
    {
        var full = FullPath(path, at);
        if (including.Contains(full))
            throw Refuse(at, $"{Printable.Quote(path)} includes itself");
        if (including.Count() >= MaxIncludeDepth)
            throw Refuse(at, $"at most {MaxIncludeDepth} files may include each other in a row");
        Count(at);
        var text = ReadText(full, path, at);
        var read = Parse(text, path, under, including.Push(full));
        read.Files.Add(new(full, text));
        return read;
    }

    private ObjectExpression Parse(
        string text, string path, ImmutableArray<string> under, ImmutableStack<string> inside)
    {
        ObjectExpression Include(
            string file, bool isRequired, ImmutableArray<string> below, ConfigurationOrigin place)
        {
            var beside = Path.Combine(Path.GetDirectoryName(path) ?? "", file);
            var found = Find(beside);
            // A folder may have the name of a profile, such as tls. It must not hide the profile.
            if (!File.Exists(found) && Profiles.Find(file, below) is { } profile)
            {
                Count(place);
                profile.Files.AddRange(Missing(beside, place));
                return profile;
            }
            if (found is not null)
                return Read(found, below, inside, place);
            return isRequired ? Read(beside, below, inside, place) : Skip(beside, place);
        }
        return new HoconReader(text, path, under, Include).ReadText();
    }

    private void Count(ConfigurationOrigin at)
    {
        if (++_files > MaxFiles)
            throw Refuse(at, $"at most {MaxFiles} files may be included in all");
    }

    // A name without an extension may mean a .conf or .json file.
    private static string[] NamesOf(string path) => [path, path + ".conf", path + ".json"];

    private static string? Find(string path) =>
        NamesOf(path).FirstOrDefault(name => File.Exists(name) || IsSpecial(name));

    private static IEnumerable<SourceFile> Missing(string path, ConfigurationOrigin at) =>
        NamesOf(FullPath(path, at)).Select(name => new SourceFile(name, ""));

    // A folder, pipe or device counts as found, because the attempt to read it gives a more precise error than
    // "missing".
    private static bool IsSpecial(string path) => Path.Exists(path);

    private static ObjectExpression Skip(string path, ConfigurationOrigin at)
    {
        var nothing = new ObjectExpression(at);
        nothing.Files.AddRange(Missing(path, at));
        var hint = Profiles.Like(Path.GetFileNameWithoutExtension(path)) is { } profile
            ? $" (did you mean the profile \"{profile}\"?)"
            : "";
        nothing.Warnings.Add(ConfigurationProblem.OfText(
            at,
            $"there is no file {Printable.Quote(path)}, so nothing is included{hint}; write include required(...) to"
            + " make that an error",
            found: null));
        return nothing;
    }

    // A text has no folder in which to look for a file. A misspelt profile is skipped, as it would be in a file.
    private static ObjectExpression IncludeProfile(
        string file, bool isRequired, ImmutableArray<string> under, ConfigurationOrigin at) =>
        Profiles.Find(file, under) ?? (!isRequired && IsMisspeltProfile(file)
            ? Skip(file, at)
            : throw Refuse(at, $"only a file can include a file, here {Printable.Quote(file)}"));

    private static bool IsMisspeltProfile(string name) =>
        !Path.HasExtension(name) && Profiles.Like(name) is not null && Find(name) is null;

    private static string ReadText(string full, string path, ConfigurationOrigin at)
    {
        try
        {
            // A device or a pipe may be endless, so no more than the limit is read.
            using var stream = File.OpenRead(full);
            var bytes = new byte[Math.Min(stream.CanSeek ? stream.Length : MaxBytes, MaxBytes) + 1];
            var length = stream.ReadAtLeast(bytes, bytes.Length, throwOnEndOfStream: false);
            if (length > MaxBytes)
                throw Refuse(at, $"{Printable.Quote(path)} is longer than {MaxBytes} bytes");
            using var reader = new StreamReader(new MemoryStream(bytes, 0, length), Utf8);
            return reader.ReadToEnd().Replace("\r\n", "\n", StringComparison.Ordinal).Replace('\r', '\n');
        }
        catch (DecoderFallbackException)
        {
            throw Refuse(
                at, $"{Printable.Quote(path)} is neither UTF-8 text, nor UTF-16 text with its byte order mark");
        }
        catch (Exception e) when (e is FileNotFoundException or DirectoryNotFoundException)
        {
            throw Refuse(at, $"there is no file {Printable.Quote(path)}");
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException or NotSupportedException)
        {
            throw Refuse(at, $"the file {Printable.Quote(path)} cannot be read ({e.GetType().Name})");
        }
    }

    private static string FullPath(string path, ConfigurationOrigin at)
    {
        try
        {
            return Path.GetFullPath(path);
        }
        catch (Exception e) when (e is ArgumentException or PathTooLongException or NotSupportedException)
        {
            throw Refuse(at, $"{Printable.Quote(path)} is not the name of a file");
        }
    }

    private static CretoConfigurationException Refuse(ConfigurationOrigin at, string why) =>
        new(ConfigurationProblem.OfText(at, why, found: null));
}
