using System.Globalization;
using Akka.Configuration;
using CretoAkka.Experiments.Traffic;
using CretoAkka.Replicas.Actors;
using CretoAkka.Sockets;

namespace CretoAkka.Experiments.Workers;

/// <summary>The configuration of a worker process: the library's defaults plus the remoting settings.</summary>
internal static class WorkerConfig
{
    public static Config Of(WorkerSpec spec)
    {
        var config = ConfigurationFactory.ParseString(string.Create(
            CultureInfo.InvariantCulture,
            $$"""
            akka {
              loggers = []
              loglevel = OFF
              stdout-loglevel = OFF
              log-dead-letters = off
              log-dead-letters-during-shutdown = off
              actor {
                provider = remote
                serializers {
                  vote = "{{Name(typeof(VoteSerializer))}}"
                  pbft = "{{Name(typeof(ProtocolFrameSerializer))}}"
                }
                serialization-bindings {
                  "{{Name(typeof(Vote))}}" = vote
                  "{{Name(typeof(ProtocolFrame))}}" = pbft
                  "{{Name(typeof(RequestCall))}}" = pbft
                  "{{Name(typeof(RequestTaken))}}" = pbft
                }
              }
              remote {
                retry-gate-closed-for = 1s
                log-remote-lifecycle-events = off
                dot-netty.tcp {
                  hostname = "127.0.0.1"
                  port = {{spec.Port}}
                  {{PublicPort(spec)}}
                  {{(spec.UsesSockets ? $"transport-class = \"{Name(typeof(SocketTransport))}\"" : "")}}
                  batching.enabled = off
                  client-socket-worker-pool { pool-size-min = 1, pool-size-max = 2 }
                  server-socket-worker-pool { pool-size-min = 1, pool-size-max = 2 }
                }
              }
            }
            """));
        return spec.Way == Way.Naive
            ? ConfigurationFactory.ParseString(NaiveWay.Settings).WithFallback(config)
            : config;
    }

    private static string PublicPort(WorkerSpec spec) => spec.PublicPort is { } port
        ? string.Create(CultureInfo.InvariantCulture, $"public-hostname = \"127.0.0.1\", public-port = {port}")
        : "";

    private static string Name(Type type) => $"{type.FullName}, {type.Assembly.GetName().Name}";
}
