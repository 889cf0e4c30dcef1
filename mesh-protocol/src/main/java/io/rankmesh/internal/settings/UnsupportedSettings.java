package io.rankmesh.internal.settings;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigObject;
import com.typesafe.config.ConfigUtil;
import io.rankmesh.actor.MeshSerializable;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Predicate;
import java.util.stream.Stream;

/** Finds the settings with which a mesh can't keep its guarantees. */
public final class UnsupportedSettings {
  private static final String PACKAGE = "io.rankmesh.";

  private static final List<String> SYSTEM_MAILBOXES =
      List.of(
          "akka.actor.default-mailbox",
          "akka.actor.default-dispatcher",
          "akka.stream.materializer.mailbox");

  /** The phases in which a node stops its worlds and ranks, and reports their last outcomes. */
  private static final List<String> SHUTDOWN_PHASES =
      List.of(
          "before-service-unbind",
          "service-stop",
          "before-cluster-shutdown",
          "cluster-sharding-shutdown-region",
          "before-actor-system-terminate");

  private final Config config;
  private final List<String> problems = new ArrayList<>();

  private UnsupportedSettings(Config config) {
    this.config = config;
  }

  /**
   * Checks the complete configuration of a node or client.
   *
   * @throws IllegalArgumentException naming each unsupported setting, its origin and the remedy
   */
  public static void check(Config config) {
    ConfigFiles.checkEncoding(config);
    UnsupportedSettings found = new UnsupportedSettings(config);
    found.problems.addAll(MissingUnits.in(config));
    found.checkActors();
    found.checkSerialization();
    found.checkNetwork();
    if (!found.problems.isEmpty()) {
      throw new IllegalArgumentException(
          "the mesh can't start: " + String.join("\n", found.problems));
    }
  }

  private void checkActors() {
    config
        .getObject("akka.actor.deployment")
        .forEach((actors, deployment) ->
            refuse(
                "akka.actor.deployment." + ConfigUtil.quoteString(actors),
                path -> deployment instanceof ConfigObject keys && affectsMesh(actors, keys),
                "also matches actors of the mesh; begin the path with the name of your own actor"));
    for (String mailbox : SYSTEM_MAILBOXES) {
      refuse(
          mailbox + ".mailbox-type",
          path -> config.getString(path).contains("Bounded"),
          "also bounds the mailboxes of Akka's own actors; set it in akka.actor.typed.default-mailbox instead");
    }
    refuse(
        "akka.scheduler.tick-duration",
        path -> config.getDuration(path).toMillis() > 500,
        "delays acknowledgements and the renewal of leases; set it to at most 500ms");
    for (String phase : SHUTDOWN_PHASES) {
      refuse(
          "akka.coordinated-shutdown.phases." + phase + ".enabled",
          path -> !config.getBoolean(path) && hasMeshRole(),
          "skips a step of the mesh's shutdown; turn it on");
    }
  }

  /**
   * Returns whether an entry of {@code akka.actor.deployment} would override the props of the
   * mesh's actors. A path that does not end in a wildcard counts only if it sets a mailbox.
   */
  private static boolean affectsMesh(String actors, ConfigObject deployment) {
    String top = actors.replaceFirst("^/([^/]*).*", "$1");
    boolean matches =
        Stream.of("mesh-host", "mesh-proc")
            .anyMatch(agent ->
                top.endsWith("*") ? agent.startsWith(top.replace("*", "")) : agent.equals(top));
    return matches && (actors.endsWith("*") || deployment.containsKey("mailbox"));
  }

  private void checkSerialization() {
    String exempt = "akka.actor.no-serialization-verification-needed-class-prefix";
    refuse(
        "akka.actor.serialize-messages",
        path ->
            config.getBoolean(path)
                && config.getStringList(exempt).stream().noneMatch(PACKAGE::startsWith),
        "rejects the local messages of the mesh; add %s += \"%s\"".formatted(exempt, PACKAGE));
    refuse(
        "akka.actor.serialize-creators",
        path ->
            config.getBoolean(path)
                && !config.getBoolean("akka.actor.allow-java-serialization")
                && hasMeshRole(),
        "keeps Akka Cluster from starting without Java serialization; turn it off");
    for (Class<?> type : List.of(Record.class, MeshSerializable.class)) {
      refuse(
          "akka.actor.serialization-bindings." + ConfigUtil.quoteString(type.getName()),
          path -> !config.getString(path).equals("mesh-cbor"),
          "also binds the messages of the mesh; bind an interface of your own instead");
    }
    for (String module :
        config.getStringList("akka.serialization.jackson.mesh-cbor.jackson-modules")) {
      refuse(
          "akka.serialization.jackson.jackson-modules",
          path -> !module.startsWith(PACKAGE) && !config.getStringList(path).contains(module),
          "lacks " + module + "; extend the list with += instead of replacing it");
    }
  }

  private void checkNetwork() {
    refuse(
        "akka.remote.artery.enabled",
        path -> !config.getBoolean(path),
        "selects classic remoting, but the mesh needs Artery; turn it on");
    refuse(
        "akka.remote.artery.untrusted-mode",
        config::getBoolean,
        "keeps nodes from finding and watching each other's actors; turn it off, and use mutual TLS");
    refuse(
        "akka.remote.artery.advanced.maximum-frame-size",
        path -> config.getBytes(path) < 256 * 1024,
        "is too small for the messages of the control plane; set it to at least 256 KiB");
    refuse(
        "akka.cluster.multi-data-center.self-data-center",
        path -> !config.getString(path).equals("default") && hasMeshRole(),
        "lets each data centre elect a control plane; remove it, or attach to a separate mesh");
  }

  private boolean hasMeshRole() {
    return config.getStringList("akka.cluster.roles").stream()
        .anyMatch(role -> role.startsWith("mesh-"));
  }

  /**
   * Records a problem if a setting has an unsupported value. Skips a setting that this version of
   * Akka does not have.
   */
  private void refuse(String path, Predicate<String> isUnsupported, String causeAndRemedy) {
    if (config.hasPath(path) && isUnsupported.test(path)) {
      problems.add(
          "%s = %s (%s) %s"
              .formatted(
                  path,
                  config.getAnyRef(path),
                  config.getValue(path).origin().description(),
                  causeAndRemedy));
    }
  }
}
