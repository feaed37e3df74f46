using System.Net.Sockets;
using System.Runtime.InteropServices;

namespace CretoAkka.Sockets.Tests.Support;

/// <summary>Makes Linux drop the packets for a socket, as a firewall would. This needs no privileges.</summary>
internal static class PacketFilter
{
    private const int SocketLevel = 1, Attach = 26, Detach = 27;

    // The BPF program has one instruction, "return 0".
    public static void DropAll(Socket socket)
    {
        var program = GC.AllocateArray<byte>(8, pinned: true);
        program[0] = 6;
        nint[] header = [1, Marshal.UnsafeAddrOfPinnedArrayElement(program, 0)];
        socket.SetRawSocketOption(SocketLevel, Attach, MemoryMarshal.AsBytes(header.AsSpan()));
        GC.KeepAlive(program);
    }

    public static void Remove(Socket socket) => socket.SetRawSocketOption(SocketLevel, Detach, new byte[sizeof(int)]);
}
