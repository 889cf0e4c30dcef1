package io.rankmesh.it.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import com.typesafe.config.ConfigFactory;
import io.rankmesh.TlsKeys;
import io.rankmesh.cli.MainInThisJvm;
import io.rankmesh.it.RunningMesh;
import io.rankmesh.it.program.Distribution;
import io.rankmesh.it.program.Installation;
import io.rankmesh.it.program.Program;
import io.rankmesh.testing.Waiting;
import java.io.IOException;
import java.net.Socket;
import java.net.SocketException;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.KeyStore;
import java.util.List;
import java.util.Map;
import javax.net.ssl.KeyManager;
import javax.net.ssl.KeyManagerFactory;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLException;
import javax.net.ssl.TrustManagerFactory;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Mutual TLS, which the other tests turn off. */
class TlsIT {
  private static final Installation DEFAULT =
      Installation.current()
          .with("mesh.tls=" + ConfigFactory.defaultReference().getString("mesh.tls"));
  private static final char[] PASSWORD = "rankmesh".toCharArray();

  @Test
  @Tag("slow")
  @DisplayName("SY-9: by default, a node accepts only peers with the user's keys")
  void acceptsOnlyTheKeysOfTheUser() throws Exception {
    try (Program system = DEFAULT.start("system", "--port=0")) {
      KeyManagerFactory stranger = KeyManagerFactory.getInstance("PKIX");
      stranger.init(store(TlsKeys.temporary()), PASSWORD);
      String seed = RunningMesh.addressOf("system", system);

      assertRefuses(seed, stranger.getKeyManagers());
      assertRefuses(seed);
      RunningMesh.runAt(seed, "world", "list", "--tls=" + TlsKeys.ofUser().directory()).succeeds();
    }
  }

  private static KeyStore store(TlsKeys keys) throws Exception {
    return KeyStore.getInstance(keys.directory().resolve("mesh.p12").toFile(), PASSWORD);
  }

  /** Connects as an attacker does, who trusts the node. */
  private static void assertRefuses(String node, KeyManager... keys) throws Exception {
    TrustManagerFactory trusted = TrustManagerFactory.getInstance("PKIX");
    trusted.init(store(TlsKeys.ofUser()));
    SSLContext context = SSLContext.getInstance("TLSv1.3");
    context.init(keys, trusted.getTrustManagers(), null);
    URI address = URI.create(node);
    try (Socket socket =
        context.getSocketFactory().createSocket(address.getHost(), address.getPort())) {
      assertThat(isClosedByPeer(socket)).isTrue();
    }
  }

  private static boolean isClosedByPeer(Socket socket) throws IOException {
    socket.setSoTimeout(Math.toIntExact(Waiting.LIMIT.toMillis()));
    try {
      socket.getOutputStream().write("AKKA\1".getBytes(StandardCharsets.UTF_8));
      return socket.getInputStream().read() < 0;
    } catch (SSLException | SocketException closed) {
      return true;
    }
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "system TLS --port=0",
        "host TLS",
        "ps TLS",
        "demo TLS",
        "run TLS --port=0 -- true",
        "run TLS --seed=127.0.0.1:1 -- true"
      })
  @DisplayName("SY-9: no command ignores --tls")
  void failsWithoutTheSelectedKeys(String command, @TempDir Path empty) {
    MainInThisJvm.Ran missing = run(command.replace("TLS", "--tls=" + empty));
    assertThat(missing.exitCode()).isEqualTo(1);
    assertThat(missing.stderr()).singleElement().asString().contains("`mesh tls new " + empty);

    assertThat(run(command.replace("TLS", "--insecure --tls=" + empty)).exitCode()).isEqualTo(2);
  }

  @Test
  @Tag("ecosystem")
  void refusesAnExpiredCertificateOfTheConfiguration(@TempDir Path directory) throws IOException {
    String create =
        "\"$0\"/bin/keytool -genkeypair -keyalg EC -dname CN=old -startdate -20d -validity 10"
            + " -keystore old.p12 -storepass changeme";
    List<String> command = List.of("sh", "-c", create, Distribution.javaHome().toString());
    try (Program keytool = Program.start(directory, Map.of(), command)) {
      assertThat(keytool.awaitExit()).isZero();
    }
    String settings =
        """
        mesh.tls = auto
        akka.remote.artery.transport = tls-tcp
        akka.remote.artery.ssl.config-ssl-engine.key-store = "%s/old.p12"
        """;
    Path file = Files.writeString(directory.resolve("tls.conf"), settings.formatted(directory));

    assertThat(run("ps --seed=127.0.0.1:1 --config=" + file).stderr())
        .singleElement()
        .asString()
        .contains("old.p12", "CertificateExpiredException");
  }

  @Test
  void refusesKeysInFrontOfASubcommand() {
    assertThat(run("host --tls=keys drain 127.0.0.1:1 --seed=127.0.0.1:1").stderr())
        .singleElement()
        .asString()
        .startsWith("--tls must follow `mesh host drain`");
  }

  @Test
  @DisplayName("SY-9: --insecure warns")
  void warnsWithoutTls() {
    assertThat(run("ps --insecure --seed=127.0.0.1:1").stderr())
        .anyMatch(line -> line.startsWith("warning: --insecure turns TLS off"));
  }

  private static MainInThisJvm.Ran run(String command) {
    return MainInThisJvm.run(command.split(" "));
  }

  @Test
  @Tag("ecosystem")
  @DisplayName("SY-9: the selected keys reach nodes, procs and the program in any environment")
  void passesTheKeysToAllProcesses(@TempDir Path state) {
    Map<String, String> environment =
        Map.of(
            "XDG_STATE_HOME",
            state.toString(),
            "JAVA_TOOL_OPTIONS",
            "-Dmesh.tls=/missing -Dakka.remote.artery.transport=tcp");
    String keys = "--tls=" + TlsKeys.temporary().directory();
    String text = Distribution.launcher().toString();

    try (Program demo =
        Program.meshWith(environment, "demo", keys, "--hosts=1", "--slots=1", text)) {
      assertThat(demo.awaitExit()).isZero();
    }
    assertThat(state).isEmptyDirectory();
  }
}
