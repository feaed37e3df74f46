using System.Reflection;
using CretoAkka.Tests.Support;

namespace CretoAkka.Tests.Peers;

public sealed class NullArgumentTests : CircuitTestKit
{
    private static readonly NullabilityInfoContext Nullability = new();

    public static TheoryData<string, int> Parameters
    {
        get
        {
            var data = new TheoryData<string, int>();
            foreach (var method in Methods())
            {
                foreach (var parameter in method.GetParameters().Where(MayNotBeNull))
                    data.Add(method.ToString()!, parameter.Position);
            }
            return data;
        }
    }

    [Theory, MemberData(nameof(Parameters))]
    public async Task A_null_argument_is_refused_by_name_and_changes_nothing(string signature, int position)
    {
        var method = Methods().Single(m => m.ToString() == signature);
        var needed = method.GetParameters()[position];
        if (method.IsGenericMethodDefinition)
            method = method.MakeGenericMethod([.. method.GetGenericArguments().Select(_ => typeof(string))]);
        object?[] arguments = [.. method.GetParameters().Select(p => p.Position == position ? null : ValueFor(p))];

        var thrown = await Assert.ThrowsAsync<ArgumentNullException>(() => InvokeAsync(method, arguments));

        Assert.Equal(needed.Name, thrown.ParamName, ignoreCase: true);
        Assert.Empty(Circuits.GetPeers());
    }

    private async Task InvokeAsync(MethodInfo method, object?[] arguments)
    {
        var options = BindingFlags.DoNotWrapExceptions;
        var result = method.Invoke(method.IsStatic ? null : Circuits, options, binder: null, arguments, culture: null);
        if (result is Task task)
            await task;
        else if (result?.GetType().GetMethod(nameof(ValueTask.AsTask)) is { } asTask)
            await (Task)asTask.Invoke(result, null)!;
    }

    private static IEnumerable<MethodInfo> Methods() =>
        typeof(PeerCircuits).GetMethods(BindingFlags.Public | BindingFlags.Instance | BindingFlags.Static)
            .Where(method => method.DeclaringType == typeof(PeerCircuits) && !method.IsSpecialName);

    private static bool MayNotBeNull(ParameterInfo parameter) =>
        !parameter.ParameterType.IsValueType && !parameter.IsOut && !parameter.ParameterType.IsGenericParameter
        && Nullability.Create(parameter).WriteState == NullabilityState.NotNull;

    private object? ValueFor(ParameterInfo parameter) => parameter.ParameterType switch
    {
        var t when t == typeof(PeerId) => (PeerId)"b",
        var t when t == typeof(Akka.Actor.ActorSystem) => Sys,
        var t when t == typeof(Akka.Actor.IActorRef) => TestActor,
        var t when t == typeof(string) => "akka.tcp://b@127.0.0.1:1/user/b",
        var t when t == typeof(object) => "payload",
        { IsValueType: true } t => Activator.CreateInstance(t),
        _ when parameter.HasDefaultValue => parameter.DefaultValue,
        _ => null,
    };
}
