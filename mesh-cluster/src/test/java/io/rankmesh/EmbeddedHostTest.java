package io.rankmesh;

import static io.rankmesh.testing.Waiting.get;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import akka.actor.typed.ActorSystem;
import akka.actor.typed.javadsl.Behaviors;
import com.typesafe.config.ConfigFactory;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A host in an application that uses plain TCP on the loopback address. */
class EmbeddedHostTest {
  private static final String SETTINGS =
      """
      akka.actor.provider = cluster
      akka.cluster.roles = [mesh-system, mesh-host]
      akka.remote.artery.canonical { hostname = "127.0.0.1", port = 0 }
      """;

  private final ActorSystem<Void> shop =
      ActorSystem.create(
          Behaviors.empty(),
          "shop",
          ConfigFactory.parseString(SETTINGS).withFallback(ConfigFactory.load()));

  @AfterEach
  void stop() {
    shop.terminate();
    get(shop.getWhenTerminated());
  }

  @Test
  @DisplayName("HA-15: the creator of a refused world learns which setting allows it")
  void theRefusalReachesTheCaller(@TempDir Path directory) {
    Mesh mesh = Mesh.get(shop);
    Nodes.join(shop);
    String file = directory.resolve("touched").toString();

    for (WorldSpec spec :
        List.of(
            WorldSpec.named("program").withProgram("touch", file),
            WorldSpec.named("respawned").withProgram("touch", file).withRespawn(),
            WorldSpec.named("restarted").withProgram("touch", file).withRestartAll(),
            WorldSpec.named("options").withJvmProcs("-Xlog:gc:" + file),
            WorldSpec.named("shipped").withJvmProcs().withCode(directory))) {
      assertThatThrownBy(() -> get(mesh.createWorld(spec)), "world %s", spec.id())
          .hasMessageContaining("set mesh.host.accept-code = on");
    }

    assertThat(directory).isEmptyDirectory();
    assertThat(get(mesh.createWorld(WorldSpec.named("own").withLocalProcs())).procs()).hasSize(1);
  }
}
