package io.rankmesh;

import static io.rankmesh.testing.Waiting.get;
import static org.assertj.core.api.Assertions.assertThat;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import com.typesafe.config.ConfigValueFactory;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class LocalMeshTest {
  @Test
  void staysApartFromTheClusterOfItsApplication(@TempDir Path store) {
    Config application =
        ConfigFactory.parseString(
                """
                akka.cluster.seed-nodes = ["akka://shop@127.0.0.1:1"]
                akka.remote.artery.bind { hostname = "192.0.2.1", port = 1 }
                mesh.control-plane-nodes = 3
                """)
            .withValue("mesh.store.directory", ConfigValueFactory.fromAnyRef(store.toString()))
            .withFallback(ConfigFactory.defaultApplication());

    try (LocalMesh local = LocalMesh.start(1, application)) {
      get(local.mesh().createWorld(WorldSpec.named("w").withShape("slot=1")));

      assertThat(local.system().settings().config().getList("akka.cluster.seed-nodes")).isEmpty();
      assertThat(local.system().address().getHost()).contains("127.0.0.1");
    }
    assertThat(store).isEmptyDirectory();
  }

  @Test
  void closesAMeshThatHasJustBeenShutDown() {
    Config patient = ConfigFactory.parseString("mesh.client.control-plane-timeout = 1h");
    LocalMesh local = LocalMesh.start(1, patient.withFallback(ConfigFactory.defaultApplication()));

    get(local.mesh().admin().shutdown().thenRun(local::close));

    assertThat(local.system().getWhenTerminated().toCompletableFuture()).isDone();
  }
}
