package io.rankmesh.internal.membership;

import akka.actor.typed.ActorSystem;
import akka.actor.typed.javadsl.Adapter;
import akka.actor.typed.javadsl.Behaviors;
import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import io.rankmesh.internal.concurrent.Background;
import io.rankmesh.internal.settings.MeshProps;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;

/**
 * The version of the mesh on a node or in an application. Versions with different protocols can't
 * work together.
 *
 * @param release the version of the library, {@code 0.2.0}
 * @param protocol the version of messages and stored state
 * @param revision counts the features of that protocol that need all nodes
 * @param commit the commit of the build; empty if it is unknown
 */
public record MeshVersion(String release, int protocol, int revision, String commit) {
  /** The configuration keys that hold the components of this record. */
  static final List<String> KEYS =
      List.of("mesh.release", "mesh.protocol", "mesh.protocol-revision", "mesh.commit");

  private static final Config DEFAULTS =
      ConfigFactory.parseString("mesh { protocol-revision = 0, commit = \"\" }");

  private static final String ACTOR = "mesh-version:";

  /** Creates the version of a program of which only its stored state is known. */
  public MeshVersion(String release, int protocol) {
    this(release, protocol, 0, "");
  }

  /**
   * Returns the version in a configuration: that of this library, or of a node that has sent it.
   */
  public static MeshVersion of(Config config) {
    Config mesh = config.withFallback(DEFAULTS).getConfig("mesh");
    return new MeshVersion(
        mesh.getString("release"),
        mesh.getInt("protocol"),
        mesh.getInt("protocol-revision"),
        mesh.getString("commit"));
  }

  /** Returns whether programs of these two versions can work together. */
  boolean worksWith(MeshVersion other) {
    return protocol == other.protocol;
  }

  private boolean isSnapshot() {
    return release.endsWith("-SNAPSHOT");
  }

  /**
   * Starts an actor whose name is the version of this node. Akka finds actors by name on nodes of
   * every version, whereas the mesh's own messages may change.
   */
  public static void publish(ActorSystem<?> system) {
    MeshVersion own = of(system.settings().config());
    system.systemActorOf(
        Behaviors.empty(),
        ACTOR + String.join(":", "" + own.protocol, own.release, "" + own.revision, own.commit),
        MeshProps.DEFAULT);
  }

  /**
   * Completes with the reason why this program can't work with a node, and the remedy. Empty if
   * they can work together, or if the node does not reply in time or is still starting.
   *
   * @param node address of the node, {@code akka://mesh@127.0.0.1:25520}
   */
  public static CompletableFuture<Optional<String>> conflict(
      ActorSystem<?> system, String node, Duration timeout) {
    MeshVersion own = of(system.settings().config());
    return ofNode(system, node, timeout)
        .thenApply(found ->
            found
                .filter(other -> !other.worksWith(own))
                .map(other -> node + " has " + other.whyNot(own)));
  }

  /**
   * Completes with the version of a node; empty if it does not reply in time or is still starting.
   */
  static CompletableFuture<Optional<MeshVersion>> ofNode(
      ActorSystem<?> system, String node, Duration timeout) {
    return Background.fromAkka(
            Adapter.toClassic(system)
                .actorSelection(node + "/system/" + ACTOR + "*")
                .resolveOne(timeout))
        .thenApply(actor -> Optional.of(parse(actor.path().name())))
        .exceptionally(silent -> Optional.empty());
  }

  private static MeshVersion parse(String actor) {
    String[] parts = actor.split(":", -1);
    return new MeshVersion(
        parts[2], Integer.parseInt(parts[1]), Integer.parseInt(parts[3]), parts[4]);
  }

  /** Explains that this version is incompatible with that of this program, and gives the remedy. */
  private String whyNot(MeshVersion own) {
    return "%s, which can't work with %s here; install mesh %s".formatted(this, own, name());
  }

  private String name() {
    return isSnapshot() && !commit.isEmpty() ? release + " of commit " + commit : release;
  }

  @Override
  public String toString() {
    return "mesh %s (protocol %s)".formatted(name(), protocol);
  }
}
