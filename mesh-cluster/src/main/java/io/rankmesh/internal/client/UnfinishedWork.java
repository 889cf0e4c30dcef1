package io.rankmesh.internal.client;

import akka.Done;
import akka.actor.CoordinatedShutdown;
import akka.actor.typed.ActorSystem;
import akka.actor.typed.Extension;
import akka.actor.typed.ExtensionId;
import io.rankmesh.internal.concurrent.Background;
import io.rankmesh.internal.concurrent.Callbacks;
import io.rankmesh.internal.concurrent.Futures;
import io.rankmesh.internal.concurrent.SerialExecutor;
import io.rankmesh.internal.host.ShutdownTimes;
import io.rankmesh.internal.messaging.Outbox;
import io.rankmesh.internal.messaging.Router;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.Executor;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Tracks a node's running jobs and handlers: return handlers and the listeners of owners. Closing
 * the mesh warns of those jobs, and waits for the handlers. When the node shuts down, messages that
 * wait to be sent are flushed in the CoordinatedShutdown phase that stops shard regions. Any that
 * remain are later returned to their senders.
 */
public final class UnfinishedWork implements Extension {
  private static final Logger LOG = LoggerFactory.getLogger(UnfinishedWork.class);
  private static final Id ID = new Id();
  private static final Duration HANDLER_TIMEOUT = Duration.ofSeconds(10);
  private static final ThreadLocal<RunningHandler> CURRENT_HANDLER = new ThreadLocal<>();

  private final Map<CompletionStage<?>, String> warnings = new ConcurrentHashMap<>();
  private final List<Supplier<CompletableFuture<?>>> flushed = new CopyOnWriteArrayList<>();
  private final Set<RunningHandler> runningHandlers = ConcurrentHashMap.newKeySet();

  /** A return handler, or an owner's listeners, while a thread works through the queued calls. */
  private final class RunningHandler {
    final CompletableFuture<Done> released = new CompletableFuture<>();

    void run(Runnable calls) {
      CURRENT_HANDLER.set(this);
      try {
        calls.run();
      } finally {
        CURRENT_HANDLER.remove();
        release();
      }
    }

    /** Lets the mesh close without waiting any longer for these calls. */
    void release() {
      runningHandlers.remove(this);
      released.complete(Done.getInstance());
    }
  }

  private UnfinishedWork(ActorSystem<?> system) {
    Outbox outbox = Router.get(system).outbox();
    CoordinatedShutdown shutdown = CoordinatedShutdown.get(system);
    shutdown.addTask(
        CoordinatedShutdown.PhaseClusterShardingShutdownRegion(),
        "mesh-outbox",
        () -> flush(outbox, ShutdownTimes.of(system).overtime()));
    shutdown.addTask(
        CoordinatedShutdown.PhaseBeforeActorSystemTerminate(), "mesh-outbox", outbox::close);
    shutdown.addTask(
        CoordinatedShutdown.PhaseBeforeServiceUnbind(),
        "mesh-unfinished-work",
        () -> {
          warn();
          return CompletableFuture.completedFuture(Done.getInstance());
        });
  }

  private CompletableFuture<Done> flush(Outbox outbox, Duration timeout) {
    CompletableFuture<Done> all =
        outbox
            .flush(timeout)
            .thenCompose(_ ->
                Futures.attempt(
                    CompletableFuture.allOf(
                        flushed.stream().map(Supplier::get).toArray(CompletableFuture<?>[]::new))))
            .thenApply(_ -> Done.getInstance());
    return Background.completeOnTimeout(all, Done.getInstance(), timeout);
  }

  /** Lets the flush also wait for messages that may be sent again while it runs. */
  public void flushAlso(Supplier<CompletableFuture<?>> outcomes) {
    flushed.add(outcomes);
  }

  public static UnfinishedWork get(ActorSystem<?> system) {
    return ID.apply(system);
  }

  /** Registers a warning to log if the mesh closes before {@code work} completes. */
  public void add(CompletionStage<?> work, String warning) {
    warnings.put(work, warning);
    Futures.always(work, () -> warnings.remove(work));
  }

  /**
   * Logs the warning that was registered with {@link #add} for all work that is still running. Each
   * is logged only once.
   */
  public void warn() {
    // Skip completed work. Its caller may close the mesh before the entry is removed.
    warnings.keySet().removeIf(work -> work.toCompletableFuture().isDone());
    warnings
        .keySet()
        .forEach(work -> Optional.ofNullable(warnings.remove(work)).ifPresent(LOG::warn));
  }

  /**
   * Returns a serial executor for one return handler, or for an owner's listeners. {@link
   * #awaitHandlers} waits for its tasks.
   */
  public Executor newHandlerQueue() {
    Executor threads = Callbacks.threads();
    return new SerialExecutor(calls -> {
      RunningHandler handler = new RunningHandler();
      runningHandlers.add(handler);
      threads.execute(() -> handler.run(calls));
    });
  }

  /**
   * Blocks until the return handlers and the owners' listeners have processed their queues. Gives
   * up with a warning after 10 s. If a handler calls this method, that handler is no longer waited
   * for, because it would wait for itself.
   */
  public void awaitHandlers() {
    Optional.ofNullable(CURRENT_HANDLER.get())
        .filter(runningHandlers::contains)
        .ifPresent(RunningHandler::release);
    CompletableFuture<Boolean> haveEnded =
        CompletableFuture.allOf(
                runningHandlers.stream()
                    .map(handler -> handler.released)
                    .toArray(CompletableFuture<?>[]::new))
            .thenApply(any -> true);
    if (!Background.completeOnTimeout(haveEnded, false, HANDLER_TIMEOUT).join()) {
      runningHandlers.clear(); // so that another close does not wait again
      LOG.warn(
          "the mesh is closed, but a return handler or a listener is still running; it will miss calls if the JVM exits now");
    }
  }

  private static final class Id extends ExtensionId<UnfinishedWork> {
    @Override
    public UnfinishedWork createExtension(ActorSystem<?> system) {
      return new UnfinishedWork(system);
    }
  }
}
