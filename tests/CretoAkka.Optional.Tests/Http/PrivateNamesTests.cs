using System.Reflection;
using System.Text;
using System.Text.Json;
using CretoAkka.Calls;
using Grpc.Net.Client;

namespace CretoAkka.Http.Tests;

/// <summary>Fails when .NET or gRPC changes a private name that the library uses to attribute failures.</summary>
public sealed class PrivateNamesTests
{
    private const BindingFlags All =
        BindingFlags.Instance | BindingFlags.Static | BindingFlags.Public | BindingFlags.NonPublic;

    [Theory]
    [InlineData(typeof(HttpClient), PrivateNames.SendsHttp1Body)]
    [InlineData(typeof(HttpClient), PrivateNames.SendsHttp2Body)]
    [InlineData(typeof(HttpClient), PrivateNames.SendsHttp3Body)]
    [InlineData(typeof(HttpClient), PrivateNames.WritesToHttp2Connection)]
    [InlineData(typeof(JsonSerializer), PrivateNames.DeserializesJson)]
    [InlineData(typeof(JsonSerializer), PrivateNames.ParsesJson)]
    [InlineData(typeof(GrpcChannel), PrivateNames.ReadsGrpcCredentials)]
    public void The_method_that_a_stack_trace_is_searched_for_exists(Type library, string name) => Assert.Contains(
        library.Assembly.GetTypes().SelectMany(type => type.GetMethods(All)),
        method => $"{method.DeclaringType!.Name}.{method.Name}".Contains(name, StringComparison.Ordinal));

    [Fact]
    public void The_exception_for_a_large_header_exists() =>
        Assert.Contains(typeof(HttpClient).Assembly.GetTypes(), type => type.Name == PrivateNames.HeaderDecodingError);

    [Theory]
    [InlineData(typeof(HttpClient), PrivateNames.ProtocolErrorText)]
    [InlineData(typeof(GrpcChannel), PrivateNames.DisposedGrpcCallText)]
    public void The_text_that_an_error_is_searched_for_is_in_its_library(Type library, string text) =>
        Assert.True(
            File.ReadAllBytes(library.Assembly.Location).AsSpan().IndexOf(Encoding.Unicode.GetBytes(text)) >= 0);
}
