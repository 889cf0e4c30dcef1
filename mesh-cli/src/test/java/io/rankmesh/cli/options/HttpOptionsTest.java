package io.rankmesh.cli.options;

import static org.assertj.core.api.Assertions.assertThat;

import akka.actor.typed.ActorSystem;
import akka.actor.typed.javadsl.Behaviors;
import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import io.rankmesh.Mesh;
import io.rankmesh.http.MeshHttp;
import io.rankmesh.internal.launch.NodeConfig;
import io.rankmesh.internal.settings.Addresses;
import io.rankmesh.testing.Waiting;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class HttpOptionsTest {
  private static ActorSystem<Void> node;

  @BeforeAll
  static void startNode() {
    Config settings =
        ConfigFactory.parseString("mesh.http.address = 0")
            .withFallback(ConfigFactory.defaultApplication());
    node =
        ActorSystem.create(
            Behaviors.empty(),
            Addresses.SYSTEM_NAME,
            NodeConfig.withRoles().withAddress("127.0.0.1", 0).over(settings));
  }

  @AfterAll
  static void stopNode() {
    node.terminate();
    Waiting.get(node.getWhenTerminated());
  }

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  @DisplayName("SY-9: a command prints the HTTP token only to a terminal")
  void onlyATerminalGetsTheToken(boolean isTerminal) {
    List<String> lines = new ArrayList<>();

    try (MeshHttp server =
        HttpOptions.serve(Mesh.get(node), lines::add, () -> isTerminal).orElseThrow()) {
      assertThat(lines)
          .filteredOn(line -> line.contains(server.token()))
          .hasSize(isTerminal ? 1 : 0)
          .noneMatch(line -> line.contains("://"));
    }
  }
}
