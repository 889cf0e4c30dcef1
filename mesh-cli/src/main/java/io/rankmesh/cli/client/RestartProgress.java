package io.rankmesh.cli.client;

import io.rankmesh.EventSubscription;
import io.rankmesh.Mesh;
import io.rankmesh.admin.SnapshotFilter;
import io.rankmesh.admin.WorldEvent;
import io.rankmesh.topology.ProcId;
import java.util.HashSet;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.function.Supplier;

/** Prints the progress of ranks that a request restarts. */
public final class RestartProgress implements Consumer<WorldEvent> {
  private final Consumer<String> log;
  private final Set<ProcId> starting = new HashSet<>();

  private RestartProgress(Consumer<String> log) {
    this.log = log;
  }

  /** Prints the progress of an operation until it has completed, and returns its result. */
  public static <T> T await(
      Mesh mesh,
      SnapshotFilter worlds,
      Consumer<String> log,
      Supplier<CompletableFuture<T>> operation) {
    EventSubscription events = Await.value(mesh.events(worlds, new RestartProgress(log)));
    try {
      return Await.value(operation.get());
    } finally {
      Await.closed(events);
    }
  }

  @Override
  public void accept(WorldEvent event) {
    if (event instanceof WorldEvent.ProcLost lost) {
      if ((lost.health().isStoppedOnRequest() && starting.add(lost.proc()))
          || starting.contains(lost.proc())) {
        log.accept(lost.proc() + " " + lost.health());
      }
    } else if (event instanceof WorldEvent.ProcJoined joined && starting.remove(joined.proc())) {
      log.accept(joined.proc() + " runs on " + joined.node());
    }
  }
}
