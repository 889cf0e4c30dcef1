package io.rankmesh.cli.node;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatNoException;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import io.rankmesh.MeshRoles;
import io.rankmesh.cli.options.NodeOptions;
import io.rankmesh.internal.launch.NodeConfig;
import io.rankmesh.internal.os.Platform;
import io.rankmesh.internal.os.PrivateDirectory;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import picocli.CommandLine;

class StateDirectoryTest {
  @TempDir private Path user;

  @Test
  void isInTheUsersStateDirectory() throws IOException {
    String home = user.resolve("home").toString();
    String state = user.resolve("state").toString();

    assertThat(StateDirectory.of(Map.of("HOME", home), "10.0.0.1", 25520))
        .isEqualTo(Path.of(home, ".local/state/rankmesh/10.0.0.1_25520"));
    assertThat(StateDirectory.of(Map.of("HOME", home, "XDG_STATE_HOME", state), "a.example", 7))
        .isEqualTo(Path.of(state, "rankmesh/a.example_7"));
    assertThat(StateDirectory.of(Map.of("HOME", home, "XDG_STATE_HOME", "relative"), "a", 7))
        .isEqualTo(Path.of(home, ".local/state/rankmesh/a_7"));
  }

  @Test
  void isTheDefaultStoreOfMeshSystem() {
    Config defaults =
        CommandLine.populateCommand(new NodeOptions())
            .load(
                NodeConfig.withRoles(MeshRoles.SYSTEM),
                ConfigFactory.empty(),
                SystemCommand.defaults());

    assertThat(new SystemCommand().complete(defaults).getString("mesh.store.directory"))
        .endsWith("/rankmesh/127.0.0.1_25520_" + Platform.MACHINE);
  }

  @Test
  void refusesToStartEmptyBesideTheStoreOfARenamedMachine() throws IOException {
    Path old = store("127.0.0.1_7_former-name-0000000b");
    Map<String, String> environment = Map.of("XDG_STATE_HOME", user.toString());

    assertThatThrownBy(() -> StateDirectory.of(environment, "127.0.0.1", 7))
        .hasMessageContainingAll(old.toString(), "--store");

    Path own = store("127.0.0.1_7_" + Platform.MACHINE);
    assertThat(StateDirectory.of(environment, "127.0.0.1", 7)).isEqualTo(own);
  }

  @Test
  void ignoresStoresThatAreInUseOrOfAnotherAddress() throws IOException {
    store("127.0.0.1_77_own-0000000a");
    store("10.0.0.2_7");
    Path clone = store("127.0.0.1_7_clone-0000000a");

    try (var _ = PrivateDirectory.lock(clone).orElseThrow()) {
      for (String own : List.of("127.0.0.1_7_own-0000000a", "10.0.0.1_7")) {
        assertThatNoException()
            .isThrownBy(() ->
                StateDirectory.refuseIfRenamed(
                    clone.resolveSibling(own), /* port= */ 7, /* isUnshared= */ false));
      }
    }
  }

  @Test
  void refusesToStartEmptyBesideTheStoreOfAnotherAddressInAContainersVolume() throws IOException {
    Path old = store("172.30.0.2_7");
    Path own = old.resolveSibling("172.30.0.9_7");

    assertThatThrownBy(
            () -> StateDirectory.refuseIfRenamed(own, /* port= */ 7, /* isUnshared= */ true))
        .hasMessageContaining(old.toString());
  }

  private Path store(String name) throws IOException {
    Path directory = Files.createDirectories(user.resolve("rankmesh").resolve(name));
    Files.createFile(directory.resolve("complete"));
    return directory;
  }

  @Test
  void namesTheReasonIfThereIsNone() throws IOException {
    Path file = Files.writeString(user.resolve("file"), "");

    assertThatThrownBy(() -> StateDirectory.of(Map.of(), "a", 7))
        .hasMessage("neither XDG_STATE_HOME nor HOME is set");
    assertThatThrownBy(() -> StateDirectory.of(Map.of("XDG_STATE_HOME", file.toString()), "a", 7))
        .hasMessage(file.resolve("rankmesh") + " can't be created");
  }
}
