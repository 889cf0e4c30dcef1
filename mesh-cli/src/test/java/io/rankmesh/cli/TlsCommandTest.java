package io.rankmesh.cli;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import io.rankmesh.NodeConfig;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.security.KeyStore;
import java.security.cert.X509Certificate;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import picocli.CommandLine;

class TlsCommandTest {
  private static final String ENGINE = "akka.remote.artery.ssl.config-ssl-engine.";

  private Path keys;

  @BeforeEach
  void nameKeys(@TempDir Path directory) {
    keys = directory.resolve("keys");
  }

  @Test
  @Tag("faults")
  void createsKeysOfOneAuthorityForHosts() throws Exception {
    Files.createDirectory(keys);
    assertThat(Main.run("tls", "new", keys.toString())).isZero();
    byte[] first = Files.readAllBytes(keys.resolve("127.0.0.1.p12"));
    assertThat(Main.run("tls", "new", keys.toString(), "--host", "node-1")).isZero();

    assertThat(keys.resolve("127.0.0.1.p12")).hasBinaryContent(first);
    assertThat(PosixFilePermissions.toString(Files.getPosixFilePermissions(keys)))
        .isEqualTo("rwx------");
    assertIsFor("127.0.0.1", List.of(7, "127.0.0.1"));
    assertIsFor("node-1", List.of(2, "node-1"));
  }

  /** Checks that the key of a host has a certificate of the authority with this name. */
  private void assertIsFor(String host, List<?> name) throws Exception {
    Config settings = TlsCommand.settings(keys, host);
    X509Certificate authority = certificate(settings, "trust-store", "authority");
    X509Certificate node = certificate(settings, "key-store", "node");
    node.verify(authority.getPublicKey());
    assertThat(node.getSubjectAlternativeNames()).hasToString("[" + name + "]");
  }

  private static X509Certificate certificate(Config settings, String store, String alias)
      throws Exception {
    KeyStore keys =
        KeyStore.getInstance(
            Path.of(settings.getString(ENGINE + store)).toFile(),
            settings.getString(ENGINE + store + "-password").toCharArray());
    return (X509Certificate) keys.getCertificate(alias);
  }

  @Test
  @Tag("faults")
  void refusesAnExpiredKeyAndReplacesIt() throws Exception {
    assertThat(Main.run("tls", "new", keys.toString())).isZero();
    Path key = keys.resolve("127.0.0.1.p12");
    Files.delete(key);
    String keytool = Path.of(System.getProperty("java.home"), "bin", "keytool").toString();
    String options =
        " -genkeypair -keyalg EC -startdate -20d -validity 10 -dname CN=old -alias node"
            + " -storepass:file password -keystore 127.0.0.1.p12";
    Process expired =
        new ProcessBuilder((keytool + options).split(" ")).directory(keys.toFile()).start();
    assertThat(expired.waitFor()).isZero();

    assertThatIllegalArgumentException()
        .isThrownBy(this::useKeys)
        .withMessage(key + ": the certificate has expired; `mesh tls new` replaces it");

    assertThat(Main.run("tls", "new", keys.toString())).isZero();
    useKeys();
  }

  private void useKeys() {
    CommandLine.populateCommand(new NodeOptions(), "--tls=" + keys)
        .load(
            NodeConfig.detached(),
            ConfigFactory.empty(),
            NodeOptions.defaults(0, Arguments.DEFAULT_SEED));
  }

  @Test
  void createsKeysOnlyInADirectoryOfTheirOwn() throws Exception {
    Files.createFile(Files.createDirectory(keys).resolve("other"));

    assertThat(Main.run("tls", "new", keys.toString(), "--host=node-1")).isEqualTo(1);
    assertThat(keys.resolve("node-1.p12")).doesNotExist();
  }

  @Test
  void namesTheCommandForAMissingKey() {
    assertThatIllegalArgumentException()
        .isThrownBy(() -> TlsCommand.settings(Path.of("keys"), "10.0.0.9"))
        .withMessage(
            "keys has no key for 10.0.0.9; create one with `mesh tls new keys --host 10.0.0.9`");
  }
}
