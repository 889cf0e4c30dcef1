package io.rankmesh;

import static java.util.Objects.requireNonNull;

import akka.actor.typed.ActorRef;
import akka.actor.typed.Behavior;
import akka.actor.typed.SupervisorStrategy;
import akka.actor.typed.javadsl.ActorContext;
import akka.actor.typed.javadsl.Behaviors;
import java.time.Duration;
import java.util.Optional;

/**
 * Ties an actor mesh to its owner. The owner is notified when members fail, and the members are
 * stopped if the owner's node is lost.
 *
 * @param policy what happens to the actor mesh when a member fails
 * @param lease time after which members stop unless the owner's node renews the lease. They may
 *     stop up to {@code mesh.proc.advanced.orphan-timeout} later. Default: {@code
 *     mesh.client.actor-lease}.
 * @param owner receives the failure of the actor mesh; the members are stopped when it terminates.
 *     If empty, the actor mesh runs until it is stopped explicitly. Set by {@link #ownedBy}.
 * @param restarts restart limit per member, for {@link FailurePolicy#REPLACE_RANK}. Default: {@code
 *     mesh.client.max-restarts} within {@code mesh.client.restart-window}.
 */
public record Ownership(
    FailurePolicy policy,
    Optional<Duration> lease,
    Optional<ActorRef<MeshFailure>> owner,
    Optional<Restarts> restarts) {
  public Ownership {
    requireNonNull(policy, "policy");
    requireNonNull(lease, "lease").ifPresent(Ownership::requirePositive);
    requireNonNull(owner, "owner");
    requireNonNull(restarts, "restarts");
  }

  /** Creates an ownership with the default restart limit. */
  public Ownership(
      FailurePolicy policy, Optional<Duration> lease, Optional<ActorRef<MeshFailure>> owner) {
    this(policy, lease, owner, Optional.empty());
  }

  /** Stops all other members when one fails. This is the default. */
  public static Ownership stopAllOnFailure() {
    return new Ownership(FailurePolicy.FAIL_MESH, Optional.empty(), Optional.empty());
  }

  /** Keeps the other members running when one fails. */
  public static Ownership continueOnFailure() {
    return new Ownership(FailurePolicy.FAIL_RANK, Optional.empty(), Optional.empty());
  }

  /**
   * Restarts a failed member on its rank, with the same parameters. The member restarts immediately
   * if its proc is alive. If the proc is lost, the member restarts when the proc has been replaced,
   * which requires a world with {@link WorldSpec#respawn()}. The member also restarts after a
   * planned restart, move or drain, which is no failure.
   *
   * <p>The actor mesh fails if a member fails more than {@code mesh.client.max-restarts} times
   * within {@code mesh.client.restart-window}.
   */
  public static Ownership restartOnFailure() {
    return new Ownership(FailurePolicy.REPLACE_RANK, Optional.empty(), Optional.empty());
  }

  /**
   * Restarts failed members like {@link #restartOnFailure()}, with a custom limit.
   *
   * @param maxRestarts maximum number of restarts of one member within {@code window}; at least 1
   * @param window period in which restarts are counted; positive
   */
  public static Ownership restartOnFailure(int maxRestarts, Duration window) {
    return new Ownership(
        FailurePolicy.REPLACE_RANK,
        Optional.empty(),
        Optional.empty(),
        Optional.of(new Restarts(maxRestarts, window)));
  }

  /**
   * Returns a copy with this lease. The owner's node renews the lease three times per period.
   *
   * @param length must be positive
   */
  public Ownership withLease(Duration length) {
    return new Ownership(policy, Optional.of(length), owner, restarts);
  }

  /**
   * Returns a copy that ties one actor mesh to an actor. The members are stopped when the actor
   * terminates. If the actor mesh fails, the actor receives a {@link akka.actor.typed.ChildFailed}
   * signal with the {@link MeshFailure}. An actor that does not handle this signal fails as well,
   * which escalates the failure to its parent.
   *
   * @param actor context of the owner; call this method on the owner's thread
   */
  public Ownership ownedBy(ActorContext<?> actor) {
    Behavior<MeshFailure> failing =
        Behaviors.receiveMessage(
            failure -> {
              throw failure;
            });
    // The supervisor of the actor mesh has already logged the failure.
    SupervisorStrategy silently = SupervisorStrategy.stop().withLoggingEnabled(false);
    ActorRef<MeshFailure> child =
        actor.spawnAnonymous(Behaviors.supervise(failing).onFailure(silently));
    actor.watch(child);
    return new Ownership(policy, lease, Optional.of(child), restarts);
  }

  private static void requirePositive(Duration lease) {
    if (lease.isNegative() || lease.isZero()) {
      throw new IllegalArgumentException("lease must be > 0, was " + lease);
    }
  }
}
