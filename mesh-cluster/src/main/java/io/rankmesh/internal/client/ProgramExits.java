package io.rankmesh.internal.client;

import akka.Done;
import akka.actor.typed.ActorRef;
import io.rankmesh.MeshException;
import io.rankmesh.admin.ProcExit;
import io.rankmesh.admin.ProcExit.Outcome;
import io.rankmesh.admin.ProcHealth;
import io.rankmesh.admin.SnapshotFilter;
import io.rankmesh.admin.WorldEvent;
import io.rankmesh.admin.WorldSnapshot.ProcInfo;
import io.rankmesh.admin.WorldStatus;
import io.rankmesh.topology.ValueMesh;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;

/** Collects the exit status of a world's programs from its events. */
public final class ProgramExits {
  private static final ProcExit COMPLETED = new ProcExit(new Outcome.Exited(0), List.of());
  private static final ProcExit UNKNOWN = new ProcExit(new Outcome.Forgotten(), List.of());

  private final WorldClient world;
  private final CompletableFuture<ValueMesh<ProcExit>> result;
  private final Map<Integer, ProcExit> exits = new HashMap<>();

  private ProgramExits(WorldClient world) {
    this.world = world;
    this.result = world.controlPlaneClient().pending();
  }

  /** Completes when all programs have exited. */
  public static CompletableFuture<ValueMesh<ProcExit>> of(WorldClient world) {
    ProgramExits exits = new ProgramExits(world);
    CompletableFuture<Done> terminated = new CompletableFuture<>();
    ActorRef<EventStream.Command> events =
        world
            .controlPlaneClient()
            .events(SnapshotFilter.world(world.id()), exits::onEvent, terminated);
    terminated.whenComplete((done, failure) -> exits.fail("can no longer be observed: " + failure));
    exits.result.whenComplete((all, failure) -> events.tell(new EventStream.Close()));
    return exits.result;
  }

  private void onEvent(WorldEvent event) {
    if (event instanceof WorldEvent.Current current) {
      current.snapshot().worlds().stream()
          .findFirst()
          .ifPresentOrElse(
              state -> {
                state.procs().forEach(this::onState);
                if (state.status().isOver()) {
                  complete(state.status() instanceof WorldStatus.Completed ? COMPLETED : UNKNOWN);
                }
              },
              this::onMissing);
    } else if (event instanceof WorldEvent.ProcJoined joined) {
      exits.remove(joined.proc().rank().value());
    } else if (event instanceof WorldEvent.ProcLost lost) {
      recordExit(lost.proc().rank().value(), lost.health());
    } else if (event instanceof WorldEvent.ProcCompleted completed) {
      exits.put(completed.proc().rank().value(), COMPLETED);
    } else if (event instanceof WorldEvent.Completed) {
      complete(COMPLETED);
    } else if (event instanceof WorldEvent.Failed) {
      complete(UNKNOWN);
    } else if (event instanceof WorldEvent.Stopped) {
      fail(TerminationCause.STOPPED.how());
    } else if (event instanceof WorldEvent.Evicted evicted) {
      fail("was evicted" + TerminationCause.lines(evicted.causes()));
    }
  }

  /** A stop may reach the control plane before the subscription does. */
  private void onMissing() {
    boolean isStopped = world.controlPlaneClient().hasStopped(world.id());
    fail((isStopped ? TerminationCause.STOPPED : TerminationCause.GONE).how());
  }

  private void onState(ProcInfo proc) {
    recordExit(proc.proc().rank().value(), proc.health());
  }

  private void recordExit(int rank, ProcHealth health) {
    if (health instanceof ProcHealth.Completed) {
      exits.put(rank, COMPLETED);
    } else if (health instanceof ProcHealth.Exited exited) {
      exits.put(rank, exited.exit());
    }
  }

  /**
   * @param others the exit status of ranks for which no event has arrived
   */
  private void complete(ProcExit others) {
    result.complete(ValueMesh.of(world.shape().size(), rank -> exits.getOrDefault(rank, others)));
  }

  private void fail(String why) {
    result.completeExceptionally(
        new MeshException(
            "world " + world.id() + ": not all of its programs have exited: it " + why));
  }
}
