package io.rankmesh.internal.code;

import akka.actor.ActorSystem;
import akka.remote.artery.tcp.SSLEngineProviderSetup;
import com.typesafe.config.Config;
import io.rankmesh.admin.CodeJar;
import io.rankmesh.admin.Environment;
import io.rankmesh.internal.settings.Values;
import java.io.IOException;
import java.util.Optional;

/**
 * Decides whether a host runs code that the creator of a world has chosen: a program, JVM options,
 * environment variables, or shipped jars or files. Each can run any command as the host's user.
 *
 * <p>A message does not prove who sent it, so the decision depends on who can connect to the host.
 * A loopback address offers no protection, because all users of the machine can connect to it.
 */
public final class CodePolicy {
  private static final String SETTING = "mesh.host.accept-code";

  private CodePolicy() {}

  /**
   * Returns why a host refuses to start procs in this environment; empty if it accepts. Reads files
   * if the environment has shipped code, so call this method on a thread that may block in that
   * case.
   *
   * @param own the host's own code, which it always accepts
   */
  public static Optional<String> refusal(
      ActorSystem.Settings host, ApplicationClassPath own, Environment environment)
      throws IOException {
    Optional<String> why = restriction(host);
    return why.isEmpty()
        ? why
        : foreignCode(own, environment)
            .map(what -> "the host refuses " + what + ", because " + why.get());
  }

  /** Returns why a node runs only its own code, with the remedy. */
  public static Optional<String> restriction(ActorSystem.Settings host) {
    String accept = host.config().getString(SETTING);
    String remedy =
        "set " + SETTING + " = on if everyone who can connect to the node may run commands on it";
    if (Values.isAuto(accept)) {
      return trustsAllCallers(host)
          ? Optional.empty()
          : Optional.of("it does not use Akka's mutual TLS; enable that, or " + remedy);
    }
    if (Values.isOff(accept)) {
      return Optional.of(SETTING + " is off; " + remedy);
    }
    return Values.isOn(accept)
        ? Optional.empty()
        : Optional.of(SETTING + " must be auto, on or off, was " + accept);
  }

  /** Names the part of an environment that is not the host's own code. */
  private static Optional<String> foreignCode(ApplicationClassPath own, Environment environment)
      throws IOException {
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
    if (!jvm.variables().isEmpty()) {
      return Optional.of("environment variables");
    }
    if (!jvm.files().isEmpty()) {
      return Optional.of("shipped files");
    }
    for (CodeJar jar : jvm.classPath()) {
      if (!own.contains(jar)) {
        return Optional.of("shipped code (" + jar.name() + ")");
      }
    }
    return Optional.empty();
  }

  private static boolean trustsAllCallers(ActorSystem.Settings host) {
    boolean isLocal = host.ProviderClass().equals("akka.actor.LocalActorRefProvider");
    // An SSLEngineProviderSetup replaces the configured provider, and may not require client
    // certificates.
    boolean hasOwnEngine = host.setup().get(SSLEngineProviderSetup.class).isPresent();
    return isLocal || (isMutualTls(host.config()) && !hasOwnEngine);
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
