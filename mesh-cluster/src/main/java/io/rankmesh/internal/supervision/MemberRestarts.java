package io.rankmesh.internal.supervision;

import akka.actor.typed.javadsl.ActorContext;
import io.rankmesh.MemberFailure;
import io.rankmesh.MemberReplacement;
import io.rankmesh.MeshException;
import io.rankmesh.internal.ask.ProcStoppingException;
import io.rankmesh.internal.supervision.MeshSupervisor.Command;
import io.rankmesh.internal.supervision.MeshSupervisor.Settings;
import io.rankmesh.internal.supervision.MeshSupervisor.Step;
import io.rankmesh.protocol.time.Timers;
import io.rankmesh.topology.ProcId;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.function.Consumer;
import java.util.function.Function;

/**
 * The part of a {@link MeshSupervisor} that replaces members. Used by the supervisor's thread only.
 */
final class MemberRestarts {
  private final ActorContext<Command> context;
  private final Timers<Command> timers;
  private final MeshSupervision mesh;
  private final Settings settings;
  private final List<Consumer<MemberReplacement>> listeners = new ArrayList<>();
  private final Map<ProcId, CompletableFuture<MeshMember>> starts = new HashMap<>();
  private final MemberCalls calls;
  private boolean mayRestart; // once the owner has had time to add its listener

  MemberRestarts(
      ActorContext<Command> context,
      Timers<Command> timers,
      MeshSupervision mesh,
      Settings settings) {
    this.context = context;
    this.timers = timers;
    this.mesh = mesh;
    this.settings = settings;
    this.calls = settings.calls();
    timers.startSingleTimer(Step.of(() -> mayRestart = true), settings.retry().dividedBy(4));
  }

  void addListener(Consumer<MemberReplacement> listener) {
    listeners.add(listener);
    mayRestart = true;
  }

  /** Returns the starts that are in progress. */
  List<CompletableFuture<MeshMember>> inProgress() {
    return List.copyOf(starts.values());
  }

  /** Restarts the members that are due. */
  void advance() {
    if (mayRestart) {
      mesh.takeDue().forEach(this::restart);
    }
  }

  private void restart(ProcId proc, long incarnation) {
    starts.put(proc, calls.restart(proc, incarnation));
    then(starts.get(proc), this::onStarted, failure -> onFailed(proc, failure));
  }

  /** A member that was started while the mesh was stopping is stopped by the supervisor. */
  private List<MemberFailure> onStarted(MeshMember successor) {
    starts.remove(successor.proc());
    if (!mesh.isKeptAlive()) {
      return List.of();
    }
    MemberReplacement replacement = mesh.replacement(successor.proc());
    context.getLog().info("{}", replacement);
    listeners.forEach(listener -> listener.accept(replacement));
    return mesh.restarted(successor);
  }

  private List<MemberFailure> onFailed(ProcId proc, Throwable failure) {
    starts.remove(proc);
    if (!mesh.isKeptAlive()) {
      return List.of();
    }
    timers.startSingleTimer(
        proc, new Step(() -> mesh.update(proc, SupervisedRank::backoffElapsed)), settings.retry());
    String why = failure instanceof MeshException ? failure.getMessage() : failure.toString();
    Optional<String> error =
        failure.getCause() instanceof ProcStoppingException ? Optional.empty() : Optional.of(why);
    return mesh.update(proc, rank -> rank.restartFailed(error));
  }

  /** Continues on the supervisor's thread. */
  <T> void then(
      CompletableFuture<T> result,
      Function<T, List<MemberFailure>> onSuccess,
      Function<Throwable, List<MemberFailure>> onFailure) {
    context.pipeToSelf(
        result,
        (value, failure) ->
            new Step(
                () -> failure == null ? onSuccess.apply(value) : onFailure.apply(cause(failure))));
  }

  private static Throwable cause(Throwable failure) {
    return failure instanceof CompletionException ? failure.getCause() : failure;
  }
}
