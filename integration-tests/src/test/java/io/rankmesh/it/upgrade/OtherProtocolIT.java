package io.rankmesh.it.upgrade;

import static org.assertj.core.api.Assertions.assertThat;

import com.typesafe.config.ConfigFactory;
import io.rankmesh.internal.membership.MeshVersion;
import io.rankmesh.it.RunningMesh;
import io.rankmesh.it.program.Installation;
import io.rankmesh.it.program.Program;
import io.rankmesh.it.program.Signal;
import io.rankmesh.testing.ReservedPorts;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Nodes and commands of a version that can't work with the others. */
@Tag("faults")
class OtherProtocolIT {
  /** A refused node asks its seed for its version within one phase of its shutdown. */
  private static final Installation OTHER =
      Installation.current()
          .with(
              "mesh.release=9.9.0",
              "mesh.protocol=99",
              "akka.coordinated-shutdown.default-phase-timeout=1m");

  @AutoClose private static RunningMesh mesh;

  @TempDir private Path directory;

  @BeforeAll
  static void start() {
    mesh = new RunningMesh();
    mesh.awaitHost(mesh.host());
  }

  private static String refusal(String seed) {
    MeshVersion own = MeshVersion.of(ConfigFactory.defaultReference());
    String name = own.toString().replaceFirst(" \\(.*", "");
    return "%s has %s, which can't work with mesh 9.9.0 (protocol 99) here; install %s"
        .formatted(seed, own, name);
  }

  @ParameterizedTest
  @DisplayName("SY-7: the mesh refuses a node with another protocol, and goes on without a change")
  @ValueSource(strings = {"host", "system"})
  void refusesNodes(String kind) {
    List<String> before = mesh.nodes();
    List<String> log = mesh.host().stderr().lines();
    try (Program node = OTHER.start(kind, "--port=0", "--seed", mesh.seed())) {
      assertThat(node.awaitExit()).isEqualTo(1);
      String address =
          node.stdout().awaitLine(kind + " is listening at ").replaceAll(".* at |,.*", "");
      assertThat(node.stderr().lines())
          .filteredOn(line -> !line.contains(": waiting for "))
          .containsExactly(kind + " at " + address + ": " + refusal(mesh.seed()) + "; restart it");
    }
    assertThat(mesh.nodes()).isEqualTo(before);
    assertThat(mesh.host().stderr().lines()).isEqualTo(log);
  }

  @Test
  @DisplayName("SY-7: commands with another protocol are refused")
  void refusesCommands() {
    try (Program command = OTHER.start("world", "list", "--seed", mesh.seed())) {
      assertThat(command.awaitExit()).isEqualTo(1);
      assertThat(command.stderr().lines())
          .containsExactly("mesh world list: " + refusal(mesh.seed()));
    }
  }

  @Test
  @DisplayName("SY-7: a control plane node that was refused has not changed its store")
  void keepsTheStoreOfARefusedNode() {
    String store = "--store=" + directory;
    String seed = "--seed=" + mesh.seed();
    String port = "--port=" + ReservedPorts.next();
    try (Program node = Program.mesh("system", port, store)) {
      RunningMesh.addressOf("system", node);
      node.send(Signal.TERM);
      assertThat(node.awaitExit()).isEqualTo(Signal.TERM.exitCode());
    }
    try (Program node = OTHER.start("system", port, store, seed)) {
      assertThat(node.awaitExit()).isEqualTo(1);
      assertThat(node.stderr().text()).contains("which can't work with mesh 9.9.0");
    }
    try (Program node = Program.mesh("system", port, store)) {
      RunningMesh.addressOf("system", node);
    }
  }
}
