using System.Buffers;
using System.Collections.Immutable;
using System.Globalization;
using System.Text;

namespace CretoAkka.Configuration.Hocon;

/// <summary>
/// Parses a HOCON text, or reports the first error in one sentence. Nesting and the number of values are limited; the
/// caller limits the length of the text. Use one reader for each text.
/// </summary>
/// <remarks>
/// Akka's own parser is not used for users' texts. It hangs on some inputs (<c>a = [}</c>), accepts some incomplete
/// inputs, and reads <c>${?X}</c> as the literal text X.
/// </remarks>
internal sealed class HoconReader(
    string text, string source, ImmutableArray<string> under, HoconReader.IncludeReader include)
{
    /// <summary>The maximum nesting depth of sections, lists and path segments.</summary>
    public const int MaxDepth = 64;

    /// <summary>The maximum number of values in a text.</summary>
    public const int MaxValues = 100_000;

    private readonly TextCursor _cursor = new(text, source);
    private readonly List<string> _path = [.. under];
    private int _depth;
    private int _values;

    /// <summary>Reads the file that a text includes.</summary>
    /// <param name="file">The name of the file, relative to the including text.</param>
    /// <param name="isRequired">Whether a missing file is an error. If not, it is a warning.</param>
    /// <param name="under">The path of the section that contains the include.</param>
    /// <param name="at">The place of the include.</param>
    public delegate ObjectExpression IncludeReader(
        string file, bool isRequired, ImmutableArray<string> under, ConfigurationOrigin at);

    /// <summary>Reads the whole text. The outer braces are optional.</summary>
    public ObjectExpression ReadText()
    {
        _cursor.SkipToItem();
        var root = new ObjectExpression(_cursor.Here);
        if (_cursor.Current == '{')
        {
            root = ReadObject();
            _cursor.SkipToItem();
            return _cursor.AtEnd ? root : throw _cursor.Expected("nothing after the closing }");
        }
        ReadFields(root);
        return _cursor.AtEnd ? root : throw _cursor.Expected("a key (there is no { that this would close)");
    }

    /// <summary>Reads a text that consists of one key.</summary>
    public ImmutableArray<string> ReadOnlyPath()
    {
        var path = ReadPath();
        return _cursor.AtEnd ? path : throw _cursor.Expected("nothing after the key");
    }

    private ObjectExpression ReadObject()
    {
        var opening = _cursor.Here;
        Descend(1);
        _cursor.Consume();
        var read = new ObjectExpression(opening);
        ReadFields(read);
        if (_cursor.AtEnd)
            throw Refuse(opening, "the { here is never closed");
        if (_cursor.Current != '}')
            throw _cursor.Expected("a key or }");
        _cursor.Consume();
        _depth--;
        return read;
    }

    // Reads fields until a closing bracket or the end of the text. The caller checks which of the two was reached.
    private void ReadFields(ObjectExpression into)
    {
        _cursor.SkipToItem();
        while (!_cursor.AtEnd && _cursor.Current is not ('}' or ']'))
        {
            if (IsInclude())
                into.Merge(ReadInclude());
            else
                ReadField(into);
            SkipSeparator("the end of the line, a comma or }", afterSection: _cursor.Last == '}');
        }
    }

    private void ReadField(ObjectExpression into)
    {
        var path = ReadPath();
        Descend(path.Length);
        _path.AddRange(path);
        _cursor.ConsumeBlanks();
        var missing = (At: _cursor.Here, Found: _cursor.Found());
        _cursor.SkipToItem(); // The =, or the { of a section, may follow on a later line.
        var appending = _cursor.Here;
        if (_cursor.IsAt("+="))
        {
            _cursor.Consume(2);
            into.Assign(path.AsSpan(), Append(ReadValue(), appending));
        }
        else
        {
            if (_cursor.Current is '=' or ':')
                _cursor.Consume();
            else if (_cursor.Current != '{')
                throw new CretoConfigurationException(ConfigurationProblem.OfText(
                    missing.At, $"= or {{ after the key {HoconText.Key(path)}", missing.Found));
            into.Assign(path.AsSpan(), ReadValue());
        }
        _path.RemoveRange(_path.Count - path.Length, path.Length);
        _depth -= path.Length;
    }

    private AppendExpression Append(HoconExpression item, ConfigurationOrigin at) =>
        new(new SubstitutionExpression([], [.. _path], Optional: true, at), [item], at);

    private ImmutableArray<string> ReadPath()
    {
        var segments = ImmutableArray.CreateBuilder<string>();
        while (true)
        {
            segments.Add(ReadSegment());
            if (segments.Count > MaxDepth)
                throw TooDeep();
            if (_cursor.Current != '.')
                return segments.ToImmutable();
            _cursor.Consume();
        }
    }

    // Consecutive words and quoted texts on one line form one segment, including the blanks between them.
    private string ReadSegment()
    {
        var segment = new StringBuilder();
        while (true)
        {
            segment.Append(_cursor.Current == '"' ? ReadQuoted() : ReadUnquotedSegment());
            var blanks = _cursor.ConsumeBlanks();
            if (_cursor.AtComment || !(_cursor.Current == '"' || IsKeyCharacter(_cursor.Current)))
                return (_cursor.Current == '.' ? segment.Append(blanks) : segment).ToString();
            segment.Append(blanks);
        }
    }

    private string ReadUnquotedSegment()
    {
        var segment = _cursor.ConsumeWhile(IsKeyCharacter);
        return segment.Length > 0 ? segment : throw _cursor.Expected("a key, in double quotes where it is not plain");
    }

    // After the } of a section, the next key may follow at once.
    private void SkipSeparator(string expected, bool afterSection = false)
    {
        _cursor.ConsumeBlanks();
        var separated = afterSection || _cursor.AtEnd || _cursor.AtComment
            || _cursor.Current is '\n' or ',' or '}' or ']';
        if (!separated)
            throw _cursor.Expected(expected);
        _cursor.SkipToItem();
        if (_cursor.Current != ',')
            return;
        _cursor.Consume();
        _cursor.SkipToItem();
    }

    private void Descend(int levels)
    {
        _depth += levels;
        if (_depth > MaxDepth)
            throw TooDeep();
    }

    private CretoConfigurationException TooDeep() => _cursor.Expected($"at most {MaxDepth} levels of nesting");

    private static CretoConfigurationException Refuse(ConfigurationOrigin at, string why) =>
        new(ConfigurationProblem.OfText(at, why, found: null));

    private static bool IsKeyCharacter(char c) => IsTextCharacter(c) && c != '.';

    private const string IncludeWord = "include";

    // The word "include" may also be an ordinary key. It is a key if =, :, { or += follows.
    private bool IsInclude()
    {
        if (!_cursor.IsAt(IncludeWord) || !TextCursor.IsBlank(_cursor.PeekAt(IncludeWord.Length)))
            return false;
        var next = IncludeWord.Length;
        while (TextCursor.IsBlank(_cursor.PeekAt(next)))
            next++;
        return _cursor.PeekAt(next) is not ('=' or ':' or '{' or '+');
    }

    private ObjectExpression ReadInclude()
    {
        var at = _cursor.Here;
        _cursor.Consume(IncludeWord.Length);
        _cursor.ConsumeBlanks();
        var isRequired = Opens("required(");
        foreach (var remote in new[] { "url(", "classpath(" })
        {
            if (_cursor.IsAt(remote))
                throw Refuse(at, $"include {remote}...) is not supported: only files can be included");
        }
        var open = (isRequired ? 1 : 0) + (Opens("file(") ? 1 : 0);
        if (_cursor.Current != '"')
            throw _cursor.Expected("the name of a file in double quotes after include");
        var file = ReadQuoted();
        for (; open > 0; open--)
        {
            _cursor.ConsumeBlanks();
            if (_cursor.Current != ')')
                throw _cursor.Expected(")");
            _cursor.Consume();
        }
        return include(file, isRequired, [.. _path], at);
    }

    private bool Opens(string wrapper)
    {
        if (!_cursor.IsAt(wrapper))
            return false;
        _cursor.Consume(wrapper.Length);
        _cursor.ConsumeBlanks();
        return true;
    }

    private const string ThreeQuotes = "\"\"\"";

    private string ReadQuoted()
    {
        var opening = _cursor.Here;
        if (_cursor.IsAt(ThreeQuotes))
            return ReadRaw(opening);
        _cursor.Consume();
        var read = new StringBuilder();
        while (_cursor.Current != '"')
        {
            if (_cursor.AtEnd || _cursor.Current == '\n')
                throw Refuse(opening, "the quote here is never closed");
            read.Append(_cursor.Current == '\\' ? ReadEscape() : _cursor.Consume());
        }
        _cursor.Consume();
        return read.ToString();
    }

    // Reads a text in triple quotes, which has no escapes. If it ends with more than three quotes, only the last three
    // close it.
    private string ReadRaw(ConfigurationOrigin opening)
    {
        _cursor.Consume(ThreeQuotes.Length);
        var read = new StringBuilder();
        while (!_cursor.IsAt(ThreeQuotes) || _cursor.IsAt(ThreeQuotes + "\""))
        {
            if (_cursor.AtEnd)
                throw Refuse(opening, "the three quotes here are never closed");
            read.Append(_cursor.Consume());
        }
        _cursor.Consume(ThreeQuotes.Length);
        return read.ToString();
    }

    private char ReadEscape()
    {
        var at = _cursor.Here;
        _cursor.Consume();
        switch (_cursor.AtEnd ? ' ' : _cursor.Consume())
        {
            case '"': return '"';
            case '\\': return '\\';
            case '/': return '/';
            case 'b': return '\b';
            case 'f': return '\f';
            case 'n': return '\n';
            case 'r': return '\r';
            case 't': return '\t';
            case 'u' when ushort.TryParse(
                _cursor.Consume(4), NumberStyles.AllowHexSpecifier, CultureInfo.InvariantCulture, out var code):
                return (char)code;
            default:
                throw Refuse(at, """a \ in quotes needs one of " \ / b f n r t, or u and four hex digits, after it""");
        }
    }

    private static readonly SearchValues<char> Reserved = SearchValues.Create("$\"{}[]:=,+#`^?!@*&\\");

    private HoconExpression ReadValue()
    {
        _cursor.SkipToItem();
        var start = _cursor.Here;
        var parts = ImmutableArray.CreateBuilder<(string Blanks, HoconExpression Value)>(1);
        while (true)
        {
            var blanks = _cursor.ConsumeBlanks();
            if (_cursor.AtEnd || _cursor.AtComment || _cursor.Current is '\n' or ',' or '}' or ']')
                break;
            if (parts.Count > 0 && !Joins(parts[^1].Value, _cursor.Current))
            {
                if (parts[^1].Value is ObjectExpression)
                    break;
                throw _cursor.Expected("the end of the line or a comma");
            }
            parts.Add((blanks, ReadPart()));
        }
        return parts.Count switch
        {
            0 => throw _cursor.Expected($"a value for {HoconText.Key(_path)}"),
            1 => parts[0].Value is TextExpression { IsNull: true } ? new NullExpression(start) : parts[0].Value,
            _ => new ConcatenationExpression(parts.ToImmutable(), start),
        };
    }

    // Returns whether the next value, whose first character is "right", can be concatenated to the value "left". A
    // substitution can be concatenated with anything, because its type is not known yet.
    private static bool Joins(HoconExpression left, char right) => left switch
    {
        ObjectExpression => right is '{' or '$',
        ArrayExpression => right is '[' or '$',
        TextExpression => right is not ('{' or '['),
        _ => true,
    };

    private HoconExpression ReadPart()
    {
        if (++_values > MaxValues)
            throw _cursor.Expected($"at most {MaxValues} values in one text");
        var start = _cursor.Here;
        return _cursor.Current switch
        {
            '{' => ReadObject(),
            '[' => ReadArray(),
            '$' => ReadSubstitution(),
            '"' => new TextExpression(ReadQuoted(), start),
            '\u201C' or '\u201D' or '\u201E' or '\u2018' or '\u2019' or '\u00AB' => throw Refuse(
                start, $"{_cursor.Current} is a typographic quote; write the straight one, \""),
            _ => ReadWord(start),
        };
    }

    private ArrayExpression ReadArray()
    {
        var opening = _cursor.Here;
        Descend(1);
        _cursor.Consume();
        var items = ImmutableArray.CreateBuilder<HoconExpression>();
        _cursor.SkipToItem();
        while (!_cursor.AtEnd && _cursor.Current is not (']' or '}'))
        {
            items.Add(ReadValue());
            SkipSeparator("the end of the line, a comma or ]");
        }
        if (_cursor.AtEnd)
            throw Refuse(opening, "the [ here is never closed");
        if (_cursor.Current != ']')
            throw _cursor.Expected("a value or ]");
        _cursor.Consume();
        _depth--;
        return new ArrayExpression(items.ToImmutable(), opening);
    }

    private SubstitutionExpression ReadSubstitution()
    {
        var opening = _cursor.Here;
        if (!_cursor.IsAt("${"))
            throw _cursor.Expected("${path}, or the text in double quotes");
        _cursor.Consume(2);
        var optional = _cursor.Current == '?';
        if (optional)
            _cursor.Consume();
        _cursor.ConsumeBlanks();
        var path = ReadPath();
        _cursor.ConsumeBlanks();
        if (_cursor.AtEnd)
            throw Refuse(opening, "the ${ here is never closed");
        if (_cursor.Current != '}')
            throw _cursor.Expected("}");
        _cursor.Consume();
        return new SubstitutionExpression(under, path, optional, opening);
    }

    private TextExpression ReadWord(ConfigurationOrigin start)
    {
        var word = ReadUnquoted();
        // An unquoted + is allowed only in an exponent, as in 1e+10.
        if (_cursor.Current == '+' && char.IsAsciiDigit(_cursor.PeekAt(1)) && word is [.. var digits, 'e' or 'E']
            && double.TryParse(digits, NumberStyles.Float, CultureInfo.InvariantCulture, out _))
            word += _cursor.Consume(1) + ReadUnquoted();
        return new(word, start) { IsNull = word == "null" };
    }

    private string ReadUnquoted()
    {
        var read = _cursor.ConsumeWhile(IsTextCharacter);
        return read.Length > 0 ? read : throw _cursor.Expected("a value, or the text in double quotes");
    }

    // Excludes the characters that HOCON reserves, and invisible ones.
    private static bool IsTextCharacter(char c) =>
        !char.IsControl(c) && !TextCursor.IsWhiteSpace(c) && c != TextCursor.End && !Reserved.Contains(c);
}

/// <summary>A position in a text. A carriage return counts as a blank, so both LF and CRLF line endings work.</summary>
internal sealed class TextCursor(string text, string source)
{
    private int _index;
    private int _line = 1;
    private int _lineStart = text.StartsWith('\uFEFF', StringComparison.Ordinal) ? 1 : 0;

    /// <summary>Stands for the end of the text. No text contains this character.</summary>
    public const char End = '\uFFFF';

    public ConfigurationOrigin Here => new(source, _line, _index - _lineStart + 1);

    public bool AtEnd => _index >= text.Length;

    public char Current => AtEnd ? End : text[_index];

    public bool AtComment => Current == '#' || IsAt("//");

    public bool IsAt(string expected) =>
        string.CompareOrdinal(text, _index, expected, 0, expected.Length) == 0;

    /// <summary>The last consumed character that is not a blank.</summary>
    public char Last
    {
        get
        {
            var index = _index - 1;
            while (index >= 0 && IsBlank(text[index]))
                index--;
            return index >= 0 ? text[index] : End;
        }
    }

    public char PeekAt(int offset) => _index + offset < text.Length ? text[_index + offset] : End;

    // HOCON counts a byte order mark as white space. Files that were joined have one in the middle.
    public static bool IsWhiteSpace(char c) => char.IsWhiteSpace(c) || c == '\uFEFF';

    public static bool IsBlank(char c) => c != '\n' && IsWhiteSpace(c);

    public char Consume()
    {
        var taken = text[_index++];
        if (taken == '\n')
            (_line, _lineStart) = (_line + 1, _index);
        return taken;
    }

    /// <summary>Consumes the given number of characters, or fewer at the end of the text.</summary>
    public string Consume(int count)
    {
        var start = _index;
        while (count-- > 0 && !AtEnd)
            Consume();
        return text[start.._index];
    }

    public string ConsumeWhile(Func<char, bool> wanted)
    {
        var start = _index;
        while (!AtEnd && wanted(text[_index]) && !AtComment)
            Consume();
        return text[start.._index];
    }

    /// <summary>Consumes the blanks on this line.</summary>
    public string ConsumeBlanks() => ConsumeWhile(IsBlank);

    /// <summary>Skips blanks, line ends and comments, but no commas.</summary>
    public void SkipToItem()
    {
        while (!AtEnd)
        {
            if (IsWhiteSpace(Current))
                Consume();
            else if (AtComment)
                SkipLine();
            else
                return;
        }
    }

    /// <summary>Describes the current character for an error message.</summary>
    public string Found()
    {
        if (AtEnd)
            return "the end of the text";
        return Current == '\n' ? "the end of the line" : Printable.Quote(Current.ToString());
    }

    public CretoConfigurationException Expected(string what) =>
        new(ConfigurationProblem.OfText(Here, what, Found()));

    private void SkipLine()
    {
        while (!AtEnd && Current != '\n')
            Consume();
    }
}
