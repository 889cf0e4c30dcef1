package io.rankmesh.internal.discovery;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import akka.actor.typed.ActorSystem;
import akka.actor.typed.javadsl.Behaviors;
import com.typesafe.config.ConfigFactory;
import io.rankmesh.MeshException;
import io.rankmesh.internal.launch.NodeConfig;
import io.rankmesh.testing.Waiting;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class AddressSourceTest {
  private static final ActorSystem<Void> SYSTEM =
      ActorSystem.create(
          Behaviors.empty(),
          "client",
          NodeConfig.detached()
              .over(
                  ConfigFactory.parseString(
                          """
                          akka.discovery.config.services.shop.endpoints = [
                            { host = "10.0.0.2", port = 4711 }, { host = "10.0.0.1" }, { host = "::1" }
                            { host = "0:0:0:0:0:0:0:1" }, { host = "[::1]" }
                          ]
                          """)
                      .withFallback(ConfigFactory.defaultApplication())));

  @AfterAll
  static void stop() {
    SYSTEM.terminate();
    Waiting.get(SYSTEM.getWhenTerminated());
  }

  @Test
  @DisplayName("SY-8: the configuration can list the control plane nodes")
  void findsNodesInTheConfiguration() {
    assertThat(Waiting.get(AddressSource.parse("config:shop").addresses(SYSTEM)))
        .containsExactly(
            "akka://mesh@10.0.0.1:25520", "akka://mesh@10.0.0.2:4711", "akka://mesh@[::1]:25520");
  }

  @Test
  void namesAServiceThatIsNotConfigured() {
    assertThat(AddressSource.parse("config:other").addresses(SYSTEM))
        .failsWithin(Waiting.LIMIT)
        .withThrowableThat()
        .withCauseInstanceOf(MeshException.class)
        .withMessageContaining(
            "config:other lists no addresses: correct the name, or add"
                + " akka.discovery.config.services.other.endpoints");
  }

  @Test
  void namesAMethodThatIsNotOnTheClassPath() {
    assertThat(AddressSource.parse("kubernetes:app=mesh").addresses(SYSTEM))
        .failsWithin(Waiting.LIMIT)
        .withThrowableThat()
        .withMessageContaining("kubernetes:app=mesh can't be looked up: ");
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "dns:mesh.example.org",
        "dns:mesh:25521",
        "kubernetes:app=mesh,tier in (a, b):4711",
        "dns:_mesh._tcp.example.org."
      })
  void acceptsNamesWithPorts(String source) {
    assertThat(AddressSource.parse(source)).hasToString(source);
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "",
        "mesh.example.org",
        "dns:",
        "dns:a:b",
        "dns:a:0",
        "dns:a:65536",
        "http://a",
        "seed:a"
      })
  void refusesOtherForms(String source) {
    assertThatThrownBy(() -> AddressSource.parse(source))
        .isInstanceOf(IllegalArgumentException.class)
        .hasMessageEndingWith("if it is not 25520, was " + source);
  }
}
