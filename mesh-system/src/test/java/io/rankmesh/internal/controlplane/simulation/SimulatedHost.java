package io.rankmesh.internal.controlplane.simulation;

import io.rankmesh.admin.ProcExit;
import io.rankmesh.admin.ProcExit.Outcome;
import io.rankmesh.admin.WorldCause;
import io.rankmesh.internal.controlplane.core.Worlds;
import io.rankmesh.internal.controlplane.core.state.Effect;
import io.rankmesh.internal.protocol.HostNode;
import io.rankmesh.protocol.Refusal;
import io.rankmesh.protocol.host.HostMessage;
import io.rankmesh.protocol.host.HostStopResult;
import io.rankmesh.protocol.host.ProcIncarnations;
import io.rankmesh.topology.Incarnation;
import io.rankmesh.topology.ProcAddress;
import io.rankmesh.topology.ProcId;
import io.rankmesh.topology.ProcIncarnation;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.stream.Stream;

/** The agent of a host. Starts each start of a proc once, and reports its exit. */
final class SimulatedHost {
  final Node node;
  final HostNode id;
  final SimulatedServices services;
  private final Mesh mesh;
  private final Map<ProcId, SimulatedProc> children = new TreeMap<>();

  /** Starts that wait for the exit of an older one, or for the lease. */
  private final Map<ProcId, Launch> waiting = new TreeMap<>();

  /** The members of services that ignore an interrupt, for which this host no longer waits. */
  private final List<SimulatedProc> abandoned = new ArrayList<>();

  private final Map<ProcId, Long> newest = new HashMap<>();
  private final Map<ProcIncarnation, ProcExit> exits = new HashMap<>();
  private final List<HostStop> stops = new ArrayList<>();
  private Optional<Plane> lastPoll = Optional.empty();
  private long newestEpoch;
  private long leaseUntil = -1;
  private boolean isShuttingDown;

  private record Launch(ProcIncarnation start, Effect.SpawnProcs spawn) {}

  SimulatedHost(Mesh mesh, Node node) {
    this.mesh = mesh;
    this.node = node;
    this.id =
        new HostNode(
            node.id.address(),
            new Incarnation(mesh.start.toEpochMilli() + mesh.clock.now(), node.id.uid()),
            Optional.empty(),
            new ProcAddress(node.id.address() + "/system/mesh-host#" + node.id.uid()));
    this.services = new SimulatedServices(mesh, this);
    node.atEnd(this::ended);
  }

  boolean isShuttingDown() {
    return isShuttingDown;
  }

  /** Returns the procs whose processes are alive. */
  List<SimulatedProc> procs() {
    return mayBeRunning().filter(SimulatedProc::isAlive).toList();
  }

  private Stream<SimulatedProc> mayBeRunning() {
    return Stream.concat(children.values().stream(), abandoned.stream());
  }

  void announce(Plane plane) {
    if (!isOld(plane)) {
      List<ProcIncarnations> procs =
          ProcIncarnations.of(mayBeRunning().map(child -> child.start).toList());
      var announcement =
          new HostMessage.Announcement(
              id, procs, Optional.empty(), services.resources, services.report(), false, false);
      lastPoll = Optional.of(plane);
      if (mesh.hasServices()) {
        mesh.checker.switches.noteAvailable(this);
      }
      mesh.network.send(node, plane.node, () -> plane.onHost(announcement));
    }
  }

  void announceAgain() {
    lastPoll.ifPresent(this::announce);
  }

  void follow(Plane plane, Effect.PlanServices plan, long sentAt) {
    if (!isOld(plane)) {
      services.follow(plan.toMessage(plane.epoch()), sentAt);
    }
  }

  // The lease and the guard

  /** Renews the lease and monitors the procs. The guard also acts while the host is paused. */
  void tick() {
    if (leaseUntil >= 0 && !hasLease()) {
      mesh.clock.say("the lease of %s expires", this);
      mesh.disturbed();
      node.disturbed();
      leaseUntil = -1;
      procs().stream()
          .filter(child -> child.spawn.isLeased())
          .forEach(child -> child.kill(new Outcome.LeaseExpired()));
    }
    if (node.wasRemoved() && !hasLease()) {
      // A stuck member has outlasted the lease. The promise ends with the loss of its node.
      procs().stream().filter(child -> child.spawn.isLeased()).forEach(SimulatedProc::kill);
    }
    if (node.isRunning()) {
      if (mesh.cluster.grantsLease(node, hasLease())) {
        leaseUntil = mesh.clock.now() + mesh.cluster.leaseMillis();
      }
      if (!waiting.isEmpty()) {
        beginIfPossible(List.copyOf(waiting.keySet()));
      }
      if (mesh.isDisturbed()) {
        children.values().forEach(SimulatedProc::expectHeartbeat);
      }
    }
  }

  private boolean hasLease() {
    return mesh.clock.now() < leaseUntil;
  }

  /** JVM procs exit with their host. The guard gives programs some time first. */
  private void ended() {
    if (!isShuttingDown) {
      mesh.disturbed();
    }
    for (SimulatedProc child : procs()) {
      if (child.isProgram()) {
        mesh.clock.in(mesh.clock.between(0, Times.GUARD_MOST), child::kill);
      } else {
        child.kill();
      }
    }
  }

  // Starts

  void findPort(Plane plane, Runnable replyTo) {
    if (!isOld(plane)) {
      mesh.network.send(node, plane.node, replyTo);
    }
  }

  void spawn(Plane plane, Effect.SpawnProcs spawn, Consumer<Optional<Refusal>> replyTo) {
    Optional<String> refusal =
        isOld(plane)
            ? Optional.of("a newer control plane is there")
            : isShuttingDown ? Optional.of("it is stopping") : Optional.empty();
    mesh.network.send(
        node,
        plane.node,
        () -> replyTo.accept(refusal.map(why -> new Refusal("host on " + node, why, "none"))));
    if (refusal.isEmpty()) {
      spawn.procs().stream().forEach(start -> spawn(new Launch(start, spawn)));
      beginIfPossible(spawn.procs().stream().map(ProcIncarnation::id).toList());
    }
  }

  private void spawn(Launch launch) {
    ProcIncarnation start = launch.start;
    if (newest.getOrDefault(start.id(), -1L) >= start.incarnation()) {
      reportAgain(start);
      return;
    }
    newest.put(start.id(), start.incarnation());
    cancel(start.id(), "a newer incarnation has replaced it");
    waiting.put(start.id(), launch);
    Optional.ofNullable(children.get(start.id())).ifPresent(old -> old.terminate("replacement"));
    if (launch.spawn.isLeased() && !hasLease()) {
      String text = "is waiting for its host to acquire a lease";
      tell((worlds, now) -> worlds.procs().loading(start.id(), start.incarnation(), text));
    }
  }

  private void cancel(ProcId proc, String why) {
    Launch launch = waiting.remove(proc);
    if (launch != null) {
      report(launch.start, new ProcExit(new Outcome.NotStarted(why), List.of()));
    }
  }

  private void reportAgain(ProcIncarnation start) {
    SimulatedProc child = children.get(start.id());
    if (exits.containsKey(start)) {
      report(start, exits.get(start));
    } else if (child != null && child.start.equals(start)) {
      reportStart(start);
      child.reportIfResponsive();
    } else if (!isWaiting(start)) {
      report(start, new ProcExit(new Outcome.Forgotten(), List.of()));
    }
  }

  private boolean isWaiting(ProcIncarnation start) {
    Launch launch = waiting.get(start.id());
    return launch != null && launch.start.equals(start);
  }

  /** Only procs that begin at the same time can share a JVM. */
  private void beginIfPossible(List<ProcId> procs) {
    Map<List<?>, List<SimulatedProc>> processes = new HashMap<>();
    procs.forEach(proc -> beginIfPossible(proc, processes));
  }

  private void beginIfPossible(ProcId proc, Map<List<?>, List<SimulatedProc>> processes) {
    Launch launch = waiting.get(proc);
    if (launch != null && !children.containsKey(proc) && (hasLease() || !launch.spawn.isLeased())) {
      waiting.remove(proc);
      int jvm = launch.spawn.environment().jvmOf(proc.rank().value());
      List<SimulatedProc> sharing =
          processes.computeIfAbsent(
              List.of(proc.world(), launch.start.incarnation(), jvm), first -> new ArrayList<>());
      SimulatedProc child =
          new SimulatedProc(mesh, this, launch.start, launch.spawn, newestEpoch, sharing);
      mesh.clock.say("%s begins", child);
      children.put(proc, child);
      mesh.checker.processes.begun(child);
      services.begun(child);
      reportStart(launch.start);
    }
  }

  private void reportStart(ProcIncarnation start) {
    tell((worlds, now) -> worlds.procs().started(start.id(), start.incarnation(), id.node(), 1));
  }

  // Exits

  /** Stops waiting for a stuck member. Its exit is reported only when its handler has returned. */
  void abandon(SimulatedProc proc, ProcExit exit) {
    if (proc.isAlive() && children.remove(proc.id(), proc)) {
      mesh.clock.say("%s is stuck", proc);
      mesh.seen.add("member stuck");
      abandoned.add(proc);
      services.stuck(proc);
      stops.forEach(stop -> stop.ended(proc, exit));
      finishStops();
      beginIfPossible(List.of(proc.id()));
    }
  }

  void processEnded(List<SimulatedProc> procs, ProcExit exit) {
    for (SimulatedProc child : procs) {
      children.remove(child.id(), child);
      abandoned.remove(child);
      services.ended(child);
      exits.put(child.start, exit);
      stops.forEach(stop -> stop.ended(child, exit));
    }
    // The report has another recipient than the reply to a stop, so Artery may reorder the two.
    ExitReport report = new ExitReport(procs.stream().map(child -> child.start).toList(), exit);
    node.later(mesh.clock.chance(0.2) ? mesh.clock.between(0, 800) : 0, report::send);
    finishStops();
    beginIfPossible(procs.stream().map(SimulatedProc::id).toList());
  }

  /** Reports an exit until a control plane has acknowledged it. */
  private void report(ProcIncarnation start, ProcExit exit) {
    exits.put(start, exit);
    new ExitReport(List.of(start), exit).send();
  }

  private final class ExitReport {
    private final List<ProcIncarnation> starts;
    private final ProcExit exit;
    private boolean isAcknowledged;

    ExitReport(List<ProcIncarnation> starts, ProcExit exit) {
      this.starts = starts;
      this.exit = exit;
    }

    void send() {
      if (!isAcknowledged) {
        if (abandoned.stream().noneMatch(proc -> starts.contains(proc.start))) {
          toPlane(this::arrive);
        }
        node.later(Times.RETRY, this::send);
      }
    }

    private void arrive(Plane plane) {
      plane.on(
          (worlds, now) ->
              starts.forEach(
                  start -> worlds.procs().exited(start.id(), start.incarnation(), exit, now)),
          () -> mesh.network.send(plane.node, node, () -> isAcknowledged = true));
    }
  }

  /** Stops procs that are restarted, and reports those that do not run. */
  void terminateProcs(Plane plane, Effect.TerminateProcs end, Runnable replyTo) {
    if (isOld(plane)) {
      return;
    }
    mesh.network.send(node, plane.node, replyTo);
    for (ProcIncarnation start : end.procs().stream().toList()) {
      SimulatedProc child = children.get(start.id());
      if (exits.containsKey(start)) {
        report(start, exits.get(start));
      } else if (child != null && child.start.equals(start)) {
        child.terminate("TerminateProcs");
      } else if (isWaiting(start)) {
        cancel(start.id(), "it was stopped");
      } else {
        new ExitReport(List.of(start), new ProcExit(new Outcome.Forgotten(), List.of())).send();
      }
    }
  }

  void stopProcs(Plane plane, ProcIncarnations procs, Duration timeout) {
    if (!isOld(plane)) {
      procs().stream()
          .filter(child -> procs.stream().anyMatch(child.start::equals))
          .forEach(child -> child.stop(plane, timeout));
    }
  }

  void stop(Plane plane, Effect.StopRequest request, Consumer<HostStopResult> replyTo) {
    Consumer<HostStopResult> reply =
        result -> mesh.network.send(node, plane.node, () -> replyTo.accept(result));
    if (isOld(plane)) {
      reply.accept(HostStopResult.ignored(id.node(), "a newer control plane is there"));
      return;
    }
    isShuttingDown |= request instanceof Effect.StopHost;
    Predicate<ProcIncarnation> isMeant =
        start -> request.covers(start.id().world(), start.incarnation());
    List.copyOf(waiting.values()).stream()
        .map(Launch::start)
        .filter(isMeant)
        .forEach(start -> cancel(start.id(), "it was stopped"));
    List<SimulatedProc> awaited =
        children.values().stream().filter(child -> isMeant.test(child.start)).toList();
    awaited.forEach(child -> child.stopWithin(request.longest().toMillis(), "stop"));
    stops.add(new HostStop(awaited, reply));
    finishStops();
  }

  private void finishStops() {
    for (HostStop stop : List.copyOf(stops)) {
      if (stop.isComplete()) {
        stops.remove(stop);
        stop.reply(
            id.node(),
            abandoned.stream()
                .map(proc -> new WorldCause.CannotStop(id.node(), proc.id(), "in a handler"))
                .toList());
      }
    }
    if (isShuttingDown && stops.isEmpty()) {
      node.later(100, () -> mesh.leavesForGood(node));
    }
  }

  /**
   * Returns whether a command has an older epoch and must be ignored. A newer epoch makes all procs
   * join again.
   */
  private boolean isOld(Plane plane) {
    observe(plane.epoch().value());
    return plane.epoch().value() < newestEpoch;
  }

  void observe(long epoch) {
    if (epoch > newestEpoch) {
      newestEpoch = epoch;
      children.values().forEach(child -> child.joinAgain(epoch));
    }
  }

  /** Sends a report once. */
  void tell(BiConsumer<Worlds, Instant> report) {
    toPlane(plane -> plane.on(report));
  }

  /** Sends a message of the host or of one of its procs to the control plane. */
  void toPlane(Consumer<Plane> message) {
    mesh.singleton
        .seenFrom(node)
        .ifPresent(plane ->
            mesh.network.send(node, plane.node, () -> plane.receive(() -> message.accept(plane))));
  }

  @Override
  public String toString() {
    return "host " + node;
  }
}
