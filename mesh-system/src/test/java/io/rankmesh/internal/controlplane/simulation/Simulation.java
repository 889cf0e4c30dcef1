package io.rankmesh.internal.controlplane.simulation;

import io.rankmesh.admin.Environment;
import io.rankmesh.admin.SnapshotFilter;
import io.rankmesh.protocol.system.ProcLifecycle;
import io.rankmesh.protocol.system.Recovery;
import io.rankmesh.protocol.system.WorldRequest;
import io.rankmesh.topology.Labels;
import io.rankmesh.topology.Shape;
import io.rankmesh.topology.WorldId;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/**
 * One random history of a mesh, created from a seed: nodes start, users create worlds, faults occur
 * and are repaired. At the end, all worlds must be in the state that their users requested.
 */
final class Simulation {
  private static final long QUIET = 160_000;
  private static final long STOPPING = 60_000;

  private final Mesh mesh;
  private final VirtualClock clock;
  private final User user;
  private final EventChecker faithful;
  private final EventChecker latecomer;
  private final Faults faults;
  private final int hosts;
  private int requests;

  /**
   * The disks of the control plane and all hosts with copies were lost at the same time, so nobody
   * can know the worlds.
   */
  static final class AllCopiesLost extends RuntimeException {
    private static final long serialVersionUID = 1L;
  }

  Simulation(long seed) {
    int controlPlaneNodes = List.of(1, 3, 3, 5).get(Math.floorMod(seed, 4));
    this.mesh = new Mesh(seed, controlPlaneNodes);
    this.clock = mesh.clock;
    this.user = new User(mesh);
    this.faithful = new EventChecker(mesh);
    this.latecomer = new EventChecker(mesh);
    this.faults = new Faults(mesh);
    this.hosts = (int) clock.between(3, 6);
    if (clock.chance(0.2)) {
      mesh.network.cutsLose();
    }
    start("cp", controlPlaneNodes, Node.Role.CONTROL_PLANE);
    start("host", hosts, Node.Role.HOST);
  }

  private void start(String name, int count, Node.Role role) {
    for (int i = 0; i < count; i++) {
      String each = name + i;
      clock.in(clock.between(0, 3_000), () -> mesh.startNode(each, role));
    }
  }

  /** Runs to the end, or until all copies are lost. Fails at the first violation. */
  void run() {
    try {
      runToTheEnd();
    } catch (AllCopiesLost e) {
      clock.say("all copies are lost");
      mesh.seen.add("all copies lost");
    }
  }

  private void runToTheEnd() {
    long faultsEnd = clock.between(30_000, 130_000);
    clock.in(clock.between(0, 15_000), faithful::start);
    clock.in(clock.between(0, faultsEnd), latecomer::start);
    long worlds = clock.between(1, 3);
    for (int i = 0; i < worlds; i++) {
      worldOf(List.of("a", "b", "c").get(i), faultsEnd);
    }
    long count = clock.chance(0.1) ? 0 : clock.between(1, 10);
    for (int i = 0; i < count; i++) {
      clock.in(clock.between(5_000, faultsEnd), faults::happen);
    }
    long operations = mesh.isCalm ? 0 : clock.between(0, 4);
    for (int i = 0; i < operations; i++) {
      clock.in(clock.between(5_000, faultsEnd), user::operate);
    }
    clock.in(faultsEnd, faults::end);
    clock.runUntil(faultsEnd + QUIET, () -> {});
    checkFinalState();
    if (clock.chance(0.4)) {
      stopEverything();
    }
  }

  private void checkFinalState() {
    check(user.unanswered().isEmpty(), "not answered: %s", user.unanswered());
    check(mesh.singleton.isPresent(), "there is no control plane");
    var worlds = mesh.singleton.current().orElseThrow().worlds().snapshot(SnapshotFilter.all());
    new FinalChecker(mesh).atTheEnd(worlds);
    Plane plane = mesh.singleton.current().orElseThrow();
    faithful.agreesWith(plane, worlds);
    latecomer.agreesWith(plane, worlds);
  }

  private void stopEverything() {
    user.stopEverything(clock.chance(0.5));
    if (clock.chance(0.5)) {
      clock.in(
          clock.between(0, 5_000),
          () -> mesh.singleton.current().ifPresent(plane -> plane.node.end()));
    }
    clock.runUntil(clock.now() + STOPPING, () -> {});
    check(mesh.checker.worlds.isOver(), "the system has not ended");
    var left = mesh.checker.processes.alive();
    check(left.isEmpty(), "left over after the end: %s", left);
  }

  private void worldOf(String name, long until) {
    WorldId world = new WorldId(name);
    long created = clock.between(0, until / 2);
    clock.in(created, () -> user.create(spec(world)));
    if (clock.chance(0.3)) {
      long stopped = clock.between(created + 1_000, until);
      clock.in(stopped, () -> stop(world));
      if (clock.chance(0.5)) {
        clock.in(clock.between(stopped + 20_000, until + 30_000), () -> createAgain(world));
      }
    }
  }

  /** Stops a world only after its creation was answered. Otherwise there may be nothing to stop. */
  private void stop(WorldId world) {
    if (user.unanswered().isEmpty()) {
      user.stop(world, clock.chance(0.5));
    }
  }

  /**
   * Creates a world again only after the stop of the previous one was answered. Otherwise the stop
   * could apply to the new world.
   */
  private void createAgain(WorldId world) {
    if (user.unanswered().isEmpty()) {
      user.create(spec(world));
    }
  }

  private WorldRequest spec(WorldId world) {
    int perHost = (int) clock.between(1, 3);
    int size = (int) clock.between(1, Math.min(7, perHost * hosts));
    Environment environment =
        clock.chance(0.3) ? new Environment.Local() : new Environment.Jvm(List.of());
    Recovery recovery =
        clock.chance(0.6)
            ? new Recovery.Respawn((int) clock.between(1, 3), Duration.ofSeconds(120))
            : new Recovery.Evict();
    return new WorldRequest(
        "request " + requests++,
        world,
        Shape.of(size),
        perHost,
        environment,
        Labels.of("of", world.name() + requests),
        Labels.none(),
        recovery,
        ProcLifecycle.MANAGED_BY_SYSTEM,
        Duration.ofSeconds(2),
        Optional.empty());
  }

  private void check(boolean holds, String format, Object... arguments) {
    mesh.checker.check(holds, format, arguments);
  }

  /** Returns the last lines of the log. */
  List<String> trace(int last) {
    return new ArrayList<>(mesh.clock.trace(last));
  }

  /** Returns the kinds of events that have occurred. */
  Set<String> seen() {
    return mesh.seen;
  }

  long events() {
    return clock.count();
  }
}
