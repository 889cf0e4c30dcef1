package io.rankmesh.internal.code;

import akka.actor.ActorSystem;
import akka.remote.artery.tcp.SSLEngineProviderSetup;
import com.typesafe.config.Config;
import io.rankmesh.admin.CodeJar;
import io.rankmesh.admin.Environment;
import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Decides whether a host runs code that the creator of a world has chosen: a program, JVM options
 * or shipped jars. Each of them can run any command as the host's user.
 *
 * <p>A message does not prove who sent it, so the decision depends on who can connect to the host.
 * A loopback address offers no protection, because all users of the machine can connect to it.
 */
public final class CodePolicy {
  private static final String SETTING = "mesh.host.accept-code";

  private CodePolicy() {}

  /** The hashes of the jars and directories on the class path of this JVM. */
  private static final class OwnCode {
    static final Set<String> HASHES = hashes();

    private static Set<String> hashes() {
      List<Path> classPath =
          Stream.of(System.getProperty("java.class.path").split(File.pathSeparator))
              .map(Path::of)
              .filter(Files::exists)
              .toList();
      try (ClassPathJars own = ClassPathJars.of(ManifestClassPath.expand(classPath))) {
        return own.jars().stream().map(CodeJar::sha256).collect(Collectors.toSet());
      } catch (IOException e) {
        return Set.of(); // the host then refuses all code
      }
    }
  }

  /**
   * Returns why a host refuses to start procs in this environment; empty if it accepts. Reads files
   * if the environment has shipped code, so call this method on a thread that may block in that
   * case.
   */
  public static Optional<String> refusal(ActorSystem.Settings host, Environment environment) {
    return restriction(host)
        .flatMap(
            why ->
                foreignCode(environment)
                    .map(what -> "the host refuses " + what + ", because " + why));
  }

  /** Returns why the host runs only its own code, with the remedy. */
  private static Optional<String> restriction(ActorSystem.Settings host) {
    String accept = host.config().getString(SETTING);
    String remedy =
        "set " + SETTING + " = on if everyone who can connect to the host may run commands on it";
    return switch (accept) {
      case "on", "true" -> Optional.empty();
      case "off", "false" -> Optional.of(SETTING + " is off; " + remedy);
      case "auto" ->
          trustsAllCallers(host)
              ? Optional.empty()
              : Optional.of("it does not use Akka's mutual TLS; enable that, or " + remedy);
      default -> Optional.of(SETTING + " must be auto, on or off, was " + accept);
    };
  }

  /** Names the part of an environment that is not the host's own code. */
  private static Optional<String> foreignCode(Environment environment) {
    if (environment instanceof Environment.Local) {
      return Optional.empty();
    }
    if (!(environment instanceof Environment.Jvm jvm)) {
      return Optional.of("programs");
    }
    if (!jvm.options().isEmpty()) {
      return Optional.of("JVM options");
    }
    if (jvm.debuggedRank().isPresent()) {
      return Optional.of("debuggers");
    }
    return jvm.code().stream()
        .filter(jar -> !OwnCode.HASHES.contains(jar.sha256()))
        .findFirst()
        .map(jar -> "shipped code (" + jar.name() + ")");
  }

  private static boolean trustsAllCallers(ActorSystem.Settings host) {
    boolean isLocal = host.ProviderClass().equals("akka.actor.LocalActorRefProvider");
    // Such a setup replaces the configured provider, and may not require client certificates.
    boolean hasOwnEngine = host.setup().get(SSLEngineProviderSetup.class).isPresent();
    return isLocal || isMutualTls(host.config()) && !hasOwnEngine;
  }

  /** Returns whether only nodes with a trusted certificate can connect. */
  static boolean isMutualTls(Config root) {
    Config artery = root.getConfig("akka.remote.artery");
    return artery.getString("transport").equals("tls-tcp")
        && switch (artery.getString("ssl.ssl-engine-provider")) {
          case "akka.remote.artery.tcp.ConfigSSLEngineProvider" ->
              artery.getBoolean("ssl.config-ssl-engine.require-mutual-authentication");
          case "akka.remote.artery.tcp.ssl.RotatingKeysSSLEngineProvider" -> true;
          default -> false;
        };
  }
}
