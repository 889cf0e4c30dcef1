package io.rankmesh.internal.host;

import static java.util.Objects.requireNonNull;

import akka.actor.typed.ActorRef;
import io.rankmesh.admin.ProcExit;
import io.rankmesh.admin.ProcExit.Outcome;
import io.rankmesh.admin.ProcTermination.Step;
import io.rankmesh.agent.ProcAgent;
import io.rankmesh.internal.host.HostAgentCommand.KillDue;
import io.rankmesh.internal.host.HostAgentCommand.StopDue;
import io.rankmesh.internal.host.RunningChild.LocalChild;
import io.rankmesh.internal.host.RunningChild.ProcessChild;
import io.rankmesh.internal.host.core.ChildTable;
import io.rankmesh.internal.subprocess.ChildProcess;
import io.rankmesh.internal.time.AwakeClock;
import io.rankmesh.internal.time.Timers;
import io.rankmesh.internal.time.WallClock;
import io.rankmesh.protocol.proc.ProcMessage;
import io.rankmesh.protocol.proc.ResourceMessage;
import io.rankmesh.topology.ProcIncarnation;
import java.time.Duration;
import java.time.Instant;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import java.util.function.UnaryOperator;

/**
 * Stops the procs of a host, whatever the reason. A proc is notified once, and is killed when its
 * grace period is over. A proc with actors is notified through its agent, and any other process
 * with SIGTERM. Stops that overlap or are repeated can only shorten the grace period.
 *
 * <p>Every stop completes, because no process survives SIGKILL, and a LOCAL proc that cannot be
 * stopped is abandoned. The procs of a JVM stop together. Calls for a proc that has exited have no
 * effect.
 */
public final class ProcStopper {
  private final Timers<HostAgentCommand> timers;
  private final Duration exitTimeout;
  private final ShutdownTimes shutdown;
  private final ChildTable table;
  private final RejoinCoordinator rejoins;
  private final ProcMonitor monitor;
  private final Function<ProcIncarnation, RunningChild> children;
  private final Map<ProcIncarnation, Stop> stops = new HashMap<>();

  /**
   * For each proc that is being stopped because its host shuts down or its job hangs, or whose
   * program has just printed an exception: a function that adds this cause to the proc's exit.
   */
  private final Map<ProcIncarnation, UnaryOperator<ProcExit>> causes = new HashMap<>();

  /** When all grace periods must end, once the host's node has begun to shut down. */
  private Optional<Instant> lastGraceEnds = Optional.empty();

  /** Why a proc stops. */
  private enum Kind {
    PLANNED_CHANGE,
    WITH_WORLD,
    OTHER
  }

  private record Stop(Duration gracePeriod, Kind kind, Set<KillDue> deadlines) {
    Stop(Duration gracePeriod, Kind kind) {
      this(gracePeriod, kind, new HashSet<>());
    }
  }

  /**
   * @param exitTimeout time that a proc with actors gets in addition to its grace period
   * @param children finds a proc that has not exited
   */
  ProcStopper(
      Timers<HostAgentCommand> timers,
      Duration exitTimeout,
      ShutdownTimes shutdown,
      ChildTable table,
      RejoinCoordinator rejoins,
      ProcMonitor monitor,
      Function<ProcIncarnation, RunningChild> children) {
    this.timers = timers;
    this.exitTimeout = exitTimeout;
    this.shutdown = shutdown;
    this.table = table;
    this.rejoins = rejoins;
    this.monitor = monitor;
    this.children = children;
  }

  /**
   * Limits the grace periods of restarts and moves to the time that the host has left, including
   * those of LOCAL procs that are already stopping. Only the first call has an effect.
   */
  void limitGracePeriods() {
    if (lastGraceEnds.isPresent()) {
      return;
    }
    Duration left = shutdown.gracePeriod();
    lastGraceEnds = Optional.of(AwakeClock.instant().plus(left));
    stops.forEach((proc, stop) -> {
      if (stop.kind == Kind.PLANNED_CHANGE
          && left.compareTo(stop.gracePeriod) < 0
          && children.apply(proc) instanceof LocalChild local) {
        local.agent().tell(new ProcMessage.HandOver("its host is shutting down", left, left));
      }
    });
  }

  private Duration gracePeriod(ProcIncarnation proc) {
    Duration own = table.launch(proc).gracePeriod();
    Duration left =
        lastGraceEnds.map(end -> Duration.between(AwakeClock.instant(), end)).orElse(own);
    return left.isNegative() ? Duration.ZERO : Collections.min(List.of(own, left));
  }

  /** Stops a proc within the grace period of its world. */
  void stop(ProcIncarnation proc, String reason) {
    stop(proc, Kind.OTHER, reason);
  }

  /**
   * Stops a proc because its host, on the given node, shuts down. The proc is killed when the
   * host's time is up, even if its grace period is longer.
   */
  void stopWithHost(ProcIncarnation proc, String node) {
    if (table.running(proc).isEmpty()) {
      return;
    }
    if (!stops.containsKey(proc)) {
      Instant now = WallClock.now();
      causes.put(proc, exit -> exit.withHostShutDown(node, now));
      Duration gracePeriod =
          Collections.min(
              List.of(table.launch(proc).gracePeriod(), shutdown.gracePeriodAfterDrain()));
      begin(proc, new Stop(gracePeriod, Kind.OTHER));
      notifyProc(proc, "its host is shutting down");
    }
    killAfter(proc, shutdown.stop().plus(shutdown.overtime()));
  }

  /**
   * Lets a proc run on while its host shuts down, so that the control plane can stop it after the
   * services that may need it. If that has not happened when two thirds of the time for the
   * shutdown have passed, or the grace period of the proc's world, the host stops the proc itself.
   *
   * @return false if the proc is stopping already, or the host does not drain
   */
  boolean awaitTurn(ProcIncarnation proc) {
    if (lastGraceEnds.isEmpty() || stops.containsKey(proc) || table.running(proc).isEmpty()) {
      return false;
    }
    Instant latest = lastGraceEnds.get().minus(shutdown.gracePeriod().dividedBy(3));
    Duration wait = Duration.between(AwakeClock.instant(), latest);
    timers.startSingleTimer(new StopDue(proc), Collections.min(List.of(wait, gracePeriod(proc))));
    return true;
  }

  /** Stops a proc like {@link #stop}, but lets its actors finish their mailboxes first. */
  void handOver(ProcIncarnation proc, String reason) {
    stop(proc, Kind.PLANNED_CHANGE, reason);
  }

  private void stop(ProcIncarnation proc, Kind kind, String reason) {
    if (stops.containsKey(proc)) {
      return;
    }
    for (ProcIncarnation each : table.sharing(proc)) {
      if (!stops.containsKey(each)) {
        begin(each, new Stop(gracePeriod(each), kind));
        notifyProc(each, reason);
      }
    }
  }

  /**
   * Stops a proc whose world or host the control plane stops. For a running proc with actors, the
   * host delays its own request: the control plane asks the proc's agent directly, to learn how the
   * actors have stopped.
   *
   * @param gracePeriod replaces the grace period of the world
   */
  void stopWithWorld(ProcIncarnation proc, Optional<Duration> gracePeriod) {
    if (table.running(proc).isEmpty()) {
      return;
    }
    if (stops.containsKey(proc)) {
      gracePeriod.ifPresent(shorter -> killAfterGracePeriod(proc, shorter));
      return;
    }
    begin(proc, new Stop(gracePeriod.orElse(table.launch(proc).gracePeriod()), Kind.WITH_WORLD));
    if (table.launch(proc).isProgram() || !children.apply(proc).isLaunched()) {
      onStopDue(new StopDue(proc));
    } else {
      timers.startSingleTimer(new StopDue(proc), exitTimeout);
    }
  }

  /**
   * Stops a proc that has not joined in time. It has nothing to save, and so no grace period,
   * unless another proc of its JVM has joined.
   */
  void giveUp(ProcIncarnation proc) {
    stop(proc, "it has not joined in time");
    if (table.sharing(proc).stream()
        .allMatch(each -> each.equals(proc) || rejoins.agent(each).isEmpty())) {
      killAfter(proc, exitTimeout);
    }
  }

  private void begin(ProcIncarnation proc, Stop stop) {
    stops.put(proc, stop);
    timers.cancel(new StopDue(proc));
    if (table.launch(proc).isProgram()
        && children.apply(proc) instanceof ProcessChild child
        && child.process().filter(ChildProcess::isFailing).isPresent()) {
      Instant now = WallClock.now();
      causes.putIfAbsent(proc, exit -> failing(exit, now));
    }
    table.stoppingBy(proc, Step.STOPPED);
    monitor.stopping(proc);
    killAfterGracePeriod(proc, stop.gracePeriod);
  }

  private static ProcExit failing(ProcExit exit, Instant stoppedAt) {
    if (exit.isClean()) {
      return exit;
    }
    Outcome outcome =
        exit.outcome() instanceof Outcome.Signaled ? new Outcome.Failing() : exit.outcome();
    return new ProcExit(outcome, exit.stderrTail(), Optional.of(stoppedAt));
  }

  private void killAfterGracePeriod(ProcIncarnation proc, Duration gracePeriod) {
    killAfter(proc, table.launch(proc).isProgram() ? gracePeriod : gracePeriod.plus(exitTimeout));
  }

  private void killAfter(ProcIncarnation proc, Duration time) {
    KillDue deadline = new KillDue(proc, time);
    if (requireNonNull(stops.get(proc)).deadlines.add(deadline)) {
      timers.startSingleTimer(deadline, time);
    }
  }

  public void onStopDue(StopDue due) {
    if (stops.containsKey(due.proc())) {
      notifyProc(due.proc(), "its world is being stopped");
    } else {
      handOver(due.proc(), "its host is shutting down"); // it has awaited its turn in vain
    }
  }

  private void notifyProc(ProcIncarnation proc, String reason) {
    RunningChild child = children.apply(proc);
    Optional<ActorRef<ProcMessage>> agent = child.agentInHost().or(() -> rejoins.agent(proc));
    Stop stop = requireNonNull(stops.get(proc));
    ProcMessage request =
        stop.kind == Kind.PLANNED_CHANGE
            ? new ProcMessage.HandOver(reason, stop.gracePeriod, shutdown.gracePeriod())
            : new ResourceMessage.StopAll(reason, Optional.of(stop.gracePeriod));
    agent.ifPresent(ref -> ref.tell(request));
    if (agent.isEmpty() || table.launch(proc).isProgram()) {
      table.stoppingBy(proc, Step.TERMINATED);
      child.terminate();
    }
  }

  /** Kills a proc now. A LOCAL proc is abandoned if one of its actors ignores the interrupt. */
  void kill(ProcIncarnation proc) {
    if (table.running(proc).isEmpty()) {
      return;
    }
    markKilled(proc);
    if (children.apply(proc) instanceof LocalChild local) {
      ProcAgent.kill(local.agent());
      killAfter(proc, exitTimeout);
    } else {
      children.apply(proc).kill();
    }
  }

  /**
   * Kills a proc in which a job hangs. Its exit, and those of the procs in its JVM, will say so.
   */
  public void killHung(ProcIncarnation proc) {
    if (table.running(proc).isPresent() && !stops.containsKey(proc)) {
      table.sharing(proc).forEach(each -> causes.put(each, ProcStopper::hung));
      kill(proc);
    }
  }

  private static ProcExit hung(ProcExit exit) {
    return exit.outcome() instanceof Outcome.Signaled
        ? new ProcExit(new Outcome.Hung(), exit.stderrTail(), exit.at())
        : exit;
  }

  public void onKillDue(KillDue deadline) {
    markKilled(deadline.proc());
    children.apply(deadline.proc()).kill();
  }

  private void markKilled(ProcIncarnation proc) {
    for (ProcIncarnation each : table.sharing(proc)) {
      table.stoppingBy(each, Step.KILLED);
      stops.putIfAbsent(each, new Stop(Duration.ZERO, Kind.OTHER));
    }
  }

  /**
   * Forgets a proc that has exited, and returns the exit to report. A program that the host has
   * stopped while its world continues is reported as preempted, even if it has exited cleanly.
   */
  ProcExit exited(ProcIncarnation proc, ProcExit seen) {
    Stop stop = stops.remove(proc);
    UnaryOperator<ProcExit> cause = causes.remove(proc);
    ProcExit exit =
        cause == null || (table.launch(proc).isProgram() && seen.at().isPresent())
            ? seen
            : cause.apply(seen);
    boolean isPreempted =
        stop != null
            && stop.kind != Kind.WITH_WORLD
            && table.launch(proc).isProgram()
            && exit.isClean()
            && exit.at().isEmpty();
    timers.cancel(new StopDue(proc));
    if (stop != null) {
      stop.deadlines.forEach(timers::cancel);
    }
    if (isPreempted) {
      return new ProcExit(new Outcome.Preempted(), exit.stderrTail());
    }
    return exit;
  }
}
