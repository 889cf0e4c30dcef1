package io.rankmesh.internal.client;

import akka.Done;
import akka.actor.CoordinatedShutdown;
import akka.actor.typed.ActorSystem;
import akka.actor.typed.Extension;
import akka.actor.typed.ExtensionId;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The jobs of a node that closing its mesh would cut off, unnoticed if nobody waits for them. */
public final class UnfinishedWork implements Extension {
  private static final Logger LOG = LoggerFactory.getLogger(UnfinishedWork.class);
  private static final Id ID = new Id();

  private final Map<CompletionStage<?>, String> warnings = new ConcurrentHashMap<>();

  private UnfinishedWork(ActorSystem<?> system) {
    CoordinatedShutdown.get(system)
        .addTask(
            CoordinatedShutdown.PhaseBeforeServiceUnbind(),
            "mesh-unfinished-work",
            () -> {
              warn();
              return CompletableFuture.completedFuture(Done.getInstance());
            });
  }

  public static UnfinishedWork get(ActorSystem<?> system) {
    return ID.apply(system);
  }

  /** Keeps a warning until the work has completed. */
  public void add(CompletionStage<?> work, String warning) {
    warnings.put(work, warning);
    work.whenComplete((result, failure) -> warnings.remove(work));
  }

  /** Logs each warning once. */
  public void warn() {
    // Work that has just completed may have woken its caller before it was removed.
    warnings.keySet().removeIf(work -> work.toCompletableFuture().isDone());
    warnings
        .keySet()
        .forEach(work -> Optional.ofNullable(warnings.remove(work)).ifPresent(LOG::warn));
  }

  private static final class Id extends ExtensionId<UnfinishedWork> {
    @Override
    public UnfinishedWork createExtension(ActorSystem<?> system) {
      return new UnfinishedWork(system);
    }
  }
}
