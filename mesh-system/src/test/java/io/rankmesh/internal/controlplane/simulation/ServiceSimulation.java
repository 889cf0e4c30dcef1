package io.rankmesh.internal.controlplane.simulation;

import io.rankmesh.admin.WorldSnapshot;
import io.rankmesh.admin.WorldStatus;
import io.rankmesh.internal.protocol.Change;
import io.rankmesh.internal.protocol.service.PerShard;
import io.rankmesh.internal.protocol.service.ServiceLayout;
import io.rankmesh.protocol.system.StopScope;
import io.rankmesh.service.ServiceStatus;
import io.rankmesh.service.ShardHealth;
import io.rankmesh.topology.RankSet;
import io.rankmesh.topology.Shape;
import io.rankmesh.topology.WorldId;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/**
 * One random history of services: nodes join, leave and are updated, and shards get other numbers
 * of replicas, while loads fail and faults occur. Even seeds have an embedded mesh, and odd ones a
 * standalone mesh. In every third, the nodes keep their shards on disks. {@link ProcessChecker},
 * {@link SwitchChecker}, {@link DeletionChecker}, {@link PlacementChecker}, {@link ReplicaChecker}
 * and {@link ServiceChecker} check each step. At the end, all ranks that have a place must serve,
 * on hosts that are ready. Some histories then go on with {@link LastingFaults}.
 */
final class ServiceSimulation implements Seeds.History {
  /** Longer than any timeout or backoff. */
  private static final long QUIET = 80_000;

  /** A return timeout within which a node has restarted. */
  private static final long LONG_WAIT = 70_000;

  private static final long SETTLING_MOST = 900_000;

  private static final List<String> SHAPES = List.of("part=1", "part=3", "part=7", "host=3,slot=2");

  private static final List<String> REPLICATED_SHAPES = List.of("shard=2", "shard=3", "shard=5");

  private final Mesh mesh;
  private final VirtualClock clock;
  private final Application application;
  private final Faults faults;
  private final Operator operator;
  private final EventChecker subscriber;
  private int hostCount;

  /** When the last host of an update is replaced. */
  private long updatesEnd;

  ServiceSimulation(long seed) {
    int controlPlaneNodes = List.of(Mesh.EMBEDDED, 1, Mesh.EMBEDDED, 3).get(Math.floorMod(seed, 4));
    this.mesh = new Mesh(seed, controlPlaneNodes);
    this.clock = mesh.clock;
    this.application = mesh.application;
    this.faults = new Faults(mesh);
    this.operator = new Operator(mesh);
    this.subscriber = new EventChecker(mesh, Times.RENEWAL);
    boolean hasDisks = seed % 3 == 0;
    boolean hasSizes = clock.chance(0.6);
    application.capacities =
        clock.any(List.of(List.of(3L), List.of(5L), List.of(2L, 4L, 12L), List.of(10L)));
    application.zones = clock.any(List.of(0, 2, 3));
    for (String name : List.of("a", "b", "c").subList(0, (int) clock.between(1, 3))) {
      boolean hasReplicas = clock.chance(hasDisks ? 0.8 : 0.45);
      ServiceLayout layout =
          ServiceLayout.of(Shape.parse(clock.any(hasReplicas ? REPLICATED_SHAPES : SHAPES)));
      application.services.add(
          new Application.Service(
              new WorldId(name),
              layout,
              clock.chance(0.7),
              hasSizes ? anySizes(layout) : PerShard.all(0),
              Optional.of(anyReplicas(layout)).filter(_ -> hasReplicas)));
    }
    application.healsAt = clock.between(60_000, 200_000);
    application.flakiness = clock.any(List.of(0.0, 0.05, 0.2));
    application.stickiness = clock.any(List.of(0.0, 0.0, 0.1));
    application.brokenVersion = clock.chance(0.4) ? 2 : -1;
    application.corruptRank = clock.chance(0.15) ? 1 : -1;
    if (hasDisks) {
      application.hasDisks = true;
      application.returnTimeout = clock.any(List.of(0L, 5_000L, LONG_WAIT, LONG_WAIT));
    }
    if (clock.chance(0.3)) {
      mesh.network.cutsLose();
    }
    for (int i = 0; i < controlPlaneNodes; i++) {
      mesh.startNode("cp" + i, Node.Role.CONTROL_PLANE);
    }
    for (int i = mesh.isEmbedded ? 0 : 2; i < mesh.hostCount; i++) {
      clock.in(clock.between(0, 3_000), this::join);
    }
  }

  private PerShard anySizes(ServiceLayout layout) {
    return clock.chance(0.5)
        ? PerShard.all(clock.between(1, 2))
        : PerShard.of(layout.shards(), _ -> clock.any(List.of(1L, 1L, 2L, 2L, 3L, 5L)));
  }

  private PerShard anyReplicas(ServiceLayout layout) {
    return clock.chance(0.7)
        ? PerShard.all(clock.between(2, 3))
        : PerShard.of(layout.shards(), _ -> clock.between(1, 3));
  }

  @Override
  public Mesh mesh() {
    return mesh;
  }

  @Override
  public void run() {
    subscriber.start();
    sometimes(2, this::join);
    sometimes(3, this::leaveAny);
    sometimes(2, this::update);
    sometimes(1, this::stopAService);
    sometimes(1, this::loseControlPlaneBeforeALeave);
    sometimes(8, operator::operate);
    sometimes(3, faults::happen);
    sometimes(3, this::interruptAMove);
    sometimes(4, this::hangAMember);
    sometimes(4, this::resize);
    if (application.hasDisks) {
      sometimes(3, this::interruptACleanup);
    }
    clock.runUntil(application.healsAt);
    faults.end();
    clock.runUntil(Math.max(updatesEnd, faults.outageEnd()));
    settle();
    checkFinalState();
    if (application.services.size() == 1 && areDeclarationsCurrent() && clock.chance(0.5)) {
      countLoadsOfAJoin();
    }
    if (application.returnTimeout == LONG_WAIT) {
      countLoadsOfARestart();
    }
    if (clock.chance(0.3)) {
      countLoadsOfAResize();
    }
    if (clock.chance(0.4)) {
      new LastingFaults(mesh, this::hosts).run(this::changeTheNodes);
    }
  }

  /** Lets nodes join, restart, crash and be updated, and returns when the last change has begun. */
  private void changeTheNodes() {
    List<Runnable> changes =
        List.of(
            this::join, this::leaveAny, this::update, () -> faults.kill(clock.any(hosts()).node));
    clock.any(changes).run();
    clock.runUntil(Math.max(updatesEnd, clock.now()));
  }

  /**
   * Restarts a host of the quiet mesh, if all shards can wait for it. It has ranks of each service,
   * so that a new version needs no trial.
   */
  private void countLoadsOfARestart() {
    boolean canAllWait =
        application.services.stream().allMatch(it -> it.hasPreparation())
            && mesh.singleton.current().orElseThrow().snapshot().stream()
                .allMatch(world ->
                    world.status() instanceof WorldStatus.Live
                        && world.service().orElseThrow().shards().stream()
                            .allMatch(shard -> shard.wantedReplicas() > 1))
            && areDeclarationsCurrent()
            && !mesh.checker.replicas.isResizeLatestChange();
    List<SimulatedHost> busy =
        hosts().stream()
            .filter(host ->
                host.services.report().values().stream().noneMatch(it -> it.serving().isEmpty()))
            .toList();
    if (canAllWait && !busy.isEmpty()) {
      application.coldLoads = 0;
      leave(clock.any(busy));
      settle();
      checkFinalState();
      check(application.coldLoads == 0, "a restart has cost %s cold loads", application.coldLoads);
      mesh.seen.add("cold loads counted");
    }
  }

  /**
   * Lets one more host join the quiet mesh. A rank that the host gets may displace one other rank,
   * to keep the zones apart or to make room. A large rank counts as the small ones that fit into
   * its place. The host also lowers the fair shares of the others, which may move a rank between
   * them if they are unequal. If starts have failed on an empty host, the new one gets a rank on
   * trial, which may not stay.
   */
  private void countLoadsOfAJoin() {
    int before = hosts().stream().mapToInt(host -> host.procs().size()).sum();
    List<SimulatedHost> old = hosts();
    boolean mayGetTrial =
        old.stream()
            .flatMap(host -> host.services.report().values().stream())
            .anyMatch(report -> !report.failed().ranks().isEmpty() && report.serving().isEmpty());
    application.loads = 0;
    join(Node.Role.HOST);
    settle();
    checkFinalState();
    int added = hosts().stream().mapToInt(host -> host.procs().size()).sum() - before;
    Application.Service service = application.services.getFirst();
    long taken =
        hosts().stream()
            .filter(host -> !old.contains(host))
            .flatMap(host -> host.procs().stream())
            .mapToLong(proc -> application.smallShardsIn(service.bytesOf(proc.rank())))
            .sum();
    boolean areHostsUnequal = service.bytes().max() > 0 && application.capacities.size() > 1;
    check(
        application.loads
            <= 2 * (Math.max(taken, mayGetTrial ? 1 : 0) + Math.abs(added))
                + (areHostsUnequal ? 1 : 0),
        "a new host with %s ranks has cost %s loads",
        taken,
        application.loads);
    mesh.seen.add("loads counted");
  }

  /** Returns whether a host that starts now would change no number of replicas. */
  private boolean areDeclarationsCurrent() {
    return application.services.stream()
        .allMatch(service ->
            hosts().stream()
                .allMatch(host ->
                    host.services
                        .report()
                        .get(service.id())
                        .replicas()
                        .equals(service.replicas())));
  }

  /**
   * Changes the replicas of one shard in the quiet mesh. Other shards load only for lack of room,
   * or to test a host on which they have failed.
   */
  private void countLoadsOfAResize() {
    List<WorldSnapshot> worlds = mesh.singleton.current().orElseThrow().snapshot();
    WorldSnapshot world = clock.any(worlds);
    Application.Service service = application.service(world.world());
    int shard = (int) clock.between(0, service.layout().shards() - 1);
    int replicas = (int) clock.between(1, 4);
    long largest =
        application.services.stream().mapToLong(it -> it.bytes().max()).max().orElseThrow();
    boolean hasRoom = world.nodes().stream().allMatch(node -> node.freeBytes() >= largest);
    List<Application.Load> others = new ArrayList<>();
    boolean[] isAnyTested = {false};
    application.onLoad =
        load -> {
          if (!load.service().equals(service.id()) || load.shard() != shard) {
            others.add(load);
            isAnyTested[0] |=
                load.host().services.report().get(load.service()).failed().ranks().stream()
                    .anyMatch(rank ->
                        application.service(load.service()).areReplicas(rank, load.shard()));
          }
        };
    operator.request(
        new Change.SetReplicas(
            world.ref(), RankSet.range(shard, shard + 1), Optional.of(replicas)));
    settle();
    checkFinalState();
    if (hasRoom && world.replicas().isPresent() && !isAnyTested[0]) {
      check(
          others.isEmpty(),
          "%s replicas of shard %s have cost loads of others: %s",
          replicas,
          shard,
          others);
      mesh.seen.add("loads of a resize counted");
    }
  }

  /** Changes a number of replicas, sometimes just as a host or the control plane is lost. */
  private void resize() {
    operator.resize();
    if (clock.chance(0.2)) {
      lose("host of a resize", clock.any(hosts()).node);
    } else if (clock.chance(0.1)) {
      mesh.singleton.current().ifPresent(plane -> lose("control plane of a resize", plane.node));
    }
  }

  private void settle() {
    do {
      check(clock.now() < application.healsAt + SETTLING_MOST, "it does not settle");
      clock.runUntil(clock.now() + QUIET / 4);
    } while (clock.silentMillis() < QUIET);
  }

  private void sometimes(int most, Runnable event) {
    for (long left = clock.between(0, most); left > 0; left--) {
      clock.in(clock.between(5_000, application.healsAt), event);
    }
  }

  private void join() {
    boolean hasBothRoles = mesh.isEmbedded && (hostCount == 0 || clock.chance(0.8));
    join(hasBothRoles ? Node.Role.BOTH : Node.Role.HOST);
  }

  private void join(Node.Role role) {
    mesh.startNode("host" + hostCount++, role);
  }

  private void leaveAny() {
    leave(clock.any(hosts()));
  }

  /** The node soon starts again, with the newest version. */
  private void leave(SimulatedHost host) {
    host.node.run(host.services::leave);
  }

  /** Restarts each host in place, or starts a successor before each one leaves for good. */
  private void update() {
    application.version++;
    application.services.replaceAll(service ->
        clock.chance(service.replicas().isPresent() ? 0.4 : 0.1)
            ? service.withReplicas(
                Optional.of(anyReplicas(service.layout())).filter(_ -> clock.chance(0.8)))
            : service);
    boolean isInPlace = clock.chance(0.5);
    long at = 0;
    for (SimulatedHost host : hosts()) {
      clock.in(at, () -> replace(host, isInPlace));
      updatesEnd = Math.max(updatesEnd, clock.now() + at);
      at += clock.between(1_000, 40_000);
    }
  }

  private void replace(SimulatedHost old, boolean isInPlace) {
    if (isInPlace) {
      leave(old);
    } else if (old.node.isAlive() && faults.retire(old.node)) {
      join(old.node.role);
      clock.in(clock.between(1_000, 30_000), () -> leave(old));
    }
  }

  private void hangAMember() {
    List<SimulatedProc> procs = List.copyOf(mesh.runningProcs());
    if (!procs.isEmpty()) {
      SimulatedProc proc = clock.any(procs);
      long millis = clock.between(0, application.healsAt - clock.now());
      proc.host.node.run(() -> proc.host.services.hang(proc.id(), millis));
    }
  }

  /** The hosts create the service again. */
  private void stopAService() {
    WorldId service = clock.any(application.services).id();
    mesh.request(plane ->
        plane
            .snapshot(service)
            .ifPresent(world -> {
              mesh.seen.add("service stopped");
              StopScope scope = new StopScope.Worlds(List.of(world.ref()));
              plane.onStop(scope, Duration.ofSeconds(2), false, () -> {});
            }));
  }

  /** The report of the leave may reach the next control plane only after the node is gone. */
  private void loseControlPlaneBeforeALeave() {
    mesh.singleton.current().ifPresent(plane -> faults.kill(plane.node));
    clock.in(clock.between(0, Times.SILENCE_TO_REMOVAL + Times.MARGIN), this::leaveAny);
  }

  /**
   * Waits for a move with a preparation, and kills or pauses one of the nodes that take part in it.
   */
  private void interruptAMove() {
    for (SimulatedHost target : hosts()) {
      for (SimulatedProc old : mesh.runningProcs()) {
        if (target.node.isAlive() && target.services.unused().contains(old.id())) {
          switch ((int) clock.between(0, 2)) {
            case 0 -> lose("target", target.node);
            case 1 -> lose("source", old.host.node);
            default ->
                mesh.singleton.current().ifPresent(plane -> lose("control plane", plane.node));
          }
          return;
        }
      }
    }
    if (clock.now() < application.healsAt) {
      clock.in(clock.between(1, 3_000), this::interruptAMove);
    }
  }

  /**
   * Gives a host files to delete. When it is told to do so, another host is lost, and the plan may
   * wait for the end of a pause.
   */
  private void interruptACleanup() {
    SimulatedHost cleaner = clock.any(hosts());
    cleaner.node.run(cleaner.services::fillDisk);
    cleaner.services.atNextPlanToDelete =
        () -> {
          List<SimulatedHost> others =
              hosts().stream().filter(host -> host != cleaner && !host.procs().isEmpty()).toList();
          if (clock.now() < application.healsAt && !others.isEmpty()) {
            if (clock.chance(0.5)) {
              faults.pause(cleaner.node);
            }
            lose("replica", clock.any(others).node);
          }
        };
  }

  private void lose(String part, Node node) {
    mesh.seen.add(part + " vanishes");
    Runnable fault = clock.chance(0.7) ? () -> faults.kill(node) : () -> faults.pause(node);
    if (clock.chance(0.5)) {
      mesh.steps.after(clock.between(0, 30), fault);
    } else {
      clock.in(clock.between(0, 8_000), fault);
    }
  }

  private void checkFinalState() {
    check(operator.waiting().isEmpty(), "still waiting: %s", operator.waiting());
    List<WorldSnapshot> worlds = mesh.singleton.current().orElseThrow().snapshot();
    check(worlds.size() == application.services.size(), "the services are %s", worlds);
    subscriber.agreesWith(worlds);
    for (WorldSnapshot world : worlds) {
      int serving = hosts().stream().mapToInt(host -> serving(host, world).size()).sum();
      check(serving == world.procs().size(), "%s ranks serve in %s", serving, world);
      checkStatus(world);
      for (SimulatedHost host : hosts()) {
        check(
            host.services.report().get(world.world()).isReady()
                || host.services.isTooSmallFor(world.world()),
            "%s is not ready for %s",
            host,
            world.world());
        check(host.services.unused().isEmpty(), "%s keeps %s", host, host.services.unused());
        check(
            host.services.report().get(world.world()).localShards().stream()
                .noneMatch(shard ->
                    isCompleteWithout(host, world.service().orElseThrow().shards().get(shard))),
            "%s keeps needless files of %s",
            host,
            world.world());
      }
      mesh.checker.replicas.checkFinalState(world, hosts());
      new BalanceChecker(mesh, world, hosts()).run();
    }
  }

  private static boolean isCompleteWithout(SimulatedHost host, ServiceStatus.Shard shard) {
    return shard.health() == ShardHealth.COMPLETE
        && shard.replicas().stream().noneMatch(it -> it.node().equals(Optional.of(host.id.node())));
  }

  private void checkStatus(WorldSnapshot world) {
    ServiceStatus service = world.service().orElseThrow();
    Class<?> expected =
        switch (service.health()) {
          case COMPLETE -> WorldStatus.Live.class;
          case UNDER_REPLICATED -> WorldStatus.Degraded.class;
          case DOWN -> WorldStatus.Unhealthy.class;
        };
    check(expected.isInstance(world.status()), "%s, but it is %s", service, world);
    mesh.seen.add("ends " + service.health());
    check(
        service.shards().stream()
            .flatMap(shard -> shard.replicas().stream())
            .allMatch(replica -> replica.node().isPresent() != replica.waitsFor().isPresent()),
        "only ranks without a place must have a reason: %s",
        service);
  }

  private static Set<Integer> serving(SimulatedHost host, WorldSnapshot world) {
    return host.services.report().get(world.world()).serving();
  }

  private List<SimulatedHost> hosts() {
    return mesh.hosts.values().stream().filter(host -> mesh.nodes().contains(host.node)).toList();
  }

  private void check(boolean holds, String format, Object... arguments) {
    mesh.checker.check(holds, format, arguments);
  }
}
