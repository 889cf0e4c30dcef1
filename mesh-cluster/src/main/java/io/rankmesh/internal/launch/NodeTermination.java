package io.rankmesh.internal.launch;

import akka.Done;
import akka.actor.CoordinatedShutdown;
import akka.actor.typed.ActorSystem;
import akka.cluster.typed.Cluster;
import io.rankmesh.internal.concurrent.Background;
import io.rankmesh.internal.downing.ClusterState;
import io.rankmesh.internal.membership.MeshVersion;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/**
 * Tracks the termination of a node, whether requested or not. A node that its cluster has removed
 * terminates even if some of its actors do not stop, and reports why.
 */
public final class NodeTermination {
  /** Setting for the time that actors have to stop. */
  private static final String ACTOR_STOP_TIMEOUT =
      "akka.coordinated-shutdown.phases.actor-system-terminate.timeout";

  private static final Map<CoordinatedShutdown.Reason, String> REASONS =
      Map.of(
          CoordinatedShutdown.clusterLeavingReason(),
          "its node left the cluster on request",
          CoordinatedShutdown.clusterJoinUnsuccessfulReason(),
          "its node could not join the cluster in time",
          CoordinatedShutdown.incompatibleConfigurationDetectedReason(),
          "the cluster refused its node because their akka.cluster settings or Rankmesh protocols differ; see its log or"
              + " that of its seed, and pass the cluster's settings with --config, or install its version");

  /** The node may not take part in the mesh. */
  record Refused(String text) implements CoordinatedShutdown.Reason {}

  private final CoordinatedShutdown shutdown;
  private final ActorSystem<?> system;
  private final CompletableFuture<Done> terminated;
  private final CompletableFuture<Done> over;
  private volatile List<String> seeds = List.of();
  private volatile Optional<String> conflict = Optional.empty();

  private NodeTermination(ActorSystem<?> system) {
    this.shutdown = CoordinatedShutdown.get(system);
    this.system = system;
    this.terminated = Background.fromAkka(system.getWhenTerminated());
    this.over = terminated.copy();
  }

  /** Returns the time for one step of the shutdown, such as leaving the cluster. */
  public static Duration phaseTimeout(ActorSystem<?> system) {
    return system
        .settings()
        .config()
        .getDuration("akka.coordinated-shutdown.default-phase-timeout");
  }

  /**
   * Starts tracking a node. Call this when the node starts.
   *
   * @param rest time that termination may take in addition to the time for the actors
   */
  public static NodeTermination of(ActorSystem<?> system, Duration rest) {
    NodeTermination end = new NodeTermination(system);
    long patienceMs =
        system.settings().config().getDuration(ACTOR_STOP_TIMEOUT).plus(rest).toMillis();
    end.shutdown.addTask(
        CoordinatedShutdown.PhaseBeforeServiceUnbind(),
        "mesh-node-termination",
        () ->
            end.isBecauseOf(CoordinatedShutdown.incompatibleConfigurationDetectedReason())
                ? end.findConflict()
                : CompletableFuture.completedFuture(Done.getInstance()));
    end.shutdown.addTask(
        CoordinatedShutdown.PhaseClusterLeave(), // after the grace periods of a host's procs
        "mesh-node-termination-timeout",
        () -> {
          Background.completeOnTimeout(end.over, Done.getInstance(), Duration.ofMillis(patienceMs));
          return CompletableFuture.completedFuture(Done.getInstance());
        });
    return end;
  }

  /**
   * Sets the seed nodes of this node. If they refuse its join, this class checks them for a version
   * conflict.
   */
  public void joins(List<String> nodes) {
    seeds = nodes;
  }

  /** Finds out whether the cluster has refused this node because of its version. */
  private CompletableFuture<Done> findConflict() {
    List<CompletableFuture<Void>> replies =
        seeds.stream()
            .map(seed -> MeshVersion.conflict(system, seed, phaseTimeout(system)))
            .map(reply -> reply.thenAccept(found -> conflict = found.or(() -> conflict)))
            .toList();
    return CompletableFuture.allOf(replies.toArray(CompletableFuture<?>[]::new))
        .thenApply(all -> Done.getInstance());
  }

  /**
   * Completes when the node has terminated or its termination timeout has expired. Some actors may
   * never stop.
   */
  public CompletionStage<Done> whenOver() {
    return over.minimalCompletionStage();
  }

  /** Returns whether all actors of the node have terminated. */
  public boolean isComplete() {
    return terminated.isDone();
  }

  /** Returns whether the node's shutdown has this reason, such as its removal from the cluster. */
  public boolean isBecauseOf(CoordinatedShutdown.Reason reason) {
    return shutdown.getShutdownReason().equals(Optional.of(reason));
  }

  /** Returns whether the mesh has refused the node, so that a restart alone will not help. */
  public boolean isRefused() {
    return shutdown.getShutdownReason().filter(Refused.class::isInstance).isPresent();
  }

  /** Returns why a node is terminating although the mesh did not request it. */
  public String why() {
    Optional<CoordinatedShutdown.Reason> reason = shutdown.getShutdownReason();
    if (isBecauseOf(CoordinatedShutdown.clusterDowningReason())) {
      List<String> unreachable = ClusterState.unreachable(Cluster.get(system).state());
      return "its node was removed from the cluster: "
          + (unreachable.isEmpty()
              ? "its log or that of the control plane says why"
              : "it could not reach " + unreachable);
    }
    if (reason.isPresent() && reason.get() instanceof Refused refused) {
      return refused.text();
    }
    return conflict.or(() -> reason.map(REASONS::get)).orElse("its actor system was terminated");
  }
}
