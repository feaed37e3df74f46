#pragma warning disable IDE0130 // The compiler looks for the attribute in this namespace.
namespace System.Runtime.CompilerServices;

/// <summary>Makes the compiler leave an async method to the runtime, as <c>runtime-async=on</c> does for all.</summary>
[AttributeUsage(AttributeTargets.Method)]
internal sealed class RuntimeAsyncMethodGenerationAttribute(bool runtimeAsync) : Attribute
{
    public bool RuntimeAsync => runtimeAsync;
}
