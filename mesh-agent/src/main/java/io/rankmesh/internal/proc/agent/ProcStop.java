package io.rankmesh.internal.proc.agent;

import akka.actor.typed.ActorRef;
import akka.actor.typed.Behavior;
import akka.actor.typed.javadsl.ActorContext;
import akka.actor.typed.javadsl.AskPattern;
import akka.actor.typed.javadsl.Behaviors;
import io.rankmesh.internal.concurrent.Background;
import io.rankmesh.internal.concurrent.Futures;
import io.rankmesh.internal.proc.EpochGuard;
import io.rankmesh.internal.proc.ProcAgentCommand;
import io.rankmesh.internal.proc.ProcSetup;
import io.rankmesh.internal.proc.core.ActorLedger;
import io.rankmesh.internal.proc.lifecycle.ActorGuard;
import io.rankmesh.internal.proc.lifecycle.ActorLifecycle;
import io.rankmesh.internal.proc.lifecycle.ActorLifecycle.GuardedActor;
import io.rankmesh.internal.proc.service.ServiceMember;
import io.rankmesh.internal.time.Timers;
import io.rankmesh.protocol.Ack;
import io.rankmesh.protocol.host.ProcIncarnations;
import io.rankmesh.protocol.proc.ProcMessage;
import io.rankmesh.protocol.proc.ProcStopResult;
import io.rankmesh.protocol.proc.ResourceMessage;
import io.rankmesh.protocol.system.HostReport;
import io.rankmesh.topology.RankSet;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletionStage;

/**
 * Stops a proc. Actors that do not stop in time are interrupted. Shortly afterwards the proc
 * terminates, even if actors are still running.
 */
public record ProcStop(
    ActorContext<ProcAgentCommand> context,
    Timers<ProcAgentCommand> timers,
    ProcSetup setup,
    ActorLedger ledger,
    ActorLifecycle actors,
    Optional<ServiceMember<?>> member,
    Handover handover,
    Supervisor supervisor,
    EpochGuard epochs,
    List<ActorRef<ProcStopResult>> callers) {
  /** This rank and higher ones log a clean stop at DEBUG instead of INFO. */
  private static final int LOGGED = 100;

  /** Maximum time to wait for an acknowledgement from the control plane. */
  private static final Duration ACK_TIMEOUT = Duration.ofSeconds(2);

  public Behavior<ProcAgentCommand> onStop(ProcMessage.Stop stop) {
    Optional<String> refusal = refusal(stop);
    if (refusal.isPresent()) {
      context.getLog().warn("{}: Stop is ignored: {}", setup.proc(), refusal.get());
      stop.replyTo().tell(ProcStopResult.ignored(setup.proc(), setup.incarnation(), refusal.get()));
      return Behaviors.same();
    }
    epochs.observe(stop.epoch());
    context.getLog().info("{}: received Stop, epoch {}", setup.proc(), stop.epoch());
    callers.add(stop.replyTo());
    return begin(stop.timeout(), stop.reason());
  }

  private Optional<String> refusal(ProcMessage.Stop stop) {
    if (!stop.incarnation().equals(setup.incarnation())) {
      return Optional.of("this is another incarnation, " + setup.incarnation());
    }
    return epochs.isStale(stop.epoch())
        ? Optional.of(epochs.whyStale(stop.epoch()))
        : Optional.empty();
  }

  public Behavior<ProcAgentCommand> onStopAll(ResourceMessage.StopAll stop) {
    return begin(stop.timeout().orElse(setup.settings().stopActorTimeout()), stop.reason());
  }

  public Behavior<ProcAgentCommand> onJvmExits() {
    return ledger.isStopping()
        ? Behaviors.same()
        : begin(setup.settings().stopActorTimeout(), "another proc of its JVM has terminated");
  }

  /**
   * Begins a planned stop. A further request with a shorter grace period brings its end forward.
   */
  public Behavior<ProcAgentCommand> onHandOver(ProcMessage.HandOver request) {
    if (!ledger.isStopping()) {
      handover.begin(request);
      markStopping(request.gracePeriod(), request.reason());
    } else if (handover.shorten(request.gracePeriod())) {
      startTimers(request.gracePeriod());
    }
    return terminateIfStopped();
  }

  /** Stops the actors now, even if they are still finishing their mailboxes. */
  private Behavior<ProcAgentCommand> begin(Duration stopTimeout, String reason) {
    supervisor.stopping();
    if (!ledger.isStopping()) {
      markStopping(stopTimeout, reason);
    }
    handover.stopActors();
    return terminateIfStopped();
  }

  private void markStopping(Duration stopTimeout, String reason) {
    context.getLog().debug("{}: stopping: {}", setup.proc(), reason);
    ledger.stopAll(reason, setup.now());
    startTimers(stopTimeout);
  }

  private void startTimers(Duration stopTimeout) {
    timers.startSingleTimer(new ProcAgentCommand.ProcStopTimeout(stopTimeout), stopTimeout);
    if (member.isPresent()) { // the last eighth is for the write that is under way
      Duration forBacklog = stopTimeout.minus(stopTimeout.dividedBy(8));
      timers.startSingleTimer(new ProcAgentCommand.BacklogTimeout(forBacklog), forBacklog);
    }
  }

  /** Lets a persistent member begin no further write. The rest goes back to the senders. */
  public void onBacklogTimeout() {
    actors.running().stream()
        .map(GuardedActor::guard)
        .filter(ActorGuard::isPersistentMember)
        .forEach(ActorGuard::skipDeliveries);
  }

  /** Ends the grace period of a service's proc early, unless its member is storing a backlog. */
  public void onMemberTimeout(ProcAgentCommand.MemberStopTimeout timeout) {
    if (actors.running().stream()
        .anyMatch(actor -> actor.guard().isOfService() && !actor.guard().isPersistentMember())) {
      onTimeout(new ProcAgentCommand.ProcStopTimeout(timeout.after()));
    }
  }

  /** Interrupts the actors that are still running, and stops them by force. */
  public void onTimeout(ProcAgentCommand.ProcStopTimeout timeout) {
    member.ifPresent(ServiceMember::onStopTimeout);
    actors.abortAll(timeout.after());
    timers.startSingleTimer(
        new ProcAgentCommand.ProcAbortTimeout(), setup.settings().abortTimeout());
  }

  public Behavior<ProcAgentCommand> onAbortTimeout() {
    member.ifPresent(ServiceMember::onAbortTimeout);
    return end(0);
  }

  public Behavior<ProcAgentCommand> kill() {
    actors.interruptAll();
    actors.abandon();
    return Behaviors.stopped();
  }

  public Behavior<ProcAgentCommand> terminateIfStopped() {
    if (!ledger.isStopped()) {
      return Behaviors.same();
    }
    if (handover.isSending()
        || (handover.awaitsReplies() && member.filter(ServiceMember::hasOrphans).isPresent())) {
      timers.startSingleTimer(new ProcAgentCommand.CheckStopped(), Handover.POLL);
      return Behaviors.same();
    }
    return end(0);
  }

  /**
   * Terminates the proc. Actors that are still running die with the process, or stop when they next
   * yield. The exit code is then 1.
   */
  public Behavior<ProcAgentCommand> end(int exitCode) {
    if (ledger.aborted().isEmpty()) {
      actors.abortAll(Duration.ZERO);
    }
    ProcStopResult result =
        ProcStopResult.done(
            setup.proc(),
            setup.incarnation(),
            ledger.stopped(),
            ledger.aborted(),
            ledger.running());
    boolean isClean = result.aborted().isEmpty() && result.running().isEmpty();
    String report =
        "%s: terminating; stopped %s, aborted %s, still running %s"
            .formatted(setup.proc(), result.stopped(), result.aborted(), result.running());
    if (isClean && setup.proc().rank().value() >= LOGGED) {
      context.getLog().debug(report);
    } else {
      context.getLog().info(report);
    }
    actors.abandon();
    callers.forEach(caller -> caller.tell(result));
    int code = result.running().isEmpty() ? exitCode : 1;
    CompletionStage<?> done = handover.end();
    if (!callers.isEmpty() && !setup.isOnMember()) {
      done = done.thenCombine(confirm(result), (ended, ack) -> ack);
    }
    Futures.always(done, () -> setup.onTerminated().accept(code));
    return Behaviors.stopped();
  }

  /**
   * Completes when the control plane has the result. The process must not exit earlier, or its last
   * messages would be lost. A node that is a cluster member need not wait, because it leaves the
   * cluster first.
   */
  private CompletionStage<Ack> confirm(ProcStopResult result) {
    ProcIncarnations none =
        new ProcIncarnations(setup.proc().world(), RankSet.none(), setup.incarnation().number());
    return Background.fromAkka(
        AskPattern.ask(
            setup.controlPlane(),
            replyTo ->
                new HostReport.ProcsStopped(
                    none, setup.incarnation().nodeUid(), List.of(result), replyTo),
            ACK_TIMEOUT,
            context.getSystem().scheduler()));
  }
}
