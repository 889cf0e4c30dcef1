package io.rankmesh.internal.host;

import akka.Done;
import akka.actor.typed.ActorRef;
import akka.actor.typed.Behavior;
import akka.actor.typed.DispatcherSelector;
import akka.actor.typed.javadsl.ActorContext;
import akka.actor.typed.javadsl.Behaviors;
import io.rankmesh.admin.ChildState;
import io.rankmesh.admin.Environment.Exec;
import io.rankmesh.admin.ProcExit;
import io.rankmesh.admin.ProcExit.Outcome;
import io.rankmesh.admin.ProcTermination.Step;
import io.rankmesh.admin.Signal;
import io.rankmesh.internal.host.HostAgent.ChildExited;
import io.rankmesh.internal.host.HostAgent.ChildLaunched;
import io.rankmesh.internal.host.HostAgent.Command;
import io.rankmesh.internal.host.HostAgent.JoinTimeout;
import io.rankmesh.internal.host.HostAgent.OutputRead;
import io.rankmesh.internal.host.HostAgent.ProgramReady;
import io.rankmesh.internal.host.HostAgent.StopReplySent;
import io.rankmesh.internal.host.HostStacks.HostProcess;
import io.rankmesh.internal.host.RunningChild.LocalChild;
import io.rankmesh.internal.host.RunningChild.ProcessChild;
import io.rankmesh.internal.host.RunningChild.WaitingChild;
import io.rankmesh.internal.host.core.Child;
import io.rankmesh.internal.host.core.ChildTable;
import io.rankmesh.internal.host.core.ChildTable.ExitEffect;
import io.rankmesh.internal.host.core.SpawnPlanner;
import io.rankmesh.internal.host.core.SpawnPlanner.Launch;
import io.rankmesh.internal.host.output.OutputStore;
import io.rankmesh.internal.process.ChildProcess;
import io.rankmesh.internal.process.LeaseTerm;
import io.rankmesh.protocol.Ack;
import io.rankmesh.protocol.Refusal;
import io.rankmesh.protocol.host.HostMessage;
import io.rankmesh.protocol.host.HostMessage.Extent;
import io.rankmesh.protocol.host.HostMessage.InputWritten;
import io.rankmesh.protocol.host.HostMessage.ProcReady;
import io.rankmesh.protocol.host.HostMessage.ReadStacks;
import io.rankmesh.protocol.host.HostMessage.SignalProcs;
import io.rankmesh.protocol.host.HostMessage.SpawnProc;
import io.rankmesh.protocol.host.HostMessage.StopProcs;
import io.rankmesh.protocol.host.HostMessage.TerminateProcs;
import io.rankmesh.protocol.host.HostMessage.WriteInput;
import io.rankmesh.protocol.host.HostStopResult;
import io.rankmesh.protocol.host.SpawnProcReply;
import io.rankmesh.protocol.proc.ProcMessage;
import io.rankmesh.protocol.system.HostReport.ProcExited;
import io.rankmesh.protocol.system.HostReport.ProcStarted;
import io.rankmesh.protocol.time.Timers;
import io.rankmesh.topology.Incarnation;
import io.rankmesh.topology.ProcId;
import io.rankmesh.topology.ProcStart;
import io.rankmesh.topology.RankSet;
import io.rankmesh.topology.WorldId;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/**
 * Starts, monitors and stops the procs of a host. Reports each start and each exit to the control
 * plane once, and again if the control plane resends its SpawnProc.
 *
 * <p>{@link ProcStopper} decides when a proc that is stopped gets which signal.
 */
final class ChildSupervisor {
  /** Clean exits of this and higher ranks are logged at DEBUG, to keep the log short. */
  private static final int LOGGED = 100;

  private final ActorContext<Command> context;
  private final Timers<Command> timers;
  private final HostSetup setup;
  private final ChildTable table;
  private final SpawnPlanner planner;
  private final OutputStore output;
  private final ActorRef<Object> controlPlane;
  private final RejoinCoordinator rejoins;
  private final ChildLauncher launcher;
  private final ProcMonitor monitor;
  private final LeasedProcs leased;
  private final HostStacks stacks;
  private final ProcSignals signals;
  private final ProcStopper stopper;
  private final StopReplies stopReplies;
  private final Map<ProcId, RunningChild> running = new HashMap<>();
  private final Map<ProcStart, Exec> programs = new HashMap<>();
  private final Map<ProcStart, ProgramInput> inputs = new HashMap<>();

  /** The LOCAL procs whose agents have not terminated. Their exit may have been reported. */
  private final Set<ProcStart> localAgents = new HashSet<>();

  /** Those of {@link #localAgents} whose actors may never stop. */
  private final Set<ProcStart> abandoned = new HashSet<>();

  private final CompletableFuture<Done> shutDown = new CompletableFuture<>();
  private Optional<Extent> hostStop = Optional.empty(); // present while the host is stopping
  private boolean isProcessExiting;

  /**
   * @param controlPlane the {@link ControlPlaneBatcher}
   */
  ChildSupervisor(
      ActorContext<Command> context,
      Timers<Command> timers,
      HostSetup setup,
      ChildTable table,
      OutputStore output,
      ActorRef<Object> controlPlane,
      RejoinCoordinator rejoins) {
    this.context = context;
    this.timers = timers;
    this.setup = setup;
    this.table = table;
    this.planner = new SpawnPlanner(table);
    this.output = output;
    this.controlPlane = controlPlane;
    this.rejoins = rejoins;
    this.leased = new LeasedProcs(timers, setup, controlPlane.narrow(), this::kill);
    this.launcher = new ChildLauncher(context, setup, controlPlane.narrow(), leased, output);
    this.stacks = new HostStacks(context.getSystem(), context.getExecutionContext());
    this.signals =
        new ProcSignals(context.getSystem().dispatchers().lookup(DispatcherSelector.blocking()));
    this.monitor = new ProcMonitor(timers, setup.detection(), controlPlane.narrow(), this::kill);
    this.stopper =
        new ProcStopper(
            timers,
            setup.settings().exitTimeout(),
            table,
            rejoins,
            monitor,
            proc -> running.get(proc.proc()));
    this.stopReplies = new StopReplies(context, setup.node(), controlPlane);
  }

  /**
   * Replies immediately, then starts the procs. Does not reply while the host's own process is
   * exiting: the control plane then starts the procs elsewhere, as soon as the host has left the
   * cluster.
   */
  void spawn(SpawnProc spawn) {
    if (isProcessExiting) {
      return;
    }
    WorldId world = spawn.procs().world();
    Optional<Refusal> refusal = refusal(world);
    if (refusal.isPresent()) {
      spawn.replyTo().tell(new SpawnProcReply.Refused(world, refusal.get()));
      return;
    }
    spawn.replyTo().tell(new SpawnProcReply.Starting(world));
    SpawnPlanner.Plan plan = planner.spawn(Launch.of(spawn), setup.now());
    plan.start().forEach(this::start);
    plan.replace().forEach(this::replace);
    for (SpawnPlanner.Running again : plan.running()) {
      reportStart(again.proc(), again.pid());
      monitor.reportAgain(again.proc());
    }
    plan.exited().forEach(again -> reportExit(again.proc(), again.exit()));
  }

  private Optional<Refusal> refusal(WorldId world) {
    String host = "host on " + setup.node();
    if (world.isHostWorld()) {
      String reason = world + " is a world of hosts, which start the procs of other worlds";
      return Optional.of(new Refusal(host, reason, "choose a world that is not a world of hosts"));
    }
    return hostStop.isPresent()
        ? Optional.of(new Refusal(host, "it is stopping", "start them on another host"))
        : Optional.empty();
  }

  private void start(Launch launch) {
    ProcStart proc = launch.proc();
    stopper.started(launch);
    if (launch.isLeased()) {
      leased.add(proc);
    }
    if (launch.isDebugged()) {
      monitor.exempt(proc);
    }
    if (launch.isInsideHost()) {
      output.beginInHost(launch);
      if (launch.isLeased()) {
        startLocalUnderLease(proc);
      } else {
        startLocal(proc);
      }
    } else {
      int localRank = table.find(proc.proc()).orElseThrow().localRank();
      if (launch.environment() instanceof Exec program) {
        programs.put(proc, program);
      }
      running.put(proc.proc(), launcher.startProcess(launch, localRank));
    }
  }

  private void startLocal(ProcStart proc) {
    LocalChild child = launcher.startLocal(proc, rejoins.newest());
    rejoins.onJoined(proc, child.agent(), rejoins.newest());
    running.put(proc.proc(), child);
    localAgents.add(proc);
  }

  /** Only this actor completes or cancels the admission, so the callback may access its state. */
  private void startLocalUnderLease(ProcStart proc) {
    CompletableFuture<LeaseTerm> admission = leased.admit(proc);
    running.put(proc.proc(), new WaitingChild(admission));
    admission.whenComplete(
        (term, cancelled) -> {
          if (cancelled == null) {
            startLocal(proc);
          } else {
            ProcExit exit = new ProcExit(LeasedProcs.STOPPED_WAITING, List.of());
            context.getSelf().tell(new ChildExited(proc, exit));
          }
        });
  }

  Behavior<Command> onCheckLease() {
    leased.check();
    return Behaviors.same();
  }

  private void kill(ProcStart proc) {
    stopper.kill(proc);
  }

  /** Stops a proc, which a newer start replaces as soon as it has exited. */
  private void replace(ProcStart older) {
    context.getLog().info("proc {}: start {} is replaced", older.proc(), older.start());
    stopper.stop(older, "a newer start replaces it");
  }

  Behavior<Command> onLaunched(ChildLaunched launched) {
    ProcStart proc = launched.proc();
    if (running.get(proc.proc()) instanceof ProcessChild process) {
      context.pipeToSelf(process.exit(), (exit, failure) -> new ChildExited(proc, exit));
    }
    Optional<ChildState> state = table.launched(proc, launched.pid());
    reportStart(proc, launched.pid());
    if (state.equals(Optional.of(ChildState.STOPPING))) {
      return Behaviors.same();
    }
    Duration timeout = monitor.isExempt(proc) ? Duration.ZERO : setup.settings().procStartTimeout();
    if (launched.process().isPresent() && !programs.containsKey(proc)) {
      monitor.started(proc, launched.process().get());
    }
    if (programs.containsKey(proc)) {
      context.pipeToSelf(
          launcher.programs().whenReady(launched.process().orElseThrow(), programs.get(proc)),
          (ready, failure) -> new ProgramReady(proc));
    } else if (state.equals(Optional.of(ChildState.RUNNING)) && !timeout.isZero()) {
      timers.startSingleTimer(new JoinTimeout(proc), new JoinTimeout(proc), timeout);
    }
    return Behaviors.same();
  }

  private boolean isRunning(ProcStart proc) {
    return table.find(proc).filter(child -> child.state() == ChildState.RUNNING).isPresent();
  }

  /** Starts the agent of a program, which joins the control plane. */
  Behavior<Command> onProgramReady(ProcStart proc) {
    if (isRunning(proc) && running.get(proc.proc()) instanceof ProcessChild program) {
      ProcessChild ready = launcher.startAgent(proc, program, rejoins.newest());
      running.put(proc.proc(), ready);
      rejoins.onJoined(proc, ready.agentInHost().orElseThrow(), rejoins.newest());
    }
    return Behaviors.same();
  }

  void onSpareReady() {
    launcher.spareReady();
  }

  ProcStopper stopper() {
    return stopper;
  }

  ProcMonitor monitor() {
    return monitor;
  }

  /** Replies with what the running procs of a world are doing. */
  void readStacks(ReadStacks read) {
    List<Integer> local = new ArrayList<>();
    List<HostProcess> processes = new ArrayList<>();
    for (ProcStart proc : table.procs()) {
      int rank = proc.proc().rank().value();
      if (proc.proc().world().equals(read.world()) && read.ranks().contains(rank)) {
        if (running.get(proc.proc()) instanceof LocalChild) {
          local.add(rank);
        } else {
          boolean isProgram = programs.containsKey(proc);
          processes.add(
              new HostProcess(
                  rank,
                  table.find(proc).map(Child::pid).orElse(0L),
                  isProgram ? Optional.empty() : rejoins.agent(proc),
                  isProgram && running.get(proc.proc()) instanceof ProcessChild program
                      ? program.process().map(ChildProcess::output)
                      : Optional.empty()));
        }
      }
    }
    stacks.read(read, RankSet.of(local), processes);
  }

  void signal(SignalProcs request) {
    if (signals.isNew(request)) {
      table.procs().stream()
          .filter(proc -> proc.proc().world().equals(request.world()))
          .filter(proc -> request.ranks().contains(proc.proc().rank().value()))
          .forEach(proc -> signal(proc, request.signal()));
    }
    signals.acknowledge(request);
  }

  /** A JVM would die of a user signal until it has installed its handlers, before it joins. */
  private void signal(ProcStart proc, Signal signal) {
    boolean isUserSignal = signal == Signal.USR1 || signal == Signal.USR2;
    if (signal == Signal.KILL) {
      stopper.kill(proc);
    } else if (running.get(proc.proc()) instanceof ProcessChild child
        && (programs.containsKey(proc) || isUserSignal && rejoins.agent(proc).isPresent())) {
      child.process().ifPresent(process -> signals.send(process, signal));
    }
  }

  void writeInput(WriteInput write) {
    ProcStart proc = write.proc();
    if (programs.containsKey(proc) && running.get(proc.proc()) instanceof ProcessChild program) {
      inputs.computeIfAbsent(proc, first -> new ProgramInput(program.launched())).write(write);
    } else {
      write.replyTo().tell(new InputWritten(false));
    }
  }

  Behavior<Command> onAgentTerminated(ProcStart proc) {
    if (localAgents.remove(proc)) {
      abandoned.remove(proc);
      boolean isKilled = table.find(proc).filter(child -> child.step() == Step.KILLED).isPresent();
      ProcExit exit =
          isKilled || leased.hasExpired(proc)
              ? new ProcExit(new Outcome.Signaled(9), List.of())
              : new ProcExit(new Outcome.Exited(1), List.of("its agent was stopped or has failed"));
      onExited(new ChildExited(proc, exit)); // has no effect if the agent has reported its exit
      completeShutdown();
    } else {
      stopper.stop(proc, "its agent has stopped");
    }
    return Behaviors.same();
  }

  /** Handles the proc's message that it has joined the mesh. */
  void onReady(ProcReady ready) {
    if (table.joined(ready.proc())) {
      timers.cancel(new JoinTimeout(ready.proc()));
      launcher.releasePermit(ready.proc());
      rejoins.onJoined(ready.proc(), ready.agent(), ready.epoch());
      monitor.joined(ready.proc());
    }
    ready.replyTo().tell(new Ack());
  }

  /**
   * Reports the proc as lost immediately. A stop still waits until the proc has actually exited.
   */
  Behavior<Command> onJoinTimeout(JoinTimeout timeout) {
    ProcStart proc = timeout.proc();
    Outcome outcome = new Outcome.NeverJoined(setup.settings().procStartTimeout());
    List<String> stderr =
        Optional.ofNullable(running.get(proc.proc()))
            .map(RunningChild::stderrTail)
            .orElse(List.of());
    ProcExit exit = new ProcExit(outcome, stderr);
    if (table.giveUp(proc, exit)) {
      logExit(proc, exit);
      reportExit(proc, exit);
      stopper.giveUp(proc);
    }
    return Behaviors.same();
  }

  /** Stops all procs because the host's own process exits. */
  Behavior<Command> shutDown() {
    isProcessExiting = true;
    if (!running.isEmpty()) {
      context
          .getLog()
          .info(
              "host on {}: shutting down; waiting for its procs to stop within their grace periods",
              setup.node());
    }
    table.procs().forEach(proc -> stopper.stop(proc, "its host is shutting down"));
    completeShutdown();
    return Behaviors.same();
  }

  /** Stops procs on request. Reports those that have already exited, or have not been started. */
  void terminate(TerminateProcs end) {
    for (ProcStart proc : end.procs().stream().toList()) {
      Optional<Child> child = table.find(proc);
      if (child.filter(running -> running.exit().isEmpty()).isPresent()) {
        stopper.stop(proc, "a user has restarted or removed its rank");
      } else {
        ProcExit forgotten = new ProcExit(new Outcome.Forgotten(), List.of());
        Optional<ProcExit> cancelled = planner.cancel(proc).map(SpawnPlanner.Exited::exit);
        reportExit(proc, cancelled.or(() -> child.flatMap(Child::exit)).orElse(forgotten));
      }
    }
    end.replyTo().tell(new Ack());
  }

  /** Completes when no proc is left after {@link #shutDown}, or when the agent has stopped. */
  CompletionStage<Done> whenShutDown() {
    return shutDown;
  }

  /** Releases the lease after the last proc, unless an abandoned actor may still be running. */
  private void completeShutdown() {
    if (isProcessExiting
        && !shutDown.isDone()
        && running.isEmpty()
        && abandoned.containsAll(localAgents)) {
      if (abandoned.isEmpty()) {
        setup.lease().release();
      }
      shutDown.complete(Done.getInstance());
    }
  }

  /**
   * Handles the exit of a proc. Completes stops, and begins the start that was waiting for this
   * exit.
   */
  Behavior<Command> onExited(ChildExited exited) {
    ProcStart proc = exited.proc();
    ProcExit exit = stopper.exited(proc, monitor.exited(proc, leased.exited(proc, exited.exit())));
    Optional<ExitEffect> effect = table.exited(proc, exit);
    effect.ifPresent(known -> onExited(proc, exit, known));
    return Behaviors.same();
  }

  private void onExited(ProcStart proc, ProcExit exit, ExitEffect effect) {
    timers.cancel(new JoinTimeout(proc));

    launcher.releasePermit(proc);
    programs.remove(proc);
    inputs.remove(proc);
    if (running.remove(proc.proc()) instanceof ProcessChild process) {
      process.agentInHost().ifPresent(context::stop);
    }
    if (!exit.isClean() && localAgents.contains(proc)) {
      abandoned.add(proc);
    }
    rejoins.onExited(proc);
    effect.forgotten().ifPresent(output::forget);
    if (effect.report()) {
      logExit(proc, exit);
      reportExit(proc, exit);
    } else {
      context
          .getLog()
          .info(
              "proc {} has exited after its failure to join was reported: {}",
              proc.proc(),
              exit.outcome());
    }
    effect.stops().forEach(stopReplies::send);
    if (!isProcessExiting) {
      planner.exited(proc.proc(), setup.now()).ifPresent(this::start);
    }
    completeShutdown();
  }

  /**
   * Sends a stop request to each running proc whose agent is in this JVM. An agent replies that it
   * ignores the request if the request is meant for another start of the proc.
   */
  void stopLocal(StopProcs stop) {
    for (ProcStart proc : stop.procs().stream().toList()) {
      Optional.ofNullable(running.get(proc.proc()))
          .flatMap(RunningChild::agentInHost)
          .ifPresent(
              agent ->
                  agent.tell(
                      new ProcMessage.Stop(
                          stop.epoch(),
                          new Incarnation(proc.start(), setup.incarnation().nodeUid()),
                          stop.timeout(),
                          stop.reason(),
                          controlPlane.narrow())));
      stopper.stopWithWorld(proc, Optional.of(stop.timeout()));
    }
  }

  /** Stops all procs, and then the host. */
  Behavior<Command> stopHost(HostMessage.Stop stop) {
    hostStop = Optional.of(stop.extent());
    return stop(Optional.empty(), stop.gracePeriod(), stop.replyTo());
  }

  /** Stops the procs of the world, or all procs if {@code world} is empty. */
  Behavior<Command> stop(
      Optional<WorldId> world, Optional<Duration> gracePeriod, ActorRef<HostStopResult> caller) {
    world.ifPresent(output::stopped);
    planner.stop(world).forEach(cancelled -> reportExit(cancelled.proc(), cancelled.exit()));
    long stop = table.stop(world);
    stopReplies.add(stop, caller);
    table.awaited(stop).forEach(proc -> stopper.stopWithWorld(proc, gracePeriod));
    table.complete().forEach(stopReplies::send);
    return Behaviors.same();
  }

  /** Shuts down the host if its stop was requested and no other stop is in progress. */
  Behavior<Command> onStopReplySent(StopReplySent sent) {
    stopReplies.onSent(sent);
    if (hostStop.isPresent() && stopReplies.isEmpty()) {
      context.pipeToSelf(output.whenRead(), (read, failure) -> new OutputRead());
    }
    return Behaviors.same();
  }

  Behavior<Command> onOutputRead() {
    setup.onTerminated().accept(hostStop.orElseThrow());
    return Behaviors.stopped();
  }

  /**
   * Terminates all processes because the host is shutting down. LOCAL procs stop with its agent.
   */
  void close() {
    launcher.close(running.values());
    leased.close();
    isProcessExiting |= hostStop.isPresent();
    localAgents.clear(); // an actor stops after its children
    abandoned.clear();
    completeShutdown();
    shutDown.complete(Done.getInstance());
  }

  private void reportStart(ProcStart proc, long pid) {
    controlPlane.tell(new ProcStarted(proc.proc(), proc.start(), setup.node(), pid));
  }

  private void reportExit(ProcStart proc, ProcExit exit) {
    controlPlane.tell(new ProcExited(proc.proc(), proc.start(), exit));
  }

  private void logExit(ProcStart proc, ProcExit exit) {
    if (exit.isClean() && proc.proc().rank().value() >= LOGGED) {
      context.getLog().debug("proc {}: {}", proc.proc(), exit.outcome());
    } else {
      context.getLog().info("proc {}: {}", proc.proc(), exit.outcome());
    }
  }
}
