package io.rankmesh.internal.launch;

import static io.rankmesh.testing.Waiting.get;
import static org.assertj.core.api.Assertions.assertThat;

import akka.actor.typed.ActorRef;
import akka.actor.typed.ActorRefResolver;
import akka.actor.typed.ActorSystem;
import akka.actor.typed.javadsl.AskPattern;
import akka.actor.typed.javadsl.Behaviors;
import com.typesafe.config.ConfigFactory;
import io.rankmesh.internal.settings.Addresses;
import io.rankmesh.internal.subprocess.environment.ProcEnvironment;
import io.rankmesh.protocol.host.ClusterNode;
import io.rankmesh.protocol.proc.MeshAgentMessage;
import io.rankmesh.protocol.proc.MeshAgentMessage.ConfigureReply;
import io.rankmesh.protocol.proc.ProcMessage;
import io.rankmesh.testing.Waiting;
import io.rankmesh.topology.ProcAddress;
import io.rankmesh.topology.ProcId;
import io.rankmesh.topology.Rank;
import io.rankmesh.topology.Shape;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Test;

class ConfiguredProcTest {
  @Test
  @DisplayName("PA-1, PA-2: with mesh.proc.advanced.join = off, a proc waits for Configure")
  void aProcWaitsForItsConfigure() {
    ActorSystem<Void> system =
        ActorSystem.create(
            Behaviors.empty(),
            Addresses.SYSTEM_NAME,
            NodeConfig.detached()
                .withAddress("127.0.0.1", 0)
                .over(
                    ConfigFactory.parseString("mesh.proc.advanced.join = off")
                        .withFallback(ConfigFactory.defaultApplication())));
    try {
      String address = system.address().toString();
      ProcEnvironment environment =
          new ProcEnvironment(
              ProcId.parse("train[1]"),
              1,
              new ClusterNode(address, 1),
              Shape.parse("slot=2"),
              0,
              false);
      ProcNode.startAgent(
          system, environment, MeshNode.actorTypes(system), environment.proc(), 0, code -> {});
      ActorRef<ProcMessage> agent =
          ActorRefResolver.get(system).resolveActorRef(address + "/system/mesh-proc");

      assertThat(ask(system, agent, MeshAgentMessage.Status::new))
          .isInstanceOf(ConfigureReply.NotConfigured.class);
      assertThat(
              ask(
                  system,
                  agent,
                  replyTo ->
                      new MeshAgentMessage.Configure(
                          new Rank(7),
                          new ProcAddress(address + "/system/forwarder"),
                          Optional.empty(),
                          Map.of(),
                          true,
                          replyTo)))
          .isEqualTo(new ConfigureReply.Configured(new Rank(7)));
    } finally {
      system.terminate();
      get(system.getWhenTerminated());
    }
  }

  private static ConfigureReply ask(
      ActorSystem<?> system,
      ActorRef<ProcMessage> agent,
      Function<ActorRef<ConfigureReply>, ProcMessage> request) {
    return get(
        AskPattern.<ProcMessage, ConfigureReply>ask(
            agent, request::apply, Waiting.LIMIT, system.scheduler()));
  }
}
