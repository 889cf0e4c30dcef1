package io.rankmesh.internal.concurrent;

import akka.Done;
import akka.actor.CoordinatedShutdown;
import akka.actor.ExtendedActorSystem;
import akka.actor.typed.ActorSystem;
import akka.actor.typed.Behavior;
import akka.actor.typed.Extension;
import akka.actor.typed.ExtensionId;
import akka.actor.typed.PostStop;
import akka.actor.typed.javadsl.Behaviors;
import io.rankmesh.internal.error.Throwables;
import io.rankmesh.internal.settings.MeshProps;
import java.util.Optional;
import java.util.ServiceLoader;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Ends the futures of an ActorSystem when it terminates, all with the same {@link #failure}.
 * Thread-safe.
 *
 * <p>The termination has two stages. While the ActorSystem {@linkplain #isEnding is ending}, the
 * mesh stops this node's ranks and closes its links. An operation can still succeed, but if it
 * fails, the termination is reported instead of the effect that the operation has noticed. When the
 * ActorSystem {@linkplain #isOver is over}, all pending and new operations fail.
 */
@SuppressWarnings("UndefinedEquals") // futures are compared by identity
public final class Lifetime implements Extension {
  private static final Logger LOG = LoggerFactory.getLogger(Lifetime.class);
  private static final Id ID = new Id();

  /**
   * Creates the API's exception, whose module depends on this one. It is loaded as a service. Only
   * a test of a single proc runs without that module.
   */
  public interface ExceptionFactory {
    RuntimeException create(String message);
  }

  private static final ExceptionFactory EXCEPTIONS =
      ServiceLoader.load(ExceptionFactory.class, Lifetime.class.getClassLoader())
          .findFirst()
          .orElse(IllegalStateException::new);

  private final ExtendedActorSystem system;
  private final CoordinatedShutdown shutdown;
  private final Set<CompletableFuture<?>> pending = ConcurrentHashMap.newKeySet();
  private volatile boolean hasBegunToEnd;

  private Lifetime(ActorSystem<?> typed) {
    this.system = (ExtendedActorSystem) typed.classicSystem();
    this.shutdown = CoordinatedShutdown.get(typed);
    shutdown.addTask(
        CoordinatedShutdown.PhaseServiceStop(),
        "mesh-lifetime",
        () -> {
          beginToEnd();
          return CompletableFuture.completedFuture(Done.getInstance());
        });
    try {
      typed.systemActorOf(untilTermination(), "mesh-lifetime", MeshProps.DEFAULT);
    } catch (IllegalStateException e) {
      LOG.debug("no future can be pending, because the ActorSystem has terminated", e);
    }
  }

  public static Lifetime get(ActorSystem<?> system) {
    return ID.apply(system);
  }

  /**
   * Returns an actor that fails the pending futures when the ActorSystem stops it. A termination
   * callback would never run if another actor blocks its thread.
   */
  private Behavior<Void> untilTermination() {
    return Behaviors.receive(Void.class)
        .onSignal(
            PostStop.class,
            stopped -> {
              pending.forEach(future -> future.completeExceptionally(failure()));
              return Behaviors.same();
            })
        .build();
  }

  /**
   * Notes that the shutdown has begun to stop ranks. A shutdown task calls this before it stops
   * any, because the tasks of a phase run in no particular order.
   */
  public void beginToEnd() {
    hasBegunToEnd = true;
  }

  /** Returns whether a failure may be a mere effect of this ActorSystem's termination. */
  public boolean isEnding() {
    return hasBegunToEnd
        || isOver()
        || shutdown
            .getShutdownReason()
            .equals(Optional.of(CoordinatedShutdown.clusterDowningReason()));
  }

  /**
   * Returns whether the application's actors have terminated. Akka stops those of the mesh only
   * afterwards, also without CoordinatedShutdown. A death watch would report it too late for that.
   */
  @SuppressWarnings("deprecation")
  public boolean isOver() {
    return system.guardian().isTerminated();
  }

  /** Returns a new instance of the exception that reports the termination. */
  public RuntimeException failure() {
    return EXCEPTIONS.create("system: the ActorSystem " + system.name() + " was terminated");
  }

  /** Returns a future that fails when the ActorSystem terminates, or at once if it has. */
  public <T> CompletableFuture<T> pending() {
    CompletableFuture<T> future = new CompletableFuture<>();
    pending.add(future);
    Futures.always(future, () -> pending.remove(future));
    if (isOver()) {
      future.completeExceptionally(failure());
    }
    return future;
  }

  /**
   * Completes a {@link #pending} future with the value or error of its operation, unless the
   * termination takes precedence.
   */
  public <T> void complete(
      CompletableFuture<T> future, @Nullable T value, @Nullable Throwable error) {
    if (isOver()) {
      future.completeExceptionally(failure());
    } else if (error == null) {
      future.complete(value);
    } else if (isEnding()) {
      RuntimeException failure = failure();
      failure.addSuppressed(Throwables.unwrap(error));
      future.completeExceptionally(failure);
    } else {
      future.completeExceptionally(error);
    }
  }

  /**
   * Starts an operation, unless the ActorSystem has terminated, and returns its outcome as in
   * {@link #complete}. The operation is cancelled if the result completes first.
   */
  public <T> CompletableFuture<T> run(Supplier<CompletableFuture<T>> operation) {
    CompletableFuture<T> outcome = pending();
    if (!outcome.isDone()) {
      try {
        CompletableFuture<T> started = operation.get();
        started.whenComplete((value, error) -> complete(outcome, value, error));
        Futures.always(outcome, () -> started.cancel(false));
      } catch (RuntimeException | Error e) {
        complete(outcome, null, e);
        if (!isOver()) { // a terminated ActorSystem refuses new actors and timers
          throw e;
        }
      }
    }
    return outcome;
  }

  /**
   * Runs an operation of the API like {@link #run}, and returns the {@linkplain Callbacks#forCaller
   * future for the application}.
   */
  public <T> CompletableFuture<T> forCaller(Supplier<CompletableFuture<T>> operation) {
    return Callbacks.forCaller(run(operation));
  }

  private static final class Id extends ExtensionId<Lifetime> {
    @Override
    public Lifetime createExtension(ActorSystem<?> system) {
      return new Lifetime(system);
    }
  }
}
