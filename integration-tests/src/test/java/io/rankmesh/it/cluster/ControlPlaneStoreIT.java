package io.rankmesh.it.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import io.rankmesh.it.program.Program;
import io.rankmesh.testing.ReservedPorts;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A {@code mesh system} that can't use its store. */
@Tag("faults")
class ControlPlaneStoreIT {
  @TempDir private Path directory;

  @Test
  @DisplayName("SA-19: a control plane does not start with a damaged store, and names the file")
  void refusesADamagedStore() throws IOException {
    Path store = Files.createDirectory(directory.resolve("store"));
    Path term = Files.writeString(store.resolve("mesh-term"), "");

    try (Program system = Program.mesh("system", "--port=0", "--store", store.toString())) {
      assertThat(system.awaitExit()).isEqualTo(1);
      assertThat(system.stderr().lines())
          .singleElement()
          .asString()
          .startsWith(
              "mesh system: store "
                  + term
                  + ": the file is corrupt, or is not a control plane file");
    }
  }

  @Test
  void doesNotStartIfTheUserHasNoStateDirectory() throws IOException {
    Path file = Files.writeString(directory.resolve("file"), "");
    String port = Integer.toString(ReservedPorts.next());
    Map<String, String> environment = Map.of("XDG_STATE_HOME", file.toString());

    try (Program system = Program.meshWith(environment, "system", "--port", port)) {
      assertThat(system.awaitExit()).isEqualTo(1);
      assertThat(system.stderr().lines())
          .containsExactly(
              "mesh system: store: "
                  + file.resolve("rankmesh")
                  + " can't be created; choose a directory with --store, or keep a sole node's state in"
                  + " memory with --store off");
    }
  }
}
