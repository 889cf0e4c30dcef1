package io.rankmesh.internal.proc.lifecycle;

import akka.actor.typed.ActorSystem;
import akka.actor.typed.Extension;
import akka.actor.typed.ExtensionId;
import io.rankmesh.internal.proc.addressing.ProcMessaging;
import io.rankmesh.topology.ActorId;
import io.rankmesh.topology.ProcId;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Stream;

/** The procs of an ActorSystem, for code in the same JVM. */
public final class LocalProcs implements Extension {
  private static final Id ID = new Id();

  private final Map<ProcId, LocalProc> procs = new ConcurrentHashMap<>();
  private final BlockingTasks blockingTasks;

  private LocalProcs(ActorSystem<?> system) {
    blockingTasks = new BlockingTasks(system);
  }

  public static LocalProcs get(ActorSystem<?> system) {
    return ID.apply(system);
  }

  /** Returns the proc with the given name if it runs in this ActorSystem. */
  public Optional<LocalProc> find(ProcId proc) {
    return Optional.ofNullable(procs.get(proc));
  }

  /** Returns the user actor whose code the thread is running, if any. */
  public Optional<ActorId> actorOn(Thread thread) {
    return Stream.concat(
            all().stream()
                .flatMap(proc -> proc.actors().stream())
                .map(actor -> actor.guard().thread()),
            blockingTasks.running().stream().map(BlockingTasks.Task::thread))
        .filter(candidate -> candidate.isInside(thread))
        .map(ActorThread::actor)
        .findFirst();
  }

  /** Returns the user actor whose code the calling thread is running, if any. */
  public static Optional<ActorId> currentActor() {
    return ActorThread.currentActor();
  }

  public BlockingTasks blockingTasks() {
    return blockingTasks;
  }

  public List<LocalProc> all() {
    return List.copyOf(procs.values());
  }

  public void add(LocalProc proc) {
    procs.put(proc.id(), proc);
  }

  public void remove(LocalProc proc) {
    procs.remove(proc.id(), proc);
  }

  private static final class Id extends ExtensionId<LocalProcs> {
    @Override
    public LocalProcs createExtension(ActorSystem<?> system) {
      ProcMessaging.logUnhandledReturns(system);
      return new LocalProcs(system);
    }
  }
}
