package io.rankmesh.internal.supervision;

import akka.actor.typed.ActorRef;
import io.rankmesh.MemberFailure;
import io.rankmesh.MeshException;
import io.rankmesh.internal.ask.ProcUnavailableException;
import io.rankmesh.internal.error.Throwables;
import io.rankmesh.internal.supervision.MeshSupervisor.BackoffElapsed;
import io.rankmesh.internal.supervision.MeshSupervisor.Command;
import io.rankmesh.internal.supervision.MeshSupervisor.RestartFailed;
import io.rankmesh.internal.supervision.MeshSupervisor.Restarted;
import io.rankmesh.internal.supervision.MeshSupervisor.Settings;
import io.rankmesh.internal.time.Timers;
import io.rankmesh.topology.ProcId;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;

/**
 * The part of a {@link MeshSupervisor} that replaces members. Used by the supervisor's thread only.
 */
final class MemberRestarts {
  private final ActorRef<Command> self;
  private final Timers<Command> timers;
  private final MeshSupervision mesh;
  private final Settings settings;

  private final Map<ProcId, CompletableFuture<MeshMember>> starts = new HashMap<>();
  private final MemberCalls calls;

  MemberRestarts(
      ActorRef<Command> self, Timers<Command> timers, MeshSupervision mesh, Settings settings) {
    this.self = self;
    this.timers = timers;
    this.mesh = mesh;
    this.settings = settings;
    this.calls = settings.calls();
  }

  /** Returns the futures of the member restarts that are in progress. */
  List<CompletableFuture<MeshMember>> inProgress() {
    return List.copyOf(starts.values());
  }

  /** Restarts the members that are due. */
  void advance() {
    mesh.takeDue().forEach(this::restart);
  }

  private void restart(ProcId proc, long incarnation) {
    starts.put(proc, calls.restart(proc, incarnation));
    starts
        .get(proc)
        .whenComplete(
            (successor, failure) ->
                self.tell(
                    failure == null
                        ? new Restarted(successor)
                        : new RestartFailed(proc, Throwables.unwrap(failure))));
  }

  void onStarted(ProcId proc) {
    starts.remove(proc);
  }

  List<MemberFailure> onFailed(RestartFailed failed) {
    ProcId proc = failed.proc();
    Throwable failure = failed.why();
    starts.remove(proc);
    if (!mesh.isKeptAlive()) {
      return List.of();
    }
    timers.startSingleTimer(proc, new BackoffElapsed(proc), settings.retry());
    String why =
        failure instanceof MeshException ? Throwables.message(failure) : failure.toString();
    boolean isStopping =
        failure.getCause() instanceof ProcUnavailableException cause && cause.isStopping();
    Optional<String> error = isStopping ? Optional.empty() : Optional.of(why);
    return mesh.restartFailed(proc, error);
  }
}
