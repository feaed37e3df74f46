using System.Buffers.Binary;
using System.Reflection;
using System.Reflection.Metadata;

namespace CretoAkka.Payloads;

/// <summary>
/// Inspects the IL of a constructor to prove that it only copies parameters into fields, like the constructor of a
/// positional record. The sender of such a message need not deserialize a copy to check that it arrives unchanged.
/// </summary>
internal static class ConstructorCopies
{
    private const int This = -1;

    /// <summary>
    /// Maps each field to the position of the parameter that is copied into it. Returns null if the constructor does
    /// anything else.
    /// </summary>
    public static IReadOnlyDictionary<FieldInfo, int>? Of(ConstructorInfo constructor)
    {
        var copies = new Dictionary<FieldInfo, int>();
        int[] arguments = [This, .. constructor.GetParameters().Select(parameter => parameter.Position)];
        return TryInterpret(constructor, arguments, copies) ? copies : null;
    }

    // Interprets the IL without real values. Each stack entry says which parameter of the inspected constructor it
    // holds: the parameter's position, or This. A call to a base or sibling constructor is followed recursively.
    private static bool TryInterpret(MethodBase constructor, int[] arguments, Dictionary<FieldInfo, int> copies)
    {
        if (constructor.GetMethodBody()?.GetILAsByteArray() is not { } code)
            return false;
        var (module, generics) = (constructor.Module, constructor.DeclaringType!.GenericTypeArguments);
        var stack = new Stack<int>();
        for (var at = 0; at < code.Length;)
        {
            switch ((ILOpCode)code[at++])
            {
                case ILOpCode.Nop or ILOpCode.Ret:
                    break;
                case >= ILOpCode.Ldarg_0 and <= ILOpCode.Ldarg_3 and var load:
                    stack.Push(arguments[load - ILOpCode.Ldarg_0]);
                    break;
                case ILOpCode.Ldarg_s:
                    stack.Push(arguments[code[at++]]);
                    break;
                case ILOpCode.Stfld when Pop(stack, 2) is [This, var parameter]:
                    copies[StateFields.Behind(module.ResolveField(Token(code, ref at), generics, null))!] = parameter;
                    break;
                case ILOpCode.Call
                    when module.ResolveMethod(Token(code, ref at), generics, null) is ConstructorInfo next
                    && Pop(stack, next.GetParameters().Length + 1) is [This, ..] passed
                    && (next.DeclaringType == typeof(object) || TryInterpret(next, passed, copies)):
                    break;
                default:
                    return false;
            }
        }
        return true;
    }

    private static int[] Pop(Stack<int> stack, int count) =>
        [.. Enumerable.Range(0, count).Select(_ => stack.Pop()).Reverse()];

    private static int Token(byte[] code, ref int at)
    {
        at += sizeof(int);
        return BinaryPrimitives.ReadInt32LittleEndian(code.AsSpan(at - sizeof(int)));
    }
}
