package io.rankmesh;

import static io.rankmesh.testing.Waiting.get;
import static org.assertj.core.api.Assertions.assertThat;

import com.typesafe.config.ConfigFactory;
import io.rankmesh.admin.SnapshotFilter;
import io.rankmesh.internal.launch.LocalMesh;
import io.rankmesh.testing.ReservedPorts;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** An attached application whose contact ends. */
@Tag("faults")
class RestartedContactTest {
  private static final String ADDRESS = "akka://mesh@127.0.0.1:";

  private final int port = ReservedPorts.next();
  private final int firstPort = ReservedPorts.next();
  private final Outside outside = new Outside();

  @AfterEach
  void close() {
    outside.close();
  }

  private static LocalMesh start(int port) {
    return LocalMesh.start(1, port, ConfigFactory.defaultApplication(), MeshSetup.withActorTypes());
  }

  private static void assertAnswers(Mesh mesh) {
    assertThat(get(mesh.snapshot(SnapshotFilter.all())).worlds()).isEmpty();
  }

  @Test
  @DisplayName("an application uses its contact again when that node was restarted")
  void usesARestartedContact() {
    Mesh mesh;
    try (LocalMesh before = start(port)) {
      mesh =
          get(
              Mesh.attach(
                  outside.client("remote", Nodes.QUICK_RETRY), List.of(before.mesh().address())));
      assertAnswers(mesh);
    }

    try (LocalMesh restarted = start(port)) {
      assertAnswers(restarted.mesh());
      assertAnswers(mesh);
    }
  }

  @Test
  @DisplayName("an application uses another contact when the first one has terminated")
  void usesAnotherContact() {
    Mesh mesh;
    try (LocalMesh first = start(firstPort)) {
      List<String> contacts = List.of(first.mesh().address(), ADDRESS + port);
      mesh = get(Mesh.attach(outside.client("remote", Nodes.QUICK_RETRY), contacts));
      assertAnswers(mesh);
    }

    try (LocalMesh other = start(port)) {
      assertAnswers(other.mesh());
      assertAnswers(mesh);
    }
  }
}
