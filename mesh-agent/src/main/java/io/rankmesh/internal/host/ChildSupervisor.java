package io.rankmesh.internal.host;

import akka.actor.typed.ActorRef;
import akka.actor.typed.javadsl.ActorContext;
import io.rankmesh.admin.Environment;
import io.rankmesh.admin.Environment.Exec;
import io.rankmesh.admin.ProcExit;
import io.rankmesh.admin.ProcExit.Outcome;
import io.rankmesh.admin.ProcTermination.Step;
import io.rankmesh.admin.WorldCause;
import io.rankmesh.internal.concurrent.Futures;
import io.rankmesh.internal.diagnostics.ChildState;
import io.rankmesh.internal.error.Throwables;
import io.rankmesh.internal.host.HostAgentCommand.ChildExited;
import io.rankmesh.internal.host.HostAgentCommand.ChildLaunched;
import io.rankmesh.internal.host.HostAgentCommand.JoinTimeout;
import io.rankmesh.internal.host.HostAgentCommand.ProgramReady;
import io.rankmesh.internal.host.RunningChild.LocalChild;
import io.rankmesh.internal.host.RunningChild.ProcessChild;
import io.rankmesh.internal.host.RunningChild.WaitingChild;
import io.rankmesh.internal.host.core.Child;
import io.rankmesh.internal.host.core.ChildTable;
import io.rankmesh.internal.host.core.ChildTable.ExitEffect;
import io.rankmesh.internal.host.core.ChildTable.StopDone;
import io.rankmesh.internal.host.core.HostLifecycle;
import io.rankmesh.internal.host.core.SpawnPlanner;
import io.rankmesh.internal.host.core.SpawnPlanner.Exited;
import io.rankmesh.internal.host.core.SpawnPlanner.Launch;
import io.rankmesh.internal.host.core.StoppedWorld;
import io.rankmesh.internal.host.outputstore.OutputStore;
import io.rankmesh.internal.host.service.HostedServices;
import io.rankmesh.internal.proc.service.MemberSetup;
import io.rankmesh.internal.protocol.service.ServiceReport;
import io.rankmesh.internal.subprocess.ChildProcess;
import io.rankmesh.internal.subprocess.LeasePeriod;
import io.rankmesh.internal.time.Timers;
import io.rankmesh.protocol.Ack;
import io.rankmesh.protocol.Refusal;
import io.rankmesh.protocol.host.HostMessage;
import io.rankmesh.protocol.host.HostMessage.InputWritten;
import io.rankmesh.protocol.host.HostMessage.ProcReady;
import io.rankmesh.protocol.host.HostMessage.SpawnProc;
import io.rankmesh.protocol.host.HostMessage.SpawnProcReply;
import io.rankmesh.protocol.host.HostMessage.StopProcs;
import io.rankmesh.protocol.host.HostMessage.TerminateProcs;
import io.rankmesh.protocol.host.HostMessage.WriteInput;
import io.rankmesh.protocol.host.ProcIncarnations;
import io.rankmesh.protocol.proc.ProcMessage;
import io.rankmesh.protocol.proc.ProcStopResult;
import io.rankmesh.protocol.system.HostReport.ProcExited;
import io.rankmesh.protocol.system.HostReport.ProcStarted;
import io.rankmesh.protocol.system.HostReport.ProcsExited;
import io.rankmesh.protocol.system.SystemMessage;
import io.rankmesh.topology.Incarnation;
import io.rankmesh.topology.ProcId;
import io.rankmesh.topology.ProcIncarnation;
import io.rankmesh.topology.WorldId;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;

/**
 * Takes each proc of a host from its start to its exit. Reports both to the control plane once, and
 * again if the control plane resends its SpawnProc.
 *
 * <p>{@link SpawnPlanner} decides which procs start, {@link ChildLauncher} starts them, and {@link
 * ProcStopper} stops them. Procs that share a JVM start, stop and exit together. The first of them
 * stands for the process: it has the code, the lease and the heartbeats, and its exit is theirs.
 */
public final class ChildSupervisor {
  /** Clean exits of this and higher ranks are logged at DEBUG, to keep the log short. */
  private static final int LOGGED = 100;

  private final ActorContext<HostAgentCommand> context;
  private final Timers<HostAgentCommand> timers;
  private final HostSetup setup;
  private final ChildTable table;
  private final HostLifecycle lifecycle;
  private final SpawnPlanner planner;
  private final OutputStore output;
  private final ActorRef<SystemMessage> controlPlane;
  private final ActorRef<ProcStopResult> stopResults;
  private final RejoinCoordinator rejoins;
  private final ChildLauncher launcher;
  private final ProcMonitor monitor;
  private final LeasedProcs leased;
  private final ProcStopper stopper;
  private final Map<ProcIncarnation, RunningChild> running = new HashMap<>();
  private final HostedServices services;

  /**
   * The procs of services that still have running actors. If the host has given up waiting for one
   * of these procs, its exit is stored here and reported later. Otherwise the rank could restart
   * while its blocked member is still running.
   */
  private final Map<ProcIncarnation, Optional<Exited>> members = new HashMap<>();

  /**
   * @param batcher forwards reports to the control plane
   */
  public ChildSupervisor(
      ActorContext<HostAgentCommand> context,
      ActorRef<HostMessage> hostAgent,
      Timers<HostAgentCommand> timers,
      HostSetup setup,
      ChildTable table,
      HostLifecycle lifecycle,
      OutputStore output,
      ControlPlaneBatcher.Refs batcher,
      RejoinCoordinator rejoins) {
    this.context = context;
    this.timers = timers;
    this.setup = setup;
    this.table = table;
    this.lifecycle = lifecycle;
    this.planner = new SpawnPlanner(table);
    this.output = output;
    this.controlPlane = batcher.controlPlane();
    this.stopResults = batcher.stopResults();
    this.rejoins = rejoins;
    this.services = ServiceContext.createServices(context, timers, setup);
    this.leased = new LeasedProcs(timers, setup, controlPlane, this::kill);
    this.launcher = new ChildLauncher(context, hostAgent, setup, controlPlane, leased, output);
    this.monitor = new ProcMonitor(timers, setup.detection(), controlPlane, table, this::kill);
    this.stopper =
        new ProcStopper(
            timers,
            setup.settings().exitTimeout(),
            ShutdownTimes.of(context.getSystem()),
            table,
            rejoins,
            monitor,
            running::get);
  }

  public HostedServices services() {
    return services;
  }

  /**
   * Replies immediately, then starts the procs. Does not reply while the host's own process is
   * exiting: the control plane then starts the procs elsewhere, as soon as the host has left the
   * cluster.
   */
  public void spawn(SpawnProc spawn) {
    if (lifecycle.isExiting()) {
      return;
    }
    WorldId world = spawn.procs().world();
    Optional<Refusal> refusal = lifecycle.refusal(world);
    if (refusal.isPresent()) {
      spawn.replyTo().tell(new SpawnProcReply.Refused(world, refusal.get()));
      return;
    }
    spawn.replyTo().tell(new SpawnProcReply.Starting(world));
    SpawnPlanner.Plan plan = planner.spawn(Launch.of(spawn), setup.now());
    start(plan.start());
    plan.replace().forEach(this::replace);
    for (SpawnPlanner.Running again : plan.running()) {
      reportStart(again.proc(), again.pid());
      monitor.reportAgain(again.proc());
    }
    report(plan.exited());
  }

  private void start(List<Launch> begun) {
    if (begun.isEmpty()) {
      return;
    }
    if (running.isEmpty()) {
      setup.lease().setHasRanks(true);
    }
    List<List<Launch>> processes = table.divide(begun);
    processes.stream()
        .map(launches -> launches.get(0))
        .filter(Launch::isLeased)
        .forEach(first -> leased.add(first.proc()));
    if (begun.get(0).isInsideHost()) {
      begun.forEach(this::startInHost);
      return;
    }
    Allocation allocation = Allocation.of(processes, table, setup, launcher.isOnLoopback());
    for (List<Launch> launches : processes) {
      Map<ProcId, Integer> localRanks = new LinkedHashMap<>();
      launches.forEach(each -> localRanks.put(each.proc().id(), localRank(each.proc())));
      ProcessChild process = launcher.startProcess(launches, localRanks, allocation);
      launches.forEach(each -> running.put(each.proc(), process));
    }
  }

  private int localRank(ProcIncarnation proc) {
    return table.find(proc).orElseThrow().localRank();
  }

  private void startInHost(Launch launch) {
    output.beginInHost(launch);
    if (launch.isLeased()) {
      startLocalUnderLease(launch);
    } else {
      startLocal(launch);
    }
  }

  private void startLocal(Launch launch) {
    ProcIncarnation proc = launch.proc();
    Optional<MemberSetup<?>> service =
        launch.environment() instanceof Environment.Service
            ? services.start(proc)
            : Optional.empty();
    LocalChild child = launcher.startLocal(launch, localRank(proc), rejoins.newest(), service);
    rejoins.onJoined(proc, child.agent(), rejoins.newest());
    running.put(proc, child);
    lifecycle.agentStarted(proc);
    service.ifPresent(any -> members.put(proc, Optional.empty()));
  }

  /**
   * Starts a LOCAL proc once the host holds its lease. The callback runs in the host's agent, and
   * so may access its state.
   */
  private void startLocalUnderLease(Launch launch) {
    ProcIncarnation proc = launch.proc();
    CompletableFuture<LeasePeriod> admission = leased.admit(proc);
    running.put(proc, new WaitingChild(admission));
    admission.whenComplete((period, cancelled) -> {
      if (cancelled == null) {
        startLocal(launch);
      } else {
        ProcExit exit = new ProcExit(LeasedProcs.STOPPED_WAITING, List.of());
        context.getSelf().tell(new ChildExited(proc, exit));
      }
    });
  }

  public void checkLease() {
    leased.check();
  }

  private void kill(ProcIncarnation proc) {
    stopper.kill(proc);
  }

  /** Stops a proc, which a newer incarnation replaces as soon as it has exited. */
  private void replace(ProcIncarnation older) {
    context.getLog().info("proc {}: incarnation {} is replaced", older.id(), older.incarnation());
    stopper.stop(older, "a newer incarnation replaces it");
  }

  public void onLaunched(ChildLaunched launched) {
    ProcIncarnation proc = launched.proc();
    if (running.get(proc) instanceof ProcessChild process) {
      context.pipeToSelf(
          process.exit(),
          (exit, failure) -> new ChildExited(proc, failure == null ? exit : unknownExit(failure)));
    }
    for (ProcIncarnation each : table.sharing(proc)) {
      reportStart(each, launched.pid());
      table.launched(each, launched.pid());
    }
    if (isStoppingOrGone(proc)) {
      return;
    }
    Launch launch = table.launch(proc);
    Duration timeout = setup.settings().procStartTimeout();
    if (launch.environment() instanceof Exec program) {
      ActorRef<HostAgentCommand> self = context.getSelf();
      Futures.always(
          launcher.programs().whenReady(launched.process().orElseThrow(), program),
          () -> self.tell(new ProgramReady(proc)));
    } else if (!launch.isDebugged()) { // a debugger may suspend a proc for any time
      launched.process().ifPresent(process -> monitor.started(proc, process));
      for (ProcIncarnation each : table.sharing(proc)) {
        if (isRunning(each) && !timeout.isZero()) {
          timers.startSingleTimer(new JoinTimeout(each), timeout);
        }
      }
    }
  }

  /**
   * Returns the exit of a process that is gone, but after which the host has failed to clean up.
   */
  private static ProcExit unknownExit(Throwable failure) {
    return new ProcExit(
        new Outcome.Exited(1),
        List.of("its host can't tell how it has exited: " + Throwables.unwrap(failure)));
  }

  private boolean isRunning(ProcIncarnation proc) {
    return table.running(proc).filter(child -> child.state() == ChildState.RUNNING).isPresent();
  }

  boolean isStoppingOrGone(ProcIncarnation proc) {
    return table.running(proc).filter(child -> child.state() != ChildState.STOPPING).isEmpty();
  }

  /** Starts the agent of a program, which joins the control plane. */
  public void onProgramReady(ProcIncarnation proc) {
    if (isRunning(proc) && running.get(proc) instanceof ProcessChild program) {
      ProcessChild ready = launcher.startAgent(proc, localRank(proc), program, rejoins.newest());
      running.put(proc, ready);
      rejoins.onJoined(proc, ready.agentInHost().orElseThrow(), rejoins.newest());
    }
  }

  public HostHealth health() {
    return launcher.health();
  }

  public ProcStopper stopper() {
    return stopper;
  }

  public ProcMonitor monitor() {
    return monitor;
  }

  /** Returns the process of a proc, from its launch until its exit. */
  Optional<ChildProcess> process(ProcIncarnation proc) {
    return running.get(proc) instanceof ProcessChild child ? child.process() : Optional.empty();
  }

  public void writeInput(WriteInput write) {
    if (running.get(write.proc()) instanceof ProcessChild child
        && table.launch(write.proc()).isProgram()) {
      child.input().write(write);
    } else {
      write.replyTo().tell(new InputWritten(false));
    }
  }

  /**
   * Handles the termination of a proc's agent. Records a LOCAL proc as exited; for a program, stops
   * its process. Returns the requests to stop a world or the host that are now complete.
   */
  public List<StopDone> onAgentTerminated(ProcIncarnation proc) {
    services.onTerminated(proc);
    Optional.ofNullable(members.remove(proc)).ifPresent(exit -> report(exit.stream().toList()));
    if (!lifecycle.agentTerminated(proc)) {
      stopper.stop(proc, "its agent has stopped");
      return List.of();
    }
    boolean isKilled = table.find(proc).filter(child -> child.step() == Step.KILLED).isPresent();
    ProcExit exit =
        isKilled || leased.hasExpired(proc)
            ? new ProcExit(new Outcome.Signaled(9), List.of())
            : new ProcExit(new Outcome.Exited(1), List.of("its agent was stopped or has failed"));
    return onExited(proc, exit); // has no effect if the agent has reported its exit
  }

  /** Handles the proc's message that it has joined the mesh. */
  public void onReady(ProcReady ready) {
    if (table.joined(ready.proc())) {
      timers.cancel(new JoinTimeout(ready.proc()));
      launcher.releasePermit(ready.proc());
      rejoins.onJoined(ready.proc(), ready.agent(), ready.epoch());
      monitor.joined(ready.proc());
      if (rejoins.mustRejoin(ready.proc())) { // the control plane must time it from now on
        reportStart(ready.proc(), table.find(ready.proc()).orElseThrow().pid());
      }
    }
    ready.replyTo().tell(new Ack());
  }

  /**
   * Stops a proc that has not joined in time. Its loss is reported only after its exit, because the
   * rank may then start elsewhere.
   */
  public void onJoinTimeout(JoinTimeout timeout) {
    ProcIncarnation proc = timeout.proc();
    Outcome outcome = new Outcome.NeverJoined(setup.settings().procStartTimeout());
    List<String> stderr = process(proc).map(ChildProcess::stderrTail).orElse(List.of());
    ProcExit exit = new ProcExit(outcome, stderr);
    if (table.giveUp(proc, exit)) {
      stopper.giveUp(proc);
    }
  }

  /** Stops procs on request. Reports those that have already exited, or have not been started. */
  public void terminate(TerminateProcs end) {
    String reason = "its rank is being restarted, or was given up";
    List<Exited> exited = new ArrayList<>();
    for (ProcIncarnation proc : end.procs().stream().toList()) {
      planner.cancel(proc).ifPresentOrElse(exited::add, () -> stopper.handOver(proc, reason));
    }
    report(exited);
    end.replyTo().tell(new Ack());
  }

  /** Stops all procs, each within the grace period of its world. */
  public void stopAll(String reason) {
    cancelWaiting(Optional.empty());
    table.procs().forEach(proc -> stopper.stop(proc, reason));
  }

  /**
   * Returns the procs that may still run code: those that have not exited, and procs of services
   * that the host has given up on but whose member is still blocked.
   */
  public List<ProcIncarnation> mayBeRunning() {
    return Stream.concat(table.procs().stream(), members.keySet().stream()).distinct().toList();
  }

  /** Returns the members of services that still run, although the host has given up on them. */
  public List<WorldCause.CannotStop> stuck() {
    return members.keySet().stream()
        .filter(lifecycle::isAbandoned)
        .map(proc -> new WorldCause.CannotStop(setup.node(), proc.id(), services.activity(proc)))
        .toList();
  }

  /** Returns the state of each service that this host has declared. */
  public Map<WorldId, ServiceReport> reportServices() {
    return services.report(this::isStoppingOrGone);
  }

  /**
   * Cancels and reports the launches that wait for an older incarnation to exit: those of the
   * world, or all if {@code world} is empty.
   */
  void cancelWaiting(Optional<StoppedWorld> world) {
    report(planner.stop(world));
  }

  /**
   * Handles the exit of a process or a LOCAL proc, and starts the newer incarnations that waited
   * for it. Returns the requests to stop a world or the host that are now complete.
   */
  public List<StopDone> onExited(ProcIncarnation first, ProcExit seen) {
    ProcExit exit = monitor.exited(first, leased.exited(first, seen));
    List<Exited> reports = new ArrayList<>();
    List<StopDone> stops = new ArrayList<>();
    for (ProcIncarnation proc : table.sharing(first)) {
      ProcExit own = stopper.exited(proc, exit);
      ExitEffect effect =
          table.exited(proc, reports.isEmpty() ? own : reports.get(0).exit()).orElseThrow();
      forget(proc, exit, effect);
      reports.add(new Exited(proc, effect.report()));
      stops.addAll(effect.stops());
    }
    report(reports);
    if (!lifecycle.isExiting()) {
      start(
          reports.stream()
              .flatMap(exited -> planner.exited(exited.proc().id(), setup.now()).stream())
              .toList());
    }
    if (running.isEmpty()) {
      setup.lease().setHasRanks(false);
    }
    return stops;
  }

  private void forget(ProcIncarnation proc, ProcExit exit, ExitEffect effect) {
    timers.cancel(new JoinTimeout(proc));
    launcher.releasePermit(proc);
    if (running.remove(proc) instanceof ProcessChild process) {
      process.agentInHost().ifPresent(context::stop);
    }
    lifecycle.procExited(proc, exit);
    rejoins.onExited(proc);
    effect.forgotten().ifPresent(output::forget);
    logExit(proc, effect.report());
  }

  /**
   * Sends a stop request to each running proc whose agent is in this JVM. An agent replies that it
   * ignores the request if the request is meant for another start of the proc.
   */
  public void stopLocal(StopProcs stop) {
    for (ProcIncarnation proc : stop.procs().stream().toList()) {
      Incarnation meant = new Incarnation(proc.incarnation(), setup.incarnation().nodeUid());
      ProcMessage request =
          new ProcMessage.Stop(stop.epoch(), meant, stop.timeout(), stop.reason(), stopResults);
      Optional<RunningChild> child = table.find(proc.id()).map(Child::proc).map(running::get);
      child.flatMap(RunningChild::agentInHost).ifPresent(agent -> agent.tell(request));
      stopper.stopWithWorld(proc, Optional.of(stop.timeout()));
    }
  }

  /** Kills all processes because the host is shutting down. LOCAL procs stop with its agent. */
  public void close() {
    launcher.close(running.values());
    leased.close();
    services.close();
  }

  private void reportStart(ProcIncarnation proc, long pid) {
    controlPlane.tell(
        new ProcStarted(
            proc.id(), proc.incarnation(), setup.node(), pid, rejoins.mustRejoin(proc)));
  }

  /** Reports the procs of a JVM in one message, so that they are also restarted together. */
  private void report(List<Exited> exited) {
    Map<ProcExit, List<ProcIncarnation>> alike = new LinkedHashMap<>();
    for (Exited one : exited) {
      if (members.containsKey(one.proc())) {
        members.put(one.proc(), Optional.of(one));
      } else {
        alike.computeIfAbsent(one.exit(), first -> new ArrayList<>()).add(one.proc());
      }
    }
    alike.forEach((exit, procs) -> ProcIncarnations.of(procs).forEach(some -> report(some, exit)));
  }

  private void report(ProcIncarnations procs, ProcExit exit) {
    ProcIncarnation first = procs.stream().findFirst().orElseThrow();
    controlPlane.tell(
        procs.size() == 1
            ? new ProcExited(first.id(), first.incarnation(), exit)
            : new ProcsExited(procs, exit));
  }

  private void logExit(ProcIncarnation proc, ProcExit exit) {
    if (exit.isClean() && proc.id().rank().value() >= LOGGED) {
      context.getLog().debug("proc {}: {}", proc.id(), exit.outcome());
    } else {
      context.getLog().info("proc {}: {}", proc.id(), exit.outcome());
    }
  }
}
