package io.rankmesh.internal.membership;

import akka.actor.typed.ActorSystem;
import akka.actor.typed.javadsl.Adapter;
import akka.actor.typed.javadsl.Behaviors;
import com.typesafe.config.Config;
import io.rankmesh.internal.concurrent.Background;
import io.rankmesh.internal.settings.MeshProps;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;

/**
 * The version of the mesh on a node or in an application. Versions with different protocols can't
 * work together.
 *
 * @param release the version of the library, {@code 0.2.0}
 * @param protocol the version of messages and stored state
 */
public record MeshVersion(String release, int protocol) {
  static final String RELEASE = "mesh.release";
  static final String PROTOCOL = "mesh.protocol";

  private static final String ACTOR = "mesh-version:";

  /** Returns the version of this library. */
  public static MeshVersion of(Config config) {
    return new MeshVersion(config.getString(RELEASE), config.getInt(PROTOCOL));
  }

  /**
   * Starts an actor whose name is the version of this node. Akka finds actors by name on nodes of
   * every version, whereas the mesh's own messages may change.
   */
  public static void publish(ActorSystem<?> system) {
    MeshVersion own = of(system.settings().config());
    system.systemActorOf(
        Behaviors.empty(), ACTOR + own.protocol + ":" + own.release, MeshProps.DEFAULT);
  }

  /**
   * Completes with the reason why this program can't work with a node, and the remedy. Empty if
   * both have the same protocol, or if the node does not reply in time or is still starting.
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
                    .filter(other -> other.protocol != own.protocol)
                    .map(other -> node + " has " + other.whyNot(own)))
        .toCompletableFuture();
  }

  private static MeshVersion parse(String actor) {
    String[] parts = actor.split(":", 3);
    return new MeshVersion(parts[2], Integer.parseInt(parts[1]));
  }

  /** Explains that this version is incompatible with that of this program, and gives the remedy. */
  private String whyNot(MeshVersion own) {
    return "%s, which can't work with %s here; install mesh %s".formatted(this, own, release);
  }

  @Override
  public String toString() {
    return "mesh %s (protocol %s)".formatted(release, protocol);
  }
}
