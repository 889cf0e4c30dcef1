package io.rankmesh.internal.controlplane.simulation;

import io.rankmesh.admin.Environment;
import io.rankmesh.admin.SnapshotFilter;
import io.rankmesh.internal.protocol.OutputSelection;
import io.rankmesh.protocol.system.ProcLifecycle;
import io.rankmesh.protocol.system.Recovery;
import io.rankmesh.protocol.system.WorldRequest;
import io.rankmesh.topology.Labels;
import io.rankmesh.topology.Shape;
import io.rankmesh.topology.WorldId;
import io.rankmesh.topology.WorldUid;
import java.time.Duration;
import java.util.List;
import java.util.Optional;

/**
 * One random history of a mesh, created from a seed: nodes start, users create worlds, faults occur
 * and are repaired. At the end, all worlds must be in the state that their users requested.
 */
final class Simulation implements Seeds.History {
  /** A mesh has settled if nothing has happened for longer than any timeout. */
  private static final long QUIET = 80_000;

  private static final long SETTLING_MOST = 900_000;
  private static final long STOPPING = 60_000;

  private final Mesh mesh;
  private final VirtualClock clock;
  private final User user;
  private final EventChecker faithful;
  private final EventChecker latecomer;
  private final Faults faults;
  private final Operator operator;
  private int requests;

  Simulation(long seed) {
    int controlPlaneNodes = List.of(1, 3, 3, 5).get(Math.floorMod(seed, 4));
    this.mesh = new Mesh(seed, controlPlaneNodes);
    this.clock = mesh.clock;
    this.user = new User(mesh);
    this.faithful = new EventChecker(mesh, Times.RENEWAL);
    this.latecomer = new EventChecker(mesh, Times.RENEWAL);
    new EventChecker(mesh, 3 * Times.SUBSCRIPTION_TIMEOUT).start();
    this.faults = new Faults(mesh);
    this.operator = new Operator(mesh);
    if (clock.chance(0.2)) {
      mesh.network.cutsLose();
    }
    start("cp", controlPlaneNodes, Node.Role.CONTROL_PLANE);
    start("host", mesh.hostCount, Node.Role.HOST);
  }

  private void start(String name, int count, Node.Role role) {
    for (int i = 0; i < count; i++) {
      String each = name + i;
      clock.in(clock.between(0, 3_000), () -> mesh.startNode(each, role));
    }
  }

  @Override
  public Mesh mesh() {
    return mesh;
  }

  @Override
  public void run() {
    long faultsEnd = clock.between(30_000, 130_000);
    clock.in(clock.between(0, 15_000), faithful::start);
    clock.in(clock.between(0, faultsEnd), latecomer::start);
    long worlds = clock.between(1, 3);
    for (int i = 0; i < worlds; i++) {
      worldOf(List.of("a", "b", "c").get(i), faultsEnd);
    }
    long count = clock.chance(0.2) ? 0 : clock.between(1, clock.chance(0.5) ? 3 : 10);
    for (int i = 0; i < count; i++) {
      clock.in(clock.between(5_000, faultsEnd), faults::happen);
    }
    long bursts = clock.between(0, 5);
    for (int i = 0; i < bursts; i++) {
      burst(clock.between(5_000, faultsEnd));
    }
    clock.in(faultsEnd, faults::end);
    clock.runUntil(faultsEnd);
    clock.runUntil(Math.max(faultsEnd, faults.outageEnd()) + QUIET);
    while (clock.silentMillis() < QUIET || !mesh.checker.changes.open().isEmpty()) {
      check(
          clock.now() < faultsEnd + SETTLING_MOST,
          "it does not settle; pending: %s",
          mesh.checker.changes.open().stream().map(this::progress).toList());
      clock.runUntil(clock.now() + QUIET / 4);
    }
    checkFinalState();
    if (clock.chance(0.4)) {
      stopEverything();
    }
  }

  /** Requests changes in quick succession, often with a fault in the middle. */
  private void burst(long at) {
    clock.in(
        at,
        () -> {
          operator.operate();
          if (clock.chance(0.3)) {
            faults.happenSoon();
          }
        });
    if (clock.chance(0.55)) {
      burst(at + clock.between(0, clock.any(List.of(100, 2_000, 10_000))));
    }
  }

  private String progress(ChangeHistory change) {
    return change
        + ": "
        + mesh.singleton
            .current()
            .filter(Plane::hasTakenOver)
            .map(plane -> plane.worlds().progress(change.generation));
  }

  private void checkFinalState() {
    check(operator.waiting().isEmpty(), "still waiting: %s", operator.waiting());
    check(user.unanswered().isEmpty(), "not answered: %s", user.unanswered());
    check(mesh.singleton.isPresent(), "there is no control plane");
    var worlds = mesh.singleton.current().orElseThrow().worlds().snapshot(SnapshotFilter.all());
    new FinalChecker(mesh).atTheEnd(worlds);
    Plane plane = mesh.singleton.current().orElseThrow();
    mesh.checker.changes.checkOutcomes(plane);
    faithful.agreesWith(worlds);
    latecomer.agreesWith(worlds);
  }

  private void stopEverything() {
    user.stopEverything(clock.chance(0.5));
    if (clock.chance(0.5)) {
      clock.in(
          clock.between(0, 5_000),
          () -> mesh.singleton.current().ifPresent(plane -> plane.node.end()));
    }
    clock.runUntil(clock.now() + STOPPING);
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
      clock.in(stopped, () -> stop(world, () -> {}));
      if (clock.chance(0.5)) {
        clock.in(clock.between(stopped + 20_000, until + 30_000), () -> createAgain(world));
      }
    } else if (clock.chance(0.3)) {
      clock.in(clock.between(created + 1_000, until), () -> replace(world));
    }
  }

  /** Stops a world, often during a fault of its hosts, and uses its name again at once. */
  private void replace(WorldId world) {
    if (clock.chance(0.7)) {
      faults.hitHostsOf(world);
    }
    if (clock.chance(0.3)) {
      clock.in(clock.between(5_000, 15_000), faults::happenSoon);
    }
    clock.in(
        clock.between(0, clock.any(List.of(500, 20_000))), () -> stop(world, () -> succeed(world)));
  }

  /** Creates the next world of a name, while clients of the earlier ones wake up. */
  private void succeed(WorldId world) {
    for (WorldHistory earlier : mesh.checker.worlds.histories()) {
      if (earlier.spec.world().equals(world) && earlier.isEnded) {
        clock.in(clock.between(0, 30_000), () -> user.stopStale(earlier.spec));
        clock.in(clock.between(0, 30_000), () -> operator.operate(earlier));
      }
    }
    user.createWhenFree(() -> spec(world));
  }

  /** Stops a world only after its creation was answered. Otherwise there may be nothing to stop. */
  private void stop(WorldId world, Runnable then) {
    if (user.unanswered().isEmpty()) {
      user.stop(world, clock.chance(0.5), then);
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
    int size = (int) clock.between(1, Math.min(7, perHost * mesh.hostCount));
    Environment environment =
        clock.any(
            List.of(
                new Environment.Local(),
                new Environment.Jvm(List.of()),
                new Environment.Jvm(List.of())
                    .withProcsPerJvm(size % 2 == 0 ? 2 : Integer.MAX_VALUE),
                new Environment.Exec("train", List.of())));
    Recovery recovery =
        clock.chance(0.75)
            ? new Recovery.Respawn(
                (int) clock.between(1, 3),
                Duration.ofMillis(Times.RESTART_WINDOW),
                clock.chance(0.35))
            : new Recovery.Evict();
    String id = "request " + requests++;
    return new WorldRequest(
        new WorldUid(id),
        world,
        Shape.of(size),
        perHost,
        environment,
        new OutputSelection.OfReader(id).label(),
        clock.chance(0.08) ? longLabel() : Labels.none(),
        recovery,
        ProcLifecycle.MANAGED_BY_SYSTEM,
        Duration.ofSeconds(clock.any(List.of(2, 2, 10, 40))),
        Optional.empty());
  }

  /** Returns a label of up to twice the size of a frame. */
  private Labels longLabel() {
    return Labels.of("note", "x".repeat((int) clock.between(1, 2 * WorldChecker.FRAME_BYTES)));
  }

  private void check(boolean holds, String format, Object... arguments) {
    mesh.checker.check(holds, format, arguments);
  }
}
