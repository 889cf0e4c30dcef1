package io.rankmesh.internal.host;

import static java.util.Objects.requireNonNull;

import akka.Done;
import akka.actor.typed.ActorRef;
import akka.actor.typed.javadsl.ActorContext;
import akka.actor.typed.javadsl.AskPattern;
import io.rankmesh.internal.concurrent.Background;
import io.rankmesh.internal.concurrent.Futures;
import io.rankmesh.internal.host.HostAgentCommand.OutputRead;
import io.rankmesh.internal.host.HostAgentCommand.StopReplySent;
import io.rankmesh.internal.host.core.ChildTable;
import io.rankmesh.internal.host.core.ChildTable.StopDone;
import io.rankmesh.internal.host.core.HostLifecycle;
import io.rankmesh.internal.host.core.StoppedWorld;
import io.rankmesh.internal.host.outputstore.OutputStore;
import io.rankmesh.internal.link.LinkTransport;
import io.rankmesh.internal.protocol.ControlTransport;
import io.rankmesh.internal.time.Timers;
import io.rankmesh.protocol.Ack;
import io.rankmesh.protocol.host.ClusterNode;
import io.rankmesh.protocol.host.HostStopResult;
import io.rankmesh.protocol.system.HostReport;
import io.rankmesh.protocol.system.SystemMessage;
import io.rankmesh.topology.ProcIncarnation;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/**
 * Stops all procs of a world or of the host, and notifies those who wait for that: the control
 * plane, or the shutdown of the host's process.
 */
public final class HostStops {
  /**
   * The interval at which a leaving host asks the control plane whether its ranks have moved. Each
   * service that has to wait for another stops one interval later.
   */
  private static final Duration LEAVE_INTERVAL = Duration.ofMillis(50);

  private final ActorContext<HostAgentCommand> context;
  private final HostSetup setup;
  private final ChildTable table;
  private final HostLifecycle lifecycle;
  private final ChildSupervisor children;
  private final OutputStore output;
  private final ActorRef<ControlPlaneBatcher.Command> controlPlane;
  private final Map<Long, ActorRef<HostStopResult>> callers = new HashMap<>();
  private final CompletableFuture<Done> shutDown = new CompletableFuture<>();
  private boolean awaitsDrain;

  /**
   * @param controlPlane the {@link ControlPlaneBatcher}
   */
  public HostStops(
      ActorContext<HostAgentCommand> context,
      HostSetup setup,
      ChildTable table,
      HostLifecycle lifecycle,
      ChildSupervisor children,
      OutputStore output,
      ActorRef<ControlPlaneBatcher.Command> controlPlane) {
    this.context = context;
    this.setup = setup;
    this.table = table;
    this.lifecycle = lifecycle;
    this.children = children;
    this.output = output;
    this.controlPlane = controlPlane;
  }

  /** Stops the procs of the world, or all procs if {@code world} is empty. */
  public void stop(
      Optional<StoppedWorld> world,
      Optional<Duration> gracePeriod,
      ActorRef<HostStopResult> caller) {
    children.cancelWaiting(world);
    long stop = table.stop(world);
    callers.put(stop, caller);
    table.awaited(stop).forEach(proc -> children.stopper().stopWithWorld(proc, gracePeriod));
    table.complete().forEach(this::reply);
  }

  /** Asks the control plane to move the restartable ranks, because the host's node shuts down. */
  public void leave(HostAgentCommand.Leave leave, Timers<HostAgentCommand> timers) {
    if (shutDown.isDone()) {
      return;
    }
    children.stopper().limitGracePeriods();
    ClusterNode node = new ClusterNode(setup.node(), setup.incarnation().nodeUid());
    Background.fromAkka(
            AskPattern.<SystemMessage, Ack>ask(
                setup.controlPlane(),
                replyTo -> new HostReport.Leaving(node, replyTo),
                setup.procSettings().retryInterval(),
                context.getSystem().scheduler()))
        .thenRun(() -> leave.drained().complete(Done.getInstance()));
    if (!awaitsDrain && table.running().stream().anyMatch(child -> child.launch().isLeased())) {
      awaitsDrain = true;
      context
          .getLog()
          .info("host on {}: draining, because its node is shutting down", setup.node());
    }
    if (!awaitsDrain) {
      leave.drained().complete(Done.getInstance());
    }
    timers.startSingleTimer(leave, LEAVE_INTERVAL);
  }

  /** Stops all procs because the host's own process exits, within its {@link ShutdownTimes}. */
  public void shutDown() {
    lifecycle.processExiting();
    children.services().expectNoRanks();
    if (!table.isEmpty()) {
      String text = "shutting down; waiting for its procs to stop within their grace periods";
      context.getLog().info("host on {}: {}", setup.node(), text);
    }
    boolean isOrdered = table.procs().stream().noneMatch(this::hasMissedItsTurn);
    for (ProcIncarnation proc : table.procs()) {
      boolean isNeeded = isOrdered && children.services().laterServices(proc).orElse(0) > 0;
      if (!isNeeded || !children.stopper().awaitTurn(proc)) {
        children.stopper().stopWithHost(proc, setup.node());
      }
    }
    completeShutdown();
  }

  /**
   * Returns whether a proc of the service that must stop first is still running. The control plane
   * is then not stopping services in order, and waiting for it would only use up their time.
   */
  private boolean hasMissedItsTurn(ProcIncarnation proc) {
    return children.services().laterServices(proc).equals(Optional.of(0))
        && !children.isStoppingOrGone(proc);
  }

  /** Completes when no proc is left after {@link #shutDown}, or when the agent has stopped. */
  public CompletionStage<Done> whenShutDown() {
    return shutDown;
  }

  /**
   * Called after a proc has exited. Replies to the stop requests that are now complete, and
   * completes {@link #whenShutDown} if the host's shutdown waited for that proc.
   */
  public void onExited(List<StopDone> completed) {
    completed.forEach(this::reply);
    completeShutdown();
  }

  /** Replies after the control plane has been notified of the stopped procs. */
  private void reply(StopDone done) {
    HostStopResult result = HostStopResult.of(setup.node(), done.exited(), children.stuck());
    ActorRef<HostStopResult> caller = requireNonNull(callers.get(done.stop()));
    ActorRef<HostAgentCommand> self = context.getSelf();
    ControlTransport transport = LinkTransport.get(context.getSystem());
    controlPlane.tell(
        new ControlPlaneBatcher.AfterReports(() ->
            Futures.always(
                transport.send(caller, result), () -> self.tell(new StopReplySent(done.stop())))));
  }

  /** Ends the host if its stop was requested and no other stop is in progress. */
  public void onReplySent(StopReplySent sent) {
    callers.remove(sent.stop());
    if (lifecycle.requestedStop().isPresent() && callers.isEmpty()) {
      ActorRef<HostAgentCommand> self = context.getSelf();
      Futures.always(output.whenRead(), () -> self.tell(new OutputRead()));
    }
  }

  private void completeShutdown() {
    if (lifecycle.isShutDown() && !shutDown.isDone()) {
      if (lifecycle.mayReleaseLease()) {
        setup.lease().release();
      }
      shutDown.complete(Done.getInstance());
    }
  }

  /** Called when the host's agent has stopped. */
  public void close() {
    lifecycle.stopped();
    completeShutdown();
    shutDown.complete(Done.getInstance());
  }
}
