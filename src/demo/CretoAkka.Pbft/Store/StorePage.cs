using System.Text;
using CretoAkka.Pbft.Messages;

namespace CretoAkka.Pbft.Store;

/// <summary>Some neighbouring entries of a store, encoded as in its snapshot. Immutable.</summary>
/// <param name="Above">A key below all keys of this page, and not below any key of an earlier page.</param>
/// <param name="Entries">Each key with its value, in ordinal order. Each field is length-prefixed.</param>
internal readonly record struct StorePage(string Above, ReadOnlyMemory<byte> Entries)
{
    // A write copies its page, and a snapshot lists all pages. This size keeps both cheap.
    private const int MinBytes = 4096;

    public static readonly Comparer<StorePage> Order =
        Comparer<StorePage>.Create(static (a, b) => string.CompareOrdinal(a.Above, b.Above));

    /// <summary>Returns the value of a key, or null if it has none.</summary>
    public Bytes? Find(string key) => Locate(key).Value;

    /// <summary>Returns the pages that replace this one after a write. None keeps another's memory alive.</summary>
    public List<StorePage> With(string key, Bytes value)
    {
        var (start, end, _) = Locate(key);
        var entry = new ByteWriter();
        entry.Block(new(Encoding.UTF8.GetBytes(key)), KeyValueLimits.Key);
        entry.Block(value, KeyValueLimits.Value);
        byte[] changed = [.. Entries.Span[..start], .. entry.Take().Span, .. Entries.Span[end..]];
        var pages = new StorePage(Above, changed).Split(out _)!;
        return pages.Count == 1 ? pages : pages.ConvertAll(page => page with { Entries = page.Entries.ToArray() });
    }

    /// <summary>Cuts this page into pages of the usual size. Returns null if its entries are invalid.</summary>
    public List<StorePage>? Split(out int entries)
    {
        var reader = new ByteReader(Entries);
        var (pages, start, above, last) = (new List<StorePage>(), 0, Above, Above);
        for (entries = 0; reader.Position < Entries.Length; entries++)
        {
            if (Math.Min(reader.Position - start, Entries.Length - reader.Position) >= MinBytes)
            {
                pages.Add(new(above, Entries[start..reader.Position]));
                (start, above) = (reader.Position, last);
            }
            var (key, _) = ReadEntry(ref reader);
            if (reader.Failed || string.CompareOrdinal(key, last) <= 0)
                return null;
            last = key;
        }
        pages.Add(new(above, Entries[start..]));
        return pages;
    }

    private static (string Key, Bytes Value) ReadEntry(ref ByteReader reader) =>
        (reader.Text(KeyValueLimits.Key), reader.Block(KeyValueLimits.Value));

    // Returns the range of a key's entry, or the empty range in which it belongs.
    private (int Start, int End, Bytes? Value) Locate(string key)
    {
        var reader = new ByteReader(Entries);
        for (var start = 0; start < Entries.Length; start = reader.Position)
        {
            var entry = ReadEntry(ref reader);
            if (string.CompareOrdinal(entry.Key, key) is >= 0 and var order)
                return order == 0 ? (start, reader.Position, entry.Value) : (start, start, null);
        }
        return (Entries.Length, Entries.Length, null);
    }
}
