package io.rankmesh.internal.controlplane.simulation;

import io.rankmesh.admin.Environment;
import io.rankmesh.admin.ProcExit;
import io.rankmesh.internal.controlplane.core.Worlds;
import io.rankmesh.internal.controlplane.core.state.Effect;
import io.rankmesh.protocol.Refusal;
import io.rankmesh.protocol.host.HostNode;
import io.rankmesh.protocol.host.HostStopResult;
import io.rankmesh.protocol.system.WorldRecord;
import io.rankmesh.topology.Incarnation;
import io.rankmesh.topology.ProcAddress;
import io.rankmesh.topology.ProcId;
import io.rankmesh.topology.ProcStart;
import io.rankmesh.topology.WorldId;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.BiConsumer;
import java.util.function.Consumer;

/** The agent of a host. Starts each start of a proc once, and reports its end. */
final class SimulatedHost {
  final Node node;
  private final Mesh mesh;
  private final HostNode id;
  private final Map<ProcId, SimulatedProc> children = new TreeMap<>();
  private final Map<ProcId, Runnable> next = new TreeMap<>();
  private final Map<ProcId, Long> newest = new HashMap<>();
  private final Map<ProcStart, ProcExit> ended = new HashMap<>();
  private final Set<ProcStart> reported = new HashSet<>();
  private final List<HostStop> stops = new ArrayList<>();
  private final Map<WorldId, WorldRecord> records = new TreeMap<>();
  private long newestEpoch;
  private boolean isShuttingDown;

  SimulatedHost(Mesh mesh, Node node) {
    this.mesh = mesh;
    this.node = node;
    this.id =
        new HostNode(
            node.id.address(),
            new Incarnation(mesh.start.toEpochMilli() + mesh.clock.now(), node.id.uid()),
            Optional.empty(),
            new ProcAddress(node.id.address() + "/system/mesh-host#" + node.id.uid()));
  }

  boolean isShuttingDown() {
    return isShuttingDown;
  }

  void announce(Plane plane) {
    if (!isOld(plane)) {
      mesh.network.send(node, plane.node, () -> plane.onHost(id));
    }
  }

  /** Keeps a copy of a record unless it has a newer one. */
  void keep(WorldRecord record) {
    records.merge(
        record.world(),
        record,
        (known, copy) -> copy.version().compareTo(known.version()) > 0 ? copy : known);
  }

  List<WorldRecord> records() {
    return List.copyOf(records.values());
  }

  void spawn(Plane plane, Effect.SpawnProcs spawn, Consumer<Optional<Refusal>> replyTo) {
    Optional<String> refusal =
        isShuttingDown
            ? Optional.of("it is stopping")
            : isOld(plane) ? Optional.of("a newer control plane is there") : Optional.empty();
    mesh.network.send(
        node,
        plane.node,
        () -> replyTo.accept(refusal.map(why -> new Refusal("host on " + node, why, "none"))));
    if (refusal.isPresent()) {
      return;
    }
    spawn.procs().stream().forEach(start -> spawn(start, spawn.environment()));
  }

  private void spawn(ProcStart start, Environment environment) {
    long before = newest.getOrDefault(start.proc(), -1L);
    SimulatedProc old = children.get(start.proc());
    if (before >= start.start()) {
      repeated(start);
    } else if (old != null) {
      newest.put(start.proc(), start.start());
      next.put(start.proc(), () -> begin(start, environment));
      mesh.checker.processes.replaced(old, start);
      terminate(old);
      node.later(Times.KILL_AFTER, old::kill);
    } else {
      newest.put(start.proc(), start.start());
      begin(start, environment);
    }
  }

  private void repeated(ProcStart start) {
    SimulatedProc child = children.get(start.proc());
    ProcExit exit = ended.get(start);
    if (exit != null) {
      new ExitReport(start, exit).send();
    } else if (child != null && child.start.equals(start)) {
      tell((worlds, now) -> worlds.procStarted(start.proc(), start.start(), node.id.address(), 1));
    }
  }

  private void begin(ProcStart start, Environment environment) {
    Node own =
        environment instanceof Environment.Local
            ? node
            : mesh.newNode(node.place + ":" + start.proc(), Node.Role.PROC, node.place);
    SimulatedProc child = new SimulatedProc(mesh, this, start, own, newestEpoch);
    children.put(start.proc(), child);
    mesh.clock.say("%s begins", child);
    mesh.checker.processes.begun(child);
    tell((worlds, now) -> worlds.procStarted(start.proc(), start.start(), node.id.address(), 1));
    node.later(Times.PROC_START, () -> startTimeOver(child));
  }

  private void startTimeOver(SimulatedProc child) {
    if (child.isAlive() && !child.hasJoined() && !child.isStopping()) {
      var never = new ProcExit.Outcome.NeverJoined(Duration.ofMillis(Times.PROC_START));
      mesh.checker.processes.givenUp(child);
      report(child.start, new ProcExit(never, List.of()));
      terminate(child);
      node.later(Times.KILL_AFTER, child::kill);
    }
  }

  void ready(SimulatedProc child) {
    mesh.clock.say("%s has joined", child);
  }

  void childEnded(SimulatedProc child, ProcExit exit) {
    children.remove(child.id(), child);
    report(child.start, exit);
    for (HostStop stop : List.copyOf(stops)) {
      stop.ended(child, exit);
    }
    finishStops();
    Optional.ofNullable(next.remove(child.id())).ifPresent(Runnable::run);
  }

  /** Reports an exit. A repeated start request repeats the report. */
  private void report(ProcStart start, ProcExit exit) {
    ended.putIfAbsent(start, exit);
    if (reported.add(start)) {
      new ExitReport(start, exit).send();
    }
  }

  /** The report of an exit, which the host repeats until a control plane has acknowledged it. */
  private final class ExitReport {
    private final ProcStart start;
    private final ProcExit exit;
    private boolean isAcknowledged;

    ExitReport(ProcStart start, ProcExit exit) {
      this.start = start;
      this.exit = exit;
    }

    void send() {
      if (!isAcknowledged) {
        mesh.singleton
            .seenFrom(node)
            .ifPresent(plane -> mesh.network.send(node, plane.node, () -> arrive(plane)));
        node.later(Times.RETRY, this::send);
      }
    }

    private void arrive(Plane plane) {
      plane.receive(
          () ->
              plane.on(
                  (worlds, now) -> worlds.procExited(start.proc(), start.start(), exit, now),
                  () -> mesh.network.send(plane.node, node, () -> isAcknowledged = true)));
    }
  }

  /** Ends procs that start again, and reports those that have ended. */
  void terminateProcs(Plane plane, Effect.TerminateProcs end, Runnable replyTo) {
    if (isOld(plane)) {
      return;
    }
    mesh.network.send(node, plane.node, replyTo);
    for (ProcStart start : end.procs().stream().toList()) {
      SimulatedProc child = children.get(start.proc());
      if (child != null && child.start.equals(start)) {
        mesh.checker.processes.toldToStop(child, "TerminateProcs of " + plane);
        child.node.later(mesh.clock.chance(0.8) ? 50 : Times.STOP_ACTORS, () -> child.exit(0));
        node.later(Times.STOP_ACTORS + Times.KILL_AFTER, child::kill);
      } else if (ended.containsKey(start)) {
        repeated(start);
      } else {
        if (newest.getOrDefault(start.proc(), -1L) == start.start()) {
          next.remove(start.proc());
        }
        report(start, new ProcExit(new ProcExit.Outcome.Forgotten(), List.of()));
      }
    }
  }

  void stopProcs(Plane plane, Effect.StopLocalProcs stop) {
    stop.procs().stream()
        .map(start -> children.get(start.proc()))
        .filter(child -> child != null && child.start.start() == stop.procs().start())
        .toList()
        .forEach(child -> child.stop(plane, child.incarnation(), stop.timeout()));
  }

  void stop(Plane plane, Optional<WorldId> world, long timeout, Consumer<HostStopResult> replyTo) {
    Consumer<HostStopResult> reply =
        result -> mesh.network.send(node, plane.node, () -> replyTo.accept(result));
    if (isOld(plane)) {
      reply.accept(HostStopResult.ignored(node.id.address(), "a newer control plane is there"));
      return;
    }
    isShuttingDown |= world.isEmpty();
    next.keySet().removeIf(proc -> world.isEmpty() || proc.world().equals(world.get()));
    List<SimulatedProc> awaited =
        children.values().stream()
            .filter(child -> world.isEmpty() || child.id().world().equals(world.get()))
            .toList();
    awaited.forEach(child -> mesh.checker.processes.toldToStop(child, "stop of " + plane));
    stops.add(new HostStop(world, awaited, reply));
    finishStops();
    node.later(timeout + Times.TERMINATE_AFTER, () -> awaited.forEach(this::terminate));
    node.later(
        timeout + Times.TERMINATE_AFTER + Times.KILL_AFTER,
        () -> awaited.forEach(SimulatedProc::kill));
  }

  private void finishStops() {
    for (HostStop stop : List.copyOf(stops)) {
      if (stop.isComplete()) {
        stops.remove(stop);
        stop.reply(node.id.address());
      }
    }
    if (isShuttingDown && stops.isEmpty()) {
      node.later(100, () -> mesh.leavesForGood(node));
    }
  }

  /** Sends SIGTERM, which a paused process does not receive. */
  private void terminate(SimulatedProc child) {
    child.node.run(() -> child.exit(143));
  }

  /**
   * Returns whether a command has an older epoch and must be ignored. A newer epoch makes all procs
   * join again.
   */
  private boolean isOld(Plane plane) {
    long epoch = plane.epoch().value();
    if (epoch > newestEpoch) {
      newestEpoch = epoch;
      children.values().forEach(child -> child.joinAgain(epoch));
    }
    return epoch < newestEpoch;
  }

  private void tell(BiConsumer<Worlds, Instant> report) {
    mesh.singleton
        .seenFrom(node)
        .ifPresent(
            plane ->
                mesh.network.send(node, plane.node, () -> plane.receive(() -> plane.on(report))));
  }

  @Override
  public String toString() {
    return "host " + node;
  }
}
