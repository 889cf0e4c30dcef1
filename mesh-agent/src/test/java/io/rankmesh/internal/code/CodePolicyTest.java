package io.rankmesh.internal.code;

import static org.assertj.core.api.Assertions.assertThat;

import akka.actor.ActorSystem;
import akka.actor.setup.ActorSystemSetup;
import akka.actor.setup.Setup;
import akka.remote.artery.tcp.ConfigSSLEngineProvider;
import akka.remote.artery.tcp.SSLEngineProviderSetup;
import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import io.rankmesh.admin.CodeJar;
import io.rankmesh.admin.Environment;
import io.rankmesh.internal.shell.NestedJars;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class CodePolicyTest {
  private static final String TLS = "akka.remote.artery.transport = tls-tcp\n";
  private static final String SSL = TLS + "akka.remote.artery.ssl.";
  private static final Environment PROGRAM = new Environment.Exec("sh", List.of());
  private static final List<Environment> COMMANDS =
      List.of(
          PROGRAM,
          new Environment.Jvm(List.of("-XX:OnError=sh")),
          new Environment.Jvm(List.of(), List.of(), Optional.of(0), Map.of(), List.of(), 1),
          new Environment.Jvm(
              List.of(), List.of(), Optional.empty(), Map.of("LD_PRELOAD", "a"), List.of(), 1),
          new Environment.Jvm(
              List.of(),
              List.of(),
              Optional.empty(),
              Map.of(),
              List.of(new CodeJar("model", "a".repeat(64), 1)),
              1),
          new Environment.Jvm(List.of(), List.of(new CodeJar("a.jar", "a".repeat(64), 1))));

  @TempDir static Path cache;

  /** Without the class path of the tests, whose jars take a second to hash. */
  private ApplicationClassPath classPath = classPathOf();

  private static ApplicationClassPath classPathOf(URL... files) {
    return new ApplicationClassPath(new URLClassLoader(files, null), new NestedJars(cache));
  }

  private Optional<String> refusal(ActorSystem.Settings host, Environment environment) {
    try {
      return CodePolicy.refusal(host, classPath, environment);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  private static ActorSystem.Settings host(String settings, Setup... setups) {
    Config config = ConfigFactory.parseString("akka.actor.provider = remote\n" + settings);
    return new ActorSystem.Settings(
        CodePolicyTest.class.getClassLoader(),
        ConfigFactory.load(config),
        "host",
        ActorSystemSetup.create(setups));
  }

  @ParameterizedTest
  @DisplayName("HA-15: a host runs any code with mutual TLS, without remoting, or if allowed")
  @ValueSource(
      strings = {
        TLS,
        SSL + "ssl-engine-provider = akka.remote.artery.tcp.ssl.RotatingKeysSSLEngineProvider",
        "akka.actor.provider = local",
        "mesh.host.accept-code = on",
      })
  void acceptsCodeOfTrustedCallers(String settings) {
    ActorSystem.Settings host = host(settings);
    assertThat(COMMANDS).allSatisfy(code -> assertThat(refusal(host, code)).isEmpty());
  }

  @ParameterizedTest
  @DisplayName("HA-15: other hosts refuse programs, JVM options and shipped code")
  @ValueSource(
      strings = {
        "akka.remote.artery.canonical.hostname = 10.0.0.9",
        "akka.remote.artery.canonical.hostname = 127.0.0.1",
        SSL + "config-ssl-engine.require-mutual-authentication = off",
        SSL + "ssl-engine-provider = com.example.Provider",
        TLS + "mesh.host.accept-code = off",
        TLS + "mesh.host.accept-code = of",
      })
  void refusesCodeOtherwiseAndNamesTheSetting(String settings) {
    ActorSystem.Settings host = host(settings);
    assertThat(COMMANDS)
        .map(code -> refusal(host, code).orElse("accepted"))
        .allSatisfy(refusal -> assertThat(refusal).contains("mesh.host.accept-code"));
  }

  @Test
  void theApplicationsOwnSslEngineDoesNotCountAsMutualTls() {
    Setup engine = SSLEngineProviderSetup.create(ConfigSSLEngineProvider::new);
    assertThat(refusal(host(TLS, engine), PROGRAM)).isPresent();
  }

  @Test
  @DisplayName("HA-15: every host runs the code on its own class path")
  void acceptsTheCodeOfTheHost(@TempDir Path own, @TempDir Path other) throws IOException {
    ActorSystem.Settings host = host("mesh.host.accept-code = off");
    Files.writeString(own.resolve("Own.class"), "own");
    classPath = classPathOf(own.toUri().toURL());

    assertThat(refusal(host, new Environment.Local())).isEmpty();
    assertThat(refusal(host, new Environment.Jvm(List.of()))).isEmpty();
    try (ClassPathJars code = ClassPathJars.of(List.of(own))) {
      assertThat(refusal(host, new Environment.Jvm(List.of(), code.jars()))).isEmpty();
      assertThat(refusal(host, new Environment.Exec("sh", List.of()).withFiles(code.jars())))
          .isPresent();
    }
    try (ClassPathJars code = ClassPathJars.of(List.of(own, other))) {
      assertThat(refusal(host, new Environment.Jvm(List.of(), code.jars()))).isPresent();
      classPath = classPathOf(own.toUri().toURL(), other.toUri().toURL());
      assertThat(refusal(host, new Environment.Jvm(List.of(), code.jars()))).isEmpty();
    }
  }

  @Test
  void aNodeIsExposedIfItListensBeyondLoopbackWithoutMutualTls() {
    String local = "akka.remote.artery.canonical.hostname = 127.0.0.1\n";
    String open = local + "akka.remote.artery.bind.hostname = 0.0.0.0\n";

    assertThat(CodeSettings.exposure(host(open).config())).isPresent();
    assertThat(CodeSettings.exposure(host(open + TLS).config())).isEmpty();
    assertThat(CodeSettings.exposure(host(local).config())).isEmpty();
  }
}
