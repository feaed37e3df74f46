using System.Buffers.Binary;
using System.Reflection;
using System.Reflection.Metadata;

namespace CretoAkka.Payloads;

/// <summary>
/// Inspects the IL of a constructor or a setter to prove that it only stores parameters and constants in the fields of
/// its object. An empty collection counts as a constant.
/// </summary>
/// <remarks>
/// It interprets the IL without real values. Each entry of the stack is the position of a parameter of the inspected
/// method, <see cref="This"/> or <see cref="Constant"/>. Calls of the object's constructors and setters are followed.
/// </remarks>
internal sealed class FieldStores(MethodBase method, int[] arguments, Dictionary<FieldInfo, int> stores, int depth)
{
    /// <summary>Stands for a value that comes from no parameter.</summary>
    public const int Constant = -2;

    private const int This = -1;

    // A setter may call itself.
    private const int MaxDepth = 32;

    private readonly byte[] _code = method.GetMethodBody()?.GetILAsByteArray() ?? [];
    private readonly Stack<int> _stack = [];
    private readonly Dictionary<int, int> _locals = [];
    private int _at;

    private Type[] Generics => method.DeclaringType!.GenericTypeArguments;

    /// <summary>
    /// Maps each field to the position of the parameter that is stored in it, or to <see cref="Constant"/>. Returns
    /// null if the method does anything else.
    /// </summary>
    public static IReadOnlyDictionary<FieldInfo, int>? Of(MethodBase method)
    {
        var stores = new Dictionary<FieldInfo, int>();
        int[] arguments = [This, .. method.GetParameters().Select(parameter => parameter.Position)];
        return new FieldStores(method, arguments, stores, depth: 0).TryRun() ? stores : null;
    }

    /// <summary>Returns whether a method stores parameters and nothing else.</summary>
    public static bool OnlyCopies(MethodBase method) => Of(method) is { } stores && !stores.Values.Contains(Constant);

    private bool TryRun()
    {
        var isValid = _code.Length > 0 && depth < MaxDepth;
        while (isValid && _at < _code.Length)
            isValid = TryStep((ILOpCode)_code[_at++]);
        return isValid;
    }

    private bool TryStep(ILOpCode code) => code switch
    {
        ILOpCode.Nop or ILOpCode.Ret => true,
        >= ILOpCode.Ldarg_0 and <= ILOpCode.Ldarg_3 => Push(arguments[code - ILOpCode.Ldarg_0]),
        ILOpCode.Ldarg_s => Push(arguments[_code[_at++]]),
        >= ILOpCode.Ldloc_0 and <= ILOpCode.Ldloc_3 => LoadLocal(code - ILOpCode.Ldloc_0),
        ILOpCode.Ldloc_s => LoadLocal(_code[_at++]),
        >= ILOpCode.Stloc_0 and <= ILOpCode.Stloc_3 => StoreLocal(code - ILOpCode.Stloc_0),
        ILOpCode.Stloc_s => StoreLocal(_code[_at++]),
        ILOpCode.Dup => Push(_stack.Peek()),
        >= ILOpCode.Ldnull and <= ILOpCode.Ldc_i4_8 => Push(Constant),
        ILOpCode.Ldc_i4_s => Push(Constant, operandBytes: 1),
        ILOpCode.Ldc_i4 or ILOpCode.Ldc_r4 or ILOpCode.Ldstr => Push(Constant, operandBytes: 4),
        ILOpCode.Ldc_i8 or ILOpCode.Ldc_r8 => Push(Constant, operandBytes: 8),
        ILOpCode.Conv_i8 or ILOpCode.Conv_u8 => _stack.Peek() == Constant,
        ILOpCode.Ldsfld => MemberTypes.IsOfRuntime(ReadField().DeclaringType!) && Push(Constant),
        ILOpCode.Stfld => Pop(2) is [This, not This and var value] && StoreField(value),
        ILOpCode.Ldflda => Pop(1) is [This] && StoreField(Constant) && TrySkipInitobj(),
        ILOpCode.Ldloca_s => Push(Constant) && StoreLocal(_code[_at++]) && TrySkipInitobj(),
        ILOpCode.Newobj => TryCreate(ReadMethod()),
        ILOpCode.Call => TryCall(ReadMethod()),
        _ => false,
    };

    private bool TryCall(MethodBase next)
    {
        if (next.IsStatic)
            return next is MethodInfo { Name: "Empty" or "Create" } && TryCreate(next);
        return (next.IsConstructor || next.Name.StartsWith("set_", StringComparison.Ordinal))
            && Pop(next.GetParameters().Length + 1) is [This, ..] passed
            && (next.DeclaringType == typeof(object) || new FieldStores(next, passed, stores, depth + 1).TryRun());
    }

    private bool TryCreate(MethodBase factory) => MemberTypes.IsOfRuntime(factory.DeclaringType!)
        && ((factory as MethodInfo)?.ReturnType ?? factory.DeclaringType) is { } created
        && MemberTypes.IsValue(Nullable.GetUnderlyingType(created) ?? created)
        && Pop(factory.GetParameters().Length).All(argument => argument == Constant)
        && Push(Constant);

    // The compiler stores a default value by taking the address of the variable, and clearing it.
    private bool TrySkipInitobj()
    {
        var next = (ILOpCode)BinaryPrimitives.ReadUInt16BigEndian(_code.AsSpan(_at));
        _at += sizeof(ushort) + sizeof(int);
        return next == ILOpCode.Initobj;
    }

    private bool LoadLocal(int index) => Push(_locals.GetValueOrDefault(index, Constant));

    private bool StoreLocal(int index)
    {
        _locals[index] = _stack.Pop();
        return true;
    }

    private bool StoreField(int value)
    {
        stores[StateFields.Behind(ReadField())!] = value;
        return true;
    }

    private bool Push(int value, int operandBytes = 0)
    {
        _stack.Push(value);
        _at += operandBytes;
        return true;
    }

    private int[] Pop(int count) => [.. Enumerable.Range(0, count).Select(_ => _stack.Pop()).Reverse()];

    private FieldInfo ReadField() => method.Module.ResolveField(ReadToken(), Generics, null)!;

    private MethodBase ReadMethod() => method.Module.ResolveMethod(ReadToken(), Generics, null)!;

    private int ReadToken()
    {
        _at += sizeof(int);
        return BinaryPrimitives.ReadInt32LittleEndian(_code.AsSpan(_at - sizeof(int)));
    }
}
