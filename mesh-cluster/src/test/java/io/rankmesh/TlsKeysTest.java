package io.rankmesh;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import io.rankmesh.internal.error.MeshCommands;
import io.rankmesh.internal.launch.NodeConfig;
import io.rankmesh.testing.Waiting;
import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.security.KeyStore;
import java.security.cert.X509Certificate;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.concurrent.FutureTask;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class TlsKeysTest {
  private static final String FILE = "mesh.p12";
  private static final Path FROZEN = Path.of("src/test/frozen");
  private static final String MUTUAL =
      "akka.remote.artery.ssl.config-ssl-engine.require-mutual-authentication";
  private static final TlsKeys KEYS = TlsKeys.temporary();

  @TempDir Path directory;

  @Test
  @DisplayName("SY-9: concurrent first commands get the same private keys")
  void createsTheKeysOnce() throws Exception {
    Map<String, String> environment = Map.of("HOME", directory.toString());
    Callable<byte[]> command =
        () -> Files.readAllBytes(TlsKeys.ofUser(environment, directory).directory().resolve(FILE));
    List<FutureTask<byte[]>> all = List.of(new FutureTask<>(command), new FutureTask<>(command));
    all.forEach(task -> new Thread(task).start());
    Waiting.until("the keys", () -> all.stream().allMatch(FutureTask::isDone));

    Path keys = directory.resolve(".local/state/rankmesh/keys");
    assertThat(command.call()).isEqualTo(all.get(0).get()).isEqualTo(all.get(1).get());
    assertThat(keys.toFile().list()).containsExactly(FILE);
    assertThat(permissions(keys)).isEqualTo("rwx------");
    assertThat(permissions(keys.resolve(FILE))).isEqualTo("rw-------");
  }

  private static String permissions(Path path) throws IOException {
    return PosixFilePermissions.toString(Files.getPosixFilePermissions(path));
  }

  @Test
  void usesTheTemporaryDirectoryWithoutAHome() {
    assertThat(TlsKeys.ofUser(Map.of("HOME", "/dev/null"), directory).directory())
        .hasParent(directory);
  }

  @Test
  @DisplayName("SY-9: suggested commands name the mount of a secret, not its temporary target")
  void keepsThePathOfASecret() throws IOException {
    Path target = TlsKeys.create(directory.resolve("..2026_11_21_12_00_00.1")).directory();
    Files.createSymbolicLink(directory.resolve(FILE), target.resolve(FILE));

    Config node = NodeConfig.detached().withTls(TlsKeys.in(directory)).over(ConfigFactory.empty());

    assertThat(MeshCommands.of(node, "akka://mesh@h:1").line("down", "NODE"))
        .endsWith("--tls " + directory);
  }

  @ParameterizedTest
  @ValueSource(strings = {"rwxr-x---", "rwx-----x", "rwxrwxrwx"})
  @DisplayName("SY-9: keys in a directory that is open to others are refused")
  void refusesAnOpenDirectory(String permissions) throws IOException {
    Files.copy(KEYS.directory().resolve(FILE), directory.resolve(FILE));
    Files.setPosixFilePermissions(directory, PosixFilePermissions.fromString(permissions));

    assertThatIllegalArgumentException()
        .isThrownBy(() -> TlsKeys.create(directory))
        .withMessageContaining("accessible to other users");
  }

  @Test
  @DisplayName("SY-9: a link in a private directory does not make exposed keys acceptable")
  void refusesALinkToAnOpenDirectory(@TempDir Path open) throws IOException {
    Path exposed = Files.copy(KEYS.directory().resolve(FILE), open.resolve(FILE));
    Files.setPosixFilePermissions(open, PosixFilePermissions.fromString("rwxr-xr-x"));
    Files.createSymbolicLink(directory.resolve(FILE), exposed);

    assertThatIllegalArgumentException()
        .isThrownBy(() -> TlsKeys.in(directory))
        .withMessageContaining("accessible to other users");
  }

  @Test
  void neverReplacesDamagedKeys() throws IOException {
    Path file = Files.writeString(directory.resolve(FILE), "damaged");

    assertThatIllegalArgumentException()
        .isThrownBy(() -> TlsKeys.create(directory))
        .withMessageStartingWith("keys " + directory + ": can't be read");
    assertThat(file).hasContent("damaged");
  }

  @Test
  @DisplayName("SY-15: the keys of an earlier build are used as they are, and outlive their users")
  void opensFrozenKeys() throws Exception {
    Path file = Files.copy(FROZEN.resolve("keys-1").resolve(FILE), directory.resolve(FILE));

    Config settings = TlsKeys.create(directory).settings();

    assertThat(file).hasSameBinaryContentAs(FROZEN.resolve("keys-1").resolve(FILE));
    assertThat(certificate(settings).getNotAfter()).isAfter(Instant.parse("2200-01-01T00:00:00Z"));
  }

  @Test
  void newKeysNameTheirFormat() throws Exception {
    assertThat(certificate(KEYS.settings()).getSubjectX500Principal().getName())
        .contains("OU=rankmesh-keys-1");
  }

  /** Reads the key and its certificate as Akka does. */
  private static X509Certificate certificate(Config settings) throws Exception {
    Config ssl = settings.getConfig("akka.remote.artery.ssl.config-ssl-engine");
    KeyStore keys =
        KeyStore.getInstance(
            new File(ssl.getString("key-store")),
            ssl.getString("key-store-password").toCharArray());
    assertThat(keys.getKey("mesh", ssl.getString("key-password").toCharArray())).isNotNull();
    return (X509Certificate) keys.getCertificate("mesh");
  }

  @Test
  @DisplayName("SY-7: keys of a later format are refused as that, and are kept")
  void refusesLaterKeys() throws IOException {
    Path file = Files.copy(FROZEN.resolve("keys-999").resolve(FILE), directory.resolve(FILE));

    assertThatIllegalArgumentException()
        .isThrownBy(() -> TlsKeys.create(directory))
        .withMessageContainingAll("newer version", "format 999");
    assertThat(file).hasSameBinaryContentAs(FROZEN.resolve("keys-999").resolve(FILE));
  }

  @Test
  void createsKeysOnlyInADirectoryOfTheirOwn() throws IOException {
    Files.createFile(directory.resolve("other"));

    assertThatIllegalArgumentException()
        .isThrownBy(() -> TlsKeys.create(directory))
        .withMessageContaining("contains other files");
  }

  @Test
  @DisplayName("SY-9: no setting overrides the selected keys")
  void selectedKeysOverrideAllSettings() {
    Config other =
        ConfigFactory.parseString(
            """
            mesh.tls = off
            akka.remote.artery.transport = tcp
            akka.remote.artery.ssl.ssl-engine-provider = Other
            akka.remote.artery.ssl.config-ssl-engine.trust-store = other
            akka.remote.artery.ssl.config-ssl-engine.require-mutual-authentication = off
            """);

    assertThat(NodeConfig.detached().withTls(KEYS).over(other).entrySet())
        .containsAll(KEYS.settings().entrySet())
        .doesNotContainAnyElementsOf(other.entrySet());
  }

  @Test
  @DisplayName("SY-9: by default, a node listens on loopback with mutual TLS and the user's keys")
  void mutualTlsIsTheDefault() {
    Config node = byDefault(ConfigFactory.empty());

    assertThat(node.entrySet()).containsAll(TlsKeys.ofUser().settings().entrySet());
    assertThat(node.getString("akka.remote.artery.transport")).isEqualTo("tls-tcp");
    assertThat(node.getBoolean(MUTUAL)).isTrue();
    assertThat(node.getString("akka.remote.artery.canonical.hostname")).isEqualTo("127.0.0.1");
    assertThat(node.getString("akka.remote.artery.bind.hostname")).isEmpty();
  }

  @Test
  @DisplayName("SY-9: no setting of Akka turns mutual TLS off")
  void akkasSettingsDoNotWeakenTheDefault() {
    Config oneWay = ConfigFactory.parseString(MUTUAL + " = off").withFallback(KEYS.settings());
    Config udp = ConfigFactory.parseString("akka.remote.artery.transport = aeron-udp");

    assertThat(byDefault(oneWay).getBoolean(MUTUAL)).isTrue();
    assertThatIllegalArgumentException()
        .isThrownBy(() -> byDefault(udp))
        .withMessageContaining("has no TLS");
  }

  /** Configures a node without the system property by which the build turns TLS off. */
  private static Config byDefault(Config application) {
    Optional<String> ofBuild = Optional.ofNullable(System.clearProperty("mesh.tls"));
    ConfigFactory.invalidateCaches();
    try {
      return NodeConfig.withRoles(MeshRoles.HOST).over(application);
    } finally {
      ofBuild.ifPresent(value -> System.setProperty("mesh.tls", value));
      ConfigFactory.invalidateCaches();
    }
  }
}
