using System.Text;

namespace CretoAkka.Node.Tests.Operators;

/// <summary>Captures text, which a test can read while another thread writes.</summary>
internal sealed class KeptText : TextWriter
{
    private readonly StringBuilder _text = new();

    public override Encoding Encoding => Encoding.UTF8;

    public override void Write(char value)
    {
        lock (_text)
            _text.Append(value);
    }

    public override void Write(string? value)
    {
        lock (_text)
            _text.Append(value);
    }

    public override string ToString()
    {
        lock (_text)
            return _text.ToString();
    }
}
