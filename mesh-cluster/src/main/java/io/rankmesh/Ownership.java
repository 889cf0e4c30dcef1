package io.rankmesh;

import static java.util.Objects.requireNonNull;

import akka.actor.typed.ActorRef;
import akka.actor.typed.Behavior;
import akka.actor.typed.SupervisorStrategy;
import akka.actor.typed.javadsl.ActorContext;
import akka.actor.typed.javadsl.Behaviors;
import io.rankmesh.actor.ActorType;
import io.rankmesh.internal.settings.MeshProps;
import java.time.Duration;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.IntFunction;

/**
 * Ties an actor mesh to its owner. The owner is notified when members fail, and the members are
 * stopped if the owner's node is lost.
 *
 * @param policy what happens to the actor mesh when a member fails
 * @param ownerTimeout time after which members stop unless the owner's node sends a keepalive. They
 *     may stop up to {@code mesh.proc.advanced.orphan-timeout} later. Default: {@code
 *     mesh.client.owner-timeout}.
 * @param owner receives the failure of the actor mesh; the members are stopped when it terminates.
 *     If empty, the actor mesh runs until it is stopped explicitly. Set by {@link #withOwner}.
 * @param restarts restart limit per member, for {@link FailurePolicy#REPLACE_RANK}. Default: {@code
 *     mesh.client.max-restarts} within {@code mesh.client.restart-window}.
 * @param failureListener see {@link #withFailureListener}
 * @param replacementListener see {@link #withReplacementListener}
 */
public record Ownership(
    FailurePolicy policy,
    Optional<Duration> ownerTimeout,
    Optional<ActorRef<MeshFailure>> owner,
    Optional<Restarts> restarts,
    Optional<Consumer<MemberFailure>> failureListener,
    Optional<Consumer<MemberReplacement>> replacementListener) {
  public Ownership {
    requireNonNull(policy, "policy");
    requireNonNull(ownerTimeout, "ownerTimeout").ifPresent(Ownership::requirePositive);
    requireNonNull(owner, "owner");
    requireNonNull(restarts, "restarts");
    requireNonNull(failureListener, "failureListener");
    requireNonNull(replacementListener, "replacementListener");
  }

  private static Ownership of(FailurePolicy policy, Optional<Restarts> restarts) {
    return new Ownership(
        policy, Optional.empty(), Optional.empty(), restarts, Optional.empty(), Optional.empty());
  }

  /** Stops all other members when one fails. This is the default. */
  public static Ownership stopAllOnFailure() {
    return of(FailurePolicy.FAIL_MESH, Optional.empty());
  }

  /** Keeps the other members running when one fails. */
  public static Ownership continueOnFailure() {
    return of(FailurePolicy.FAIL_RANK, Optional.empty());
  }

  /**
   * Restarts a failed member on its rank, while the messages of this node wait for it. The member
   * restarts immediately if its proc is alive. If the proc is lost, the member restarts when the
   * proc has been replaced, which requires a world with {@link WorldSpec#withRespawn()}. The member
   * also restarts after a planned restart, move or drain, which is no failure.
   *
   * <p>The actor mesh fails if a member fails more than {@code mesh.client.max-restarts} times
   * within {@code mesh.client.restart-window}. The loss of its proc does not count.
   */
  public static Ownership restartOnFailure() {
    return of(FailurePolicy.REPLACE_RANK, Optional.empty());
  }

  /**
   * Restarts failed members like {@link #restartOnFailure()}, with a custom limit.
   *
   * @param maxRestarts maximum number of restarts of one member within {@code window}; at least 1
   * @param window period in which restarts are counted; positive
   */
  public static Ownership restartOnFailure(int maxRestarts, Duration window) {
    return of(FailurePolicy.REPLACE_RANK, Optional.of(new Restarts(maxRestarts, window)));
  }

  /**
   * Returns a copy whose members stop if they get no keepalive from the owner's node for this long.
   * That node sends three keepalives per period.
   *
   * @param timeout must be positive
   */
  public Ownership withOwnerTimeout(Duration timeout) {
    return new Ownership(
        policy, Optional.of(timeout), owner, restarts, failureListener, replacementListener);
  }

  /**
   * Returns a copy that ties one actor mesh to an actor. The members are stopped when the actor
   * terminates. If the actor mesh fails, the actor receives a {@link akka.actor.typed.ChildFailed}
   * signal with the {@link MeshFailure}. An actor that does not handle this signal fails as well,
   * which escalates the failure to its parent.
   *
   * @param actor context of the owner; call this method on the owner's thread
   */
  public Ownership withOwner(ActorContext<?> actor) {
    Behavior<MeshFailure> failing =
        Behaviors.receiveMessage(failure -> {
          throw failure;
        });
    // The supervisor of the actor mesh has already logged the failure.
    SupervisorStrategy silently = SupervisorStrategy.stop().withLoggingEnabled(false);
    ActorRef<MeshFailure> child =
        actor.spawnAnonymous(Behaviors.supervise(failing).onFailure(silently), MeshProps.DEFAULT);
    actor.watch(child);
    return new Ownership(
        policy, ownerTimeout, Optional.of(child), restarts, failureListener, replacementListener);
  }

  /**
   * Returns a copy that calls the listener once for each failure of a member. Without a listener,
   * failures are logged.
   *
   * @param listener called with one event at a time, possibly before the spawn has completed. An
   *     exception is only logged.
   */
  public Ownership withFailureListener(Consumer<MemberFailure> listener) {
    return new Ownership(
        policy, ownerTimeout, owner, restarts, Optional.of(listener), replacementListener);
  }

  /**
   * Returns a copy that calls the listener each time a member has been restarted, after a failure
   * or a planned restart, move or drain. The messages that have waited reach the new member before
   * those of the listener, so restore its state {@linkplain WorldSlice#spawn(String, ActorType,
   * Object, Ownership, IntFunction) through its parameters}.
   *
   * @param listener called like that of {@link #withFailureListener}
   */
  public Ownership withReplacementListener(Consumer<MemberReplacement> listener) {
    return new Ownership(
        policy, ownerTimeout, owner, restarts, failureListener, Optional.of(listener));
  }

  private static void requirePositive(Duration ownerTimeout) {
    if (ownerTimeout.isNegative() || ownerTimeout.isZero()) {
      throw new IllegalArgumentException("ownerTimeout must be > 0, was " + ownerTimeout);
    }
  }
}
