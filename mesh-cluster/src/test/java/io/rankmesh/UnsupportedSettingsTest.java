package io.rankmesh;

import static io.rankmesh.testing.Waiting.get;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;
import static org.assertj.core.api.Assertions.assertThatNoException;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import akka.actor.typed.ActorSystem;
import akka.actor.typed.javadsl.Behaviors;
import com.typesafe.config.ConfigFactory;
import io.rankmesh.internal.launch.NodeConfig;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class UnsupportedSettingsTest {
  private final NodeConfig host = NodeConfig.withRoles(MeshRoles.HOST);

  @ParameterizedTest
  @ValueSource(
      strings = {
        "akka.actor.deployment.\"/**\" = { mailbox = bounded }",
        "akka.actor.deployment.\"/*\" = { dispatcher = own }",
        "akka.actor.deployment.\"/*/worker\" = { mailbox = bounded }",
        "akka.actor.deployment.\"/mesh-proc/worker\" = { mailbox = bounded }",
        "akka.actor.serialization-bindings.\"java.lang.Record\" = jackson-json",
        "akka.stream.materializer.mailbox.mailbox-type = akka.dispatch.BoundedMailbox",
        "akka.serialization.jackson.jackson-modules = []",
        "akka.actor.default-mailbox.mailbox-type = akka.dispatch.NonBlockingBoundedMailbox",
        "akka.actor.serialize-creators = on",
        "akka.scheduler.tick-duration = 2s",
        "akka.coordinated-shutdown.phases.before-cluster-shutdown.enabled = off",
        "akka.remote.artery.enabled = off",
        "akka.remote.artery.untrusted-mode = on",
        "akka.remote.artery.advanced.maximum-frame-size = 128 KiB",
        "akka.cluster.multi-data-center.self-data-center = east"
      })
  void aDedicatedNodeRefusesASettingByName(String setting) {
    assertThatIllegalArgumentException()
        .isThrownBy(() -> host.over(ConfigFactory.parseString(setting)))
        .withMessageContaining(setting.substring(0, setting.indexOf('=')));
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "akka.actor.deployment.\"/orders/**\".mailbox = bounded",
        "akka.actor.deployment.\"/order*\".mailbox = bounded",
        "akka.actor.deployment.\"/*/workers\".router = round-robin-pool"
      })
  void deploymentsOfTheApplicationsActorsAreAccepted(String setting) {
    assertThatNoException().isThrownBy(() -> host.over(ConfigFactory.parseString(setting)));
  }

  @Test
  void anApplicationLearnsOfAllProblemsWhenItEmbedsOrAttaches() {
    String settings =
        """
        akka.actor { provider = cluster, serialize-messages = on }
        akka.remote.artery { untrusted-mode = on, canonical { hostname = "127.0.0.1", port = 0 } }
        """;
    String[] expected = {"serialize-messages = on", "+= \"io.rankmesh.\"", "untrusted-mode = on"};
    ActorSystem<Void> shop =
        ActorSystem.create(
            Behaviors.empty(),
            "shop",
            ConfigFactory.parseString(settings).withFallback(ConfigFactory.load()));
    try {
      assertThatThrownBy(() -> Mesh.get(shop)).hasMessageContainingAll(expected);
      assertThatThrownBy(() -> get(Mesh.attach(shop, List.of(shop.address().toString()))))
          .hasMessageContainingAll(expected);
    } finally {
      shop.terminate();
      get(shop.getWhenTerminated());
    }
  }
}
