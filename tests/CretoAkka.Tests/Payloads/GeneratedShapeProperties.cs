using System.Reflection;
using System.Reflection.Emit;
using System.Runtime.CompilerServices;
using System.Text.Json.Serialization;
using CretoAkka.Payloads;
using CsCheck;

namespace CretoAkka.Tests.Payloads;

/// <summary>Classes and structs that are generated with own, inherited and nested state of every kind.</summary>
[Trait("Rule", "failure-detection")]
[Trait("Category", "Long")]
[Trait("Category", "CpuBound")]
public sealed class GeneratedShapeProperties : CodecTest
{
    private static readonly Gen<Member> Members = Gen.Select(
        Gen.Bool, Gen.Bool, Gen.Bool, Gen.Int[0, 3], Gen.Int[0, 3], Gen.Int[0, 2],
        (isProperty, isPublic, isReadOnly, included, parameter, value) =>
            new Member(isProperty, isPublic, isReadOnly, included == 0, isPublic && parameter == 0, value));

    private readonly ModuleBuilder _module = AssemblyBuilder
        .DefineDynamicAssembly(new AssemblyName("Shapes"), AssemblyBuilderAccess.Run).DefineDynamicModule("Shapes");

    private int _types;

    private enum Place { Class, Struct, BaseClass, Nested }

    [Fact]
    public void A_message_of_any_shape_arrives_equal_in_every_field_or_is_refused()
    {
        var (arrived, refused) = (0, 0);
        Gen.Select(Gen.Enum<Place>(), Members.Array[1, 4]).Seeded().Sample((place, members) =>
        {
            if (place == Place.BaseClass)
                members = Array.ConvertAll(members, one => one with { IsParameter = false });
            var type = Define(place == Place.Struct, members);
            var actual = place == Place.BaseClass ? Derive(type) : type;
            var holder = RuntimeHelpers.GetUninitializedObject(actual);
            foreach (var (i, member) in members.Index())
                FieldOf(type, i, member).SetValue(holder, member.Value);
            var message = place == Place.Nested
                ? Activator.CreateInstance(typeof(Tuple<>).MakeGenericType(type), holder)!
                : holder;
            var codec = new PayloadCodec(Node, 100_000, MessageTable.Empty.With(actual, message.GetType()));

            var isSent = codec.TryWrite(message, isPlain: false, out _, out var refusal);

            Assert.True(isSent == Array.TrueForAll(members, one => one.IsSent || one.Value == 0), refusal);
            _ = isSent ? arrived++ : refused++;
            var read = isSent ? codec.Read(Write(codec, message)) : null;
            foreach (var (i, member) in members.Index().Where(_ => isSent))
                Assert.Equal(member.Value, FieldOf(type, i, member).GetValue((read as ITuple)?[0] ?? read));
        }, iter: 600, threads: 1);

        Assert.True(arrived > 100 && refused > 100, $"{arrived} arrived, {refused} refused");
    }

    private static string FieldName(int i, Member member) => member.IsProperty ? $"<M{i}>k__BackingField" : $"M{i}";

    private static FieldInfo FieldOf(Type type, int i, Member member) =>
        type.GetField(FieldName(i, member), BindingFlags.Instance | BindingFlags.Public | BindingFlags.NonPublic)!;

    private static CustomAttributeBuilder Mark<T>() => new(typeof(T).GetConstructor([])!, []);

    private Type Derive(Type from)
    {
        var type = _module.DefineType($"Shape{++_types}", TypeAttributes.Public, from);
        type.DefineDefaultConstructor(MethodAttributes.Public);
        return type.CreateType();
    }

    private Type Define(bool isStruct, Member[] members)
    {
        var type = _module.DefineType(
            $"Shape{++_types}",
            TypeAttributes.Public | (isStruct ? TypeAttributes.Sealed : default),
            isStruct ? typeof(ValueType) : typeof(object));
        var fields = members.Select((member, i) => Define(type, i, member)).ToArray();
        var parameters = members.Index().Where(m => m.Item.IsParameter).Select(m => m.Index).ToArray();
        var constructor = type.DefineConstructor(
            MethodAttributes.Public, CallingConventions.Standard, [.. parameters.Select(_ => typeof(int))]);
        var code = constructor.GetILGenerator();
        foreach (var (position, i) in parameters.Index())
        {
            constructor.DefineParameter(position + 1, ParameterAttributes.None, $"M{i}");
            code.Emit(OpCodes.Ldarg_0);
            code.Emit(OpCodes.Ldarg_S, (byte)(position + 1));
            code.Emit(OpCodes.Stfld, fields[i]);
        }
        code.Emit(OpCodes.Ret);
        return type.CreateType();
    }

    private static FieldBuilder Define(TypeBuilder type, int i, Member member)
    {
        var access = member is { IsProperty: false, IsPublic: true } ? FieldAttributes.Public : FieldAttributes.Private;
        var field = type.DefineField(
            FieldName(i, member), typeof(int), access | (member.IsReadOnly ? FieldAttributes.InitOnly : default));
        Action<CustomAttributeBuilder> mark = field.SetCustomAttribute;
        if (member.IsProperty)
        {
            var property = type.DefineProperty($"M{i}", PropertyAttributes.None, typeof(int), []);
            property.SetGetMethod(Accessor($"get_M{i}", typeof(int), [], OpCodes.Ldfld));
            if (!member.IsReadOnly)
                property.SetSetMethod(Accessor($"set_M{i}", typeof(void), [typeof(int)], OpCodes.Stfld));
            mark = property.SetCustomAttribute;
        }
        if (member.IsIncluded)
            mark(Mark<JsonIncludeAttribute>());
        return field;

        MethodBuilder Accessor(string name, Type result, Type[] parameters, OpCode operation)
        {
            var method = type.DefineMethod(
                name,
                MethodAttributes.SpecialName | (member.IsPublic ? MethodAttributes.Public : MethodAttributes.Private),
                result,
                parameters);
            method.SetCustomAttribute(Mark<CompilerGeneratedAttribute>());
            var code = method.GetILGenerator();
            code.Emit(OpCodes.Ldarg_0);
            if (parameters.Length > 0)
                code.Emit(OpCodes.Ldarg_1);
            code.Emit(operation, field);
            code.Emit(OpCodes.Ret);
            return method;
        }
    }

    private sealed record Member(
        bool IsProperty, bool IsPublic, bool IsReadOnly, bool IsIncluded, bool IsParameter, int Value)
    {
        public bool IsSent => IsIncluded || IsParameter || (IsPublic && !IsReadOnly);
    }
}
