package io.rankmesh.internal.subprocess.environment;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigException;
import com.typesafe.config.ConfigFactory;
import io.rankmesh.internal.os.Platform;
import io.rankmesh.internal.os.TemporaryFiles;
import io.rankmesh.testing.Waiting;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.Map;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class ProcConfigTest {
  private static final String SETTINGS =
      """
      mesh.proc.advanced.orphan-timeout = 3s
      mesh.proc.advanced.report-delay = 100ms # the default
      akka.remote.artery.ssl.config-ssl-engine.key-store-password = secret
      training { data = [a, b] }
      """;

  private final ProcConfig config =
      new ProcConfig(
          ConfigFactory.defaultOverrides()
              .withFallback(ConfigFactory.parseString(SETTINGS))
              .withFallback(ConfigFactory.defaultReference())
              .resolve());

  @AfterEach
  void deleteTheFile() {
    config.close();
  }

  @Test
  @DisplayName("a proc receives the settings of its host, but not the defaults")
  void aProcReceivesTheSettingsOfItsHost() throws IOException {
    Config received = ProcConfig.ofHost(Map.of(ProcConfig.FILE, config.file().toString()));

    assertThat(received.entrySet())
        .filteredOn(setting -> !ConfigFactory.systemProperties().hasPath(setting.getKey()))
        .filteredOn(setting -> !setting.getKey().equals("akka.version")) // from an included file
        .containsExactlyInAnyOrderElementsOf(
            ConfigFactory.parseString(SETTINGS)
                .withFallback(ProcConfig.transport(ConfigFactory.defaultReference()))
                .entrySet());
  }

  @Test
  @DisplayName("a proc receives settings that are system properties of its host")
  void aProcReceivesSystemProperties() throws IOException {
    Config received = ProcConfig.ofHost(Map.of(ProcConfig.FILE, config.file().toString()));

    assertThat(received.getString("user.dir")).isEqualTo(System.getProperty("user.dir"));
  }

  @Test
  @DisplayName("a proc receives copies of defaults, empty sections and nulls")
  void aProcReceivesWholeSections() throws IOException {
    Config host =
        ConfigFactory.load(
            ConfigFactory.parseString(
                "shop { dispatcher = ${akka.actor.internal-dispatcher}, tags {}, limit = null }"));
    try (ProcConfig shop = new ProcConfig(host)) {
      Config received = ProcConfig.ofHost(Map.of(ProcConfig.FILE, shop.file().toString()));

      assertThat(received.root().get("shop")).isEqualTo(host.root().get("shop"));
    }
  }

  @Test
  @DisplayName("only the user can read the settings, which can contain passwords")
  void onlyTheUserCanReadTheFile() throws IOException {
    Path directory = config.file().getParent();
    assertThat(PosixFilePermissions.toString(Files.getPosixFilePermissions(directory)))
        .isEqualTo("rwx------");
  }

  @Test
  void writesTheFileAgainIfItWasDeleted() throws IOException {
    Path file = config.file();
    assertThat(config.file()).isEqualTo(file);
    Files.delete(file);

    assertThat(config.file()).exists();
    Waiting.untilAsserted(() -> assertThat(file.getParent()).doesNotExist());
  }

  @Test
  void deletesTheFileOfAHostThatWasKilledButNotOfOneThatMayRun() throws IOException {
    Path elsewhere = TemporaryFiles.newDirectory("rankmesh-host-another-machine-");
    Files.createFile(elsewhere.resolve("lock"));
    Path killed = TemporaryFiles.newDirectory("rankmesh-host-" + Platform.MACHINE + "-");
    Files.writeString(killed.resolve("host.conf"), "password = secret");
    Files.createFile(killed.resolve("lock")); // from now on, any host may delete the directory
    try (ProcConfig running = new ProcConfig(ConfigFactory.defaultReference())) {
      Path file = running.file();

      config.file();

      assertThat(file).exists();
      Waiting.untilAsserted(() -> assertThat(killed).doesNotExist());
      assertThat(elsewhere).exists();
    } finally {
      Files.deleteIfExists(elsewhere.resolve("lock"));
      Files.deleteIfExists(elsewhere);
    }
  }

  @Test
  void deletesTheFileWithItsHost() throws IOException {
    Path file = config.file();

    config.close();

    assertThat(file).doesNotExist();
  }

  @Test
  void aProcRefusesToStartWithoutTheFile() {
    assertThat(ProcConfig.ofHost(Map.of())).isEqualTo(ConfigFactory.empty());
    assertThatExceptionOfType(ConfigException.class)
        .isThrownBy(() -> ProcConfig.ofHost(Map.of(ProcConfig.FILE, "/missing.conf")))
        .withMessageContaining("/missing.conf");
  }

  @Test
  @DisplayName("SY-10: a host neither uses nor deletes settings that replace its deleted directory")
  void ignoresADirectoryThatAnotherUserHasPlanted(@TempDir Path planted) throws IOException {
    Path file = config.file();
    Files.move(file, planted.resolve("host.conf"));
    Files.move(file.resolveSibling("lock"), planted.resolve("lock"));
    Files.delete(file.getParent());
    Path link = Files.createSymbolicLink(file.getParent(), planted);
    try {
      assertThat(config.file()).isNotEqualTo(file);
      assertThat(planted.resolve("host.conf")).exists();
    } finally {
      Files.deleteIfExists(link);
    }
  }
}
