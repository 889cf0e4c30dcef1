package io.rankmesh.internal.membership;

import akka.actor.typed.ActorSystem;
import akka.actor.typed.javadsl.Adapter;
import akka.actor.typed.javadsl.Behaviors;
import com.typesafe.config.Config;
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
 * @param messages the checksum of the messages; empty if it is unknown
 * @param commit the commit of the build; empty if it is unknown
 */
public record MeshVersion(String release, int protocol, String messages, String commit) {
  /** The configuration keys that hold the components of this record, in the same order. */
  static final List<String> KEYS =
      List.of("mesh.release", "mesh.protocol", "mesh.messages", "mesh.commit");

  private static final String ACTOR = "mesh-version:";

  /** Creates the version of a program of which only its stored state is known. */
  public MeshVersion(String release, int protocol) {
    this(release, protocol, "", "");
  }

  /** Returns the version of this library. */
  public static MeshVersion of(Config config) {
    return of(KEYS.stream().map(key -> config.hasPath(key) ? config.getString(key) : "").toList());
  }

  private static MeshVersion of(List<String> parts) {
    return new MeshVersion(
        parts.get(0), Integer.parseInt(parts.get(1)), parts.get(2), parts.get(3));
  }

  /**
   * Returns whether programs of these two versions can work together. They need the same protocol
   * version and, if either is a snapshot build, also the same checksum of the messages.
   */
  boolean worksWith(MeshVersion other) {
    return protocol == other.protocol
        && (messages.equals(other.messages) || !(isSnapshot() || other.isSnapshot()));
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
        ACTOR + String.join(":", "" + own.protocol, own.release, own.messages, own.commit),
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
    return Background.fromAkka(
            Adapter.toClassic(system)
                .actorSelection(node + "/system/" + ACTOR + "*")
                .resolveOne(timeout))
        .thenApply(actor -> parse(actor.path().name()))
        .thenApply(Optional::of)
        .exceptionally(silent -> Optional.empty())
        .thenApply(
            found ->
                found
                    .filter(other -> !other.worksWith(own))
                    .map(other -> node + " has " + other.whyNot(own)))
        .toCompletableFuture();
  }

  private static MeshVersion parse(String actor) {
    String[] parts = (actor + "::").split(":", -1);
    return of(List.of(parts[2], parts[1], parts[3], parts[4]));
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
