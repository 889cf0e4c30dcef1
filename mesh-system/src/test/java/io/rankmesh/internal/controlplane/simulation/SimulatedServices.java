package io.rankmesh.internal.controlplane.simulation;

import io.rankmesh.internal.protocol.HostResources;
import io.rankmesh.internal.protocol.service.ServiceReport;
import io.rankmesh.internal.protocol.service.ServiceReport.FailedStarts;
import io.rankmesh.internal.protocol.service.ServiceReport.PlanId;
import io.rankmesh.protocol.host.HostMessage.ServicePlan;
import io.rankmesh.topology.ProcId;
import io.rankmesh.topology.RankSet;
import io.rankmesh.topology.WorldId;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Predicate;
import java.util.function.ToLongBiFunction;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * The services of one host: prepares ranks, starts members, deletes files, reports all that, and
 * leaves in order.
 */
final class SimulatedServices {
  private static final long REPORT_DELAY = 20;
  private static final long START_RETRY = 3_000;
  private static final long START_RETRY_MOST = 60_000;
  private static final long WATCHDOG = 10_000;
  private static final long SETTLING = 3_000;
  private static final long BACKOFF = 60_000;
  private static final long BACKOFF_OF_PREPARATION = 5_000;
  private static final int CONCURRENT_PREPARATIONS = 2;
  private static final long LEAVE_TIMEOUT = 30_000;
  private static final long SHUTDOWN_MOST = 15_000;

  final int version;
  final HostResources resources;

  /** Runs once, when the next plan that names obsolete shards is sent to this host. */
  Runnable atNextPlanToDelete = () -> {};

  private final Mesh mesh;
  private final Application.Machine machine;
  private final SimulatedHost host;
  private final Map<WorldId, Service> services = new TreeMap<>();
  private Phase phase = Phase.UP;
  private PlanId followed = PlanId.NONE;
  private long followedAtNanos;
  private boolean isReportDue;

  /** When a failed load was last made up for; null if none was. */
  private Long recoveredAt;

  private enum Phase {
    UP,
    ABOUT_TO_LEAVE,
    LEAVING,
    GONE
  }

  private enum State {
    QUEUED,
    LOADING,
    LOADED,
    FAILING,
    STUCK
  }

  /** A preparation, or the start of a member. */
  private static final class Load {
    State state = State.QUEUED;
    boolean hasBegun;
    boolean isPreparing;
    boolean isOverdue;

    /** Whether its latest failure was that of its files, and not of its member. */
    boolean lacksSpace;

    long retryDelay = START_RETRY;

    /** Whether the host has noticed that the member is in a handler for too long. */
    boolean hangs;

    /** When its latest hang has ended; null if none has. */
    Long recoveredAt;

    /** When it last became {@link State#LOADED}. */
    long loadedAt;

    /** When the rank's member on another host was stopped, because this value was prepared. */
    long reliedOnAt = -1;

    boolean takesPlace() {
      return isPreparing && !isOverdue;
    }
  }

  private record Deletion(int shard, long endsAt) {}

  SimulatedServices(Mesh mesh, SimulatedHost host) {
    this.mesh = mesh;
    this.host = host;
    this.version = mesh.application.version;
    this.machine = mesh.application.machineAt(host.node.place);
    this.resources = machine.resources();
    mesh.application.services.forEach(spec -> services.put(spec.id(), new Service(spec)));
  }

  void follow(ServicePlan plan, long sentAt) {
    PlanId id = new PlanId(plan.epoch(), plan.number());
    if (!id.equals(followed)) {
      followed = id;
      followedAtNanos = nowNanos();
      reportSoon();
    }
    services.values().forEach(service -> service.follow(plan, sentAt));
    beginLoads();
  }

  /** The clocks of two hosts have nothing in common, apart from their speed. */
  private long nowNanos() {
    return Duration.ofMillis(mesh.clock.now()).minusHours(host.node.id.uid()).toNanos();
  }

  void begun(SimulatedProc proc) {
    Optional.ofNullable(services.get(proc.id().world()))
        .ifPresent(service -> service.start(proc.rank()));
    beginLoads();
  }

  void ended(SimulatedProc proc) {
    Optional.ofNullable(services.get(proc.id().world()))
        .ifPresent(service -> service.end(proc.rank()));
    beginLoads();
  }

  /** Begins the queued loads that have their turn and their memory, those of members first. */
  private void beginLoads() {
    services.values().forEach(service -> service.members.forEach(service::tryToBegin));
    services.values().forEach(service -> service.ahead.forEach(service::tryToBegin));
  }

  private long sumOverLoads(ToLongBiFunction<Service, Map.Entry<Integer, Load>> term) {
    return services.values().stream()
        .mapToLong(
            service -> service.loads().mapToLong(load -> term.applyAsLong(service, load)).sum())
        .sum();
  }

  /** Returns whether no shard of a service fits here, which keeps the node from becoming ready. */
  boolean isTooSmallFor(WorldId service) {
    return services.get(service).spec.bytes().min() > resources.capacityBytes();
  }

  /** Returns the memory of the values that never close. */
  long lostBytes() {
    return services.values().stream()
        .flatMapToLong(it -> it.unclosed.stream().mapToLong(it.spec::bytesOf))
        .sum();
  }

  /** Returns whether the host has had failed loads to report at any time since then. */
  boolean hasFailedSince(long millis) {
    return (recoveredAt != null && recoveredAt >= millis)
        || services.values().stream().anyMatch(service -> !service.failed.isEmpty());
  }

  void stuck(SimulatedProc proc) {
    services.get(proc.id().world()).members.get(proc.rank()).state = State.STUCK;
    reportSoon();
  }

  /** Returns for how long the member of a rank has served here; negative if it does not serve. */
  long servingMillis(ProcId proc) {
    Load member = services.get(proc.world()).members.get(proc.rank().value());
    return member != null && member.state == State.LOADED && !member.hangs
        ? mesh.clock.now() - member.loadedAt
        : -1;
  }

  /** Returns when the latest hang of a member has ended; null if none has. */
  Long recoveredAt(ProcId proc) {
    Load member = services.get(proc.world()).members.get(proc.rank().value());
    return member == null ? null : member.recoveredAt;
  }

  /** Lets a member hang for some time, if it serves. */
  void hang(ProcId proc, long millis) {
    Service service = services.get(proc.world());
    if (servingMillis(proc) >= 0) {
      Load member = service.members.get(proc.rank().value());
      member.hangs = true;
      service.changed("member hangs");
      host.node.later(
          millis,
          () -> {
            member.hangs = false;
            member.recoveredAt = mesh.clock.now();
            service.changed("handler returns");
          });
    }
  }

  /** Notes that a member was stopped to move here. Returns whether its rank is prepared. */
  boolean relyOn(ProcId proc) {
    Load value = services.get(proc.world()).ahead.get(proc.rank().value());
    if (value != null) {
      value.reliedOnAt = mesh.clock.now();
    }
    return value != null && value.state == State.LOADED;
  }

  Map<WorldId, ServiceReport> report() {
    Map<WorldId, ServiceReport> reports = new TreeMap<>();
    services.forEach((id, service) -> reports.put(id, service.report()));
    return reports;
  }

  /** Returns the ranks that are prepared or being prepared, and have no member here. */
  List<ProcId> unused() {
    return services.values().stream()
        .flatMap(service -> service.ahead.keySet().stream().map(service.spec.id()::proc))
        .toList();
  }

  void planToDeleteSent() {
    mesh.clock.in(0, atNextPlanToDelete);
    atNextPlanToDelete = () -> {};
  }

  /** Puts the files of all shards on the disk, as if each of them had once run here. */
  void fillDisk() {
    for (Service service : services.values()) {
      if (service.spec.hasPreparation()) {
        IntStream.range(0, service.spec.layout().shards()).forEach(service.files::add);
        service.changed("disk filled");
      }
    }
  }

  private void reportSoon() {
    if (!isReportDue) {
      isReportDue = true;
      host.node.later(
          REPORT_DELAY,
          () -> {
            isReportDue = false;
            host.announceAgain();
          });
    }
  }

  // Leaving

  void leave() {
    if (phase == Phase.UP) {
      boolean waits =
          services.values().stream()
              .anyMatch(
                  service -> service.spec.hasPreparation() || service.spec.replicas().isPresent());
      enter(waits ? Phase.ABOUT_TO_LEAVE : Phase.LEAVING, "on request");
    }
  }

  boolean isLeaving() {
    return phase != Phase.UP;
  }

  /** Returns whether the node shuts down, and no longer waits for preparations. */
  boolean hasStoppedWaiting() {
    return phase.compareTo(Phase.LEAVING) >= 0;
  }

  private void enter(Phase next, String why) {
    if (next.compareTo(phase) > 0) {
      phase = next;
      mesh.clock.say("%s is %s %s", host, next, why);
      mesh.seen.add(next + " " + why);
      switch (next) {
        case ABOUT_TO_LEAVE ->
            await(plane -> plane.onAboutToLeave(host), LEAVE_TIMEOUT, Phase.LEAVING);
        case LEAVING ->
            await(
                plane -> plane.worlds().hosts().reportsLeaving(host.node.id),
                host.procs().isEmpty() ? 50 : SHUTDOWN_MOST, // an idle node needs no consent
                Phase.GONE);
        default -> mesh.leavesForGood(host.node);
      }
    }
  }

  private void await(Predicate<Plane> consent, long timeout, Phase next) {
    host.node.later(timeout, () -> enter(next, "after a timeout"));
    poll(consent, next);
  }

  private void poll(Predicate<Plane> consent, Phase next) {
    if (next.compareTo(phase) > 0) {
      host.toPlane(plane -> {
        Runnable reply =
            () -> mesh.network.send(plane.node, host.node, () -> enter(next, "with consent"));
        plane.commit(consent.test(plane) ? reply : () -> {});
      });
      host.node.later(Times.RETRY, () -> poll(consent, next));
    }
  }

  private final class Service {
    final Application.Service spec;
    final Map<Integer, Load> ahead = new TreeMap<>();
    final Map<Integer, Load> members = new TreeMap<>();
    final Set<Integer> failed = new TreeSet<>();
    final Set<Integer> files;

    /** The ranks whose values never close. */
    final Set<Integer> unclosed = new TreeSet<>();

    /** The shards whose deletions never end. */
    final Set<Integer> undeleted = new TreeSet<>();

    /** The shards of those calls, once the watchdog has noticed them. */
    final Set<Integer> blocked = new TreeSet<>();

    Optional<Deletion> deletion = Optional.empty();
    long retryAt;
    boolean hasCausedOutage;
    boolean isReady;
    boolean hasFinishedAny;

    Service(Application.Service spec) {
      this.spec = spec;
      this.files = machine.disk().computeIfAbsent(spec.id(), first -> new TreeSet<>());
    }

    void follow(ServicePlan plan, long sentAt) {
      RankSet arriving = plan.arriving().getOrDefault(spec.id(), RankSet.none());
      for (int rank : List.copyOf(ahead.keySet())) {
        if (!arriving.contains(rank)) {
          mesh.checker.check(
              sentAt >= ahead.remove(rank).reliedOnAt,
              "%s was stopped for a value that %s had been told to discard",
              spec.id().proc(rank),
              host);
          close(rank);
          changed("preparation discarded");
        }
      }
      arriving.stream()
          .filter(rank -> !ahead.containsKey(rank) && !members.containsKey(rank))
          .filter(rank -> !failed.contains(rank) || !isBackingOff())
          .forEach(this::prepare);
      plan.obsolete().getOrDefault(spec.id(), Set.of()).stream()
          .filter(shard -> deletable().contains(shard))
          .findFirst()
          .ifPresent(shard -> delete(shard, plan, sentAt));
      if (!isReady && plan.ready().contains(spec.id())) {
        isReady = true;
        changed("ready");
      }
    }

    private boolean awaitsCall(int shard) {
      return undeleted.contains(shard)
          || unclosed.stream().anyMatch(rank -> spec.areReplicas(rank, shard));
    }

    private Set<Integer> deletable() {
      Set<Integer> shards = new TreeSet<>(deletion.isPresent() ? Set.of() : files);
      loads().forEach(load -> shards.remove(spec.layout().shardOf(load.getKey())));
      shards.removeIf(this::awaitsCall);
      return shards;
    }

    private void delete(int shard, ServicePlan plan, long sentAt) {
      if (!plan.allowsDeletion(spec.id(), nowNanos())) {
        mesh.seen.add("deletion expired");
        return;
      }
      mesh.clock.say("%s begins to delete shard %s of %s", host, shard, spec.id());
      mesh.checker.deletions.begins(host, spec, shard, sentAt);
      if (mesh.application.lasting.blocks(host, spec.id(), shard)) {
        undeleted.add(shard);
        noticeStuckCall(shard);
        return;
      }
      long millis = mesh.application.millisToDelete();
      deletion = Optional.of(new Deletion(shard, mesh.clock.now() + millis));
      host.node.later(
          millis,
          () -> {
            deletion = Optional.empty();
            files.remove(shard);
            services.values().forEach(Service::endBackoff);
            changed("files deleted");
          });
    }

    private void noticeStuckCall(int shard) {
      reportSoon();
      host.node.later(
          WATCHDOG,
          () -> {
            blocked.add(shard);
            changed("call stuck");
          });
    }

    private void prepare(int rank) {
      ahead.put(rank, new Load());
      open(rank);
      reportSoon();
    }

    void start(int rank) {
      Load load = ahead.remove(rank);
      if (load == null) {
        open(rank);
        members.put(rank, new Load());
        reportSoon();
      } else {
        members.put(rank, load);
        if (load.state == State.LOADED) {
          load.state = State.LOADING;
          host.node.later(mesh.clock.between(1, 500), () -> tryToServe(rank, load));
        }
      }
    }

    Stream<Map.Entry<Integer, Load>> loads() {
      return Stream.concat(members.entrySet().stream(), ahead.entrySet().stream());
    }

    private Set<Integer> ranksWhere(Predicate<Load> condition) {
      return loads()
          .filter(load -> condition.test(load.getValue()))
          .map(Map.Entry::getKey)
          .collect(Collectors.toCollection(TreeSet::new));
    }

    void tryToBegin(int rank, Load load) {
      if (load.state != State.QUEUED) {
        return;
      }
      long used =
          sumOverLoads((service, other) ->
              other.getValue().hasBegun ? service.spec.bytesOf(other.getKey()) : 0)
              + lostBytes();
      boolean hasTurn =
          !spec.hasPreparation()
              || ranksWhere(Load::takesPlace).isEmpty()
              || sumOverLoads((service, other) -> other.getValue().takesPlace() ? 1 : 0)
                  < CONCURRENT_PREPARATIONS + (members.containsKey(rank) ? 1 : 0);
      if (hasTurn
          && !awaitsCall(spec.layout().shardOf(rank))
          && used + spec.bytesOf(rank) <= resources.capacityBytes()
          && ranksWhere(other -> other.hasBegun).stream()
              .noneMatch(other -> spec.areReplicas(rank, other))) {
        load.state = State.LOADING;
        load.hasBegun = true;
        load.isPreparing = spec.hasPreparation();
        int shard = spec.layout().shardOf(rank);
        Optional<Deletion> awaited = deletion.filter(running -> running.shard == shard);
        long wait =
            awaited.map(running -> Math.max(0, running.endsAt - mesh.clock.now())).orElse(0L);
        mesh.application.coldLoads += files.contains(shard) && awaited.isEmpty() ? 0 : 1;
        mesh.application.onLoad.accept(new Application.Load(host, spec.id(), shard));
        if (!mesh.application.lasting.hangsLoad(spec.id(), shard)) {
          host.node.later(wait + mesh.application.millisToLoad(), () -> loaded(rank, load));
        }
        host.node.later(LEAVE_TIMEOUT, () -> markOverdue(rank, load));
        reportSoon();
      }
    }

    private void markOverdue(int rank, Load load) {
      if (load.isPreparing && ranksWhere(load::equals).contains(rank)) {
        load.isOverdue = true;
        changed("load overdue");
        beginLoads();
      }
    }

    private void loaded(int rank, Load load) {
      load.isPreparing = false;
      load.isOverdue = false;
      boolean isStored = store(rank); // even a load that was cancelled leaves files
      if (ahead.get(rank) != load) {
        tryToServe(rank, load); // a member may be waiting for it by now
      } else if (!isStored || (fails(rank) && mesh.clock.chance(0.7))) {
        ahead.remove(rank);
        close(rank);
        fail(rank, /* isDown= */ false);
        changed("preparation failed");
      } else {
        load.state = State.LOADED;
        hasFinishedAny = true;
        changed("prepared");
      }
      beginLoads();
    }

    private boolean fails(int rank) {
      return mesh.application.fails(version, rank)
          || mesh.application.lasting.failsLoad(spec.id(), spec.layout().shardOf(rank));
    }

    /** Writes the files of a rank, and returns false if the disk is full. */
    private boolean store(int rank) {
      if (!mesh.application.hasDisks || !spec.hasPreparation()) {
        return true;
      }
      int shard = spec.layout().shardOf(rank);
      int others =
          machine.disk().values().stream().mapToInt(Set::size).sum()
              - (files.contains(shard) ? 1 : 0);
      if (others >= mesh.application.lasting.diskSize(host)) {
        mesh.seen.add("disk full");
        return false;
      } else if (files.add(shard)) {
        reportSoon();
      }
      return true;
    }

    private void retry(int rank, Load load) {
      if (load.state == State.FAILING) {
        tryToServe(rank, load);
      }
    }

    /** Lets the failed loads try again at once, because space has become free. */
    void endBackoff() {
      if (spec.hasPreparation()) {
        retryAt = hasCausedOutage ? retryAt : 0;
        Map.copyOf(members).keySet().stream()
            .sorted()
            .forEach(rank -> retry(rank, members.get(rank)));
      }
    }

    private void tryToServe(int rank, Load load) {
      if (members.get(rank) != load || load.state == State.STUCK) {
        return;
      }
      load.lacksSpace = !store(rank);
      if (load.lacksSpace || fails(rank)) {
        load.state = State.FAILING;
        host.node.later(load.retryDelay, () -> retry(rank, load));
        load.retryDelay = Math.min(2 * load.retryDelay, START_RETRY_MOST);
        changed("member failed");
        return;
      }
      recoveredAt = failed.isEmpty() ? recoveredAt : Long.valueOf(mesh.clock.now());
      if (load.state == State.FAILING) {
        failed.clear();
        retryAt = 0;
      }
      failed.removeIf(other -> spec.areReplicas(rank, other));
      hasFinishedAny = true;
      load.state = State.LOADED;
      load.loadedAt = mesh.clock.now();
      host.node.later(SETTLING, SimulatedServices.this::reportSoon);
      changed("member serves");
    }

    void end(int rank) {
      Load member = members.remove(rank);
      int shard = spec.layout().shardOf(rank);
      if (member != null
          && member.hasBegun
          && mesh.application.lasting.blocks(host, spec.id(), shard)) {
        unclosed.add(rank);
        noticeStuckCall(shard);
      }
      close(rank);
      reportSoon();
    }

    private void open(int rank) {
      mesh.checker.check(
          spec.replicas().isPresent() || rank < spec.layout().shards(),
          "%s gets a further replica, %s, without declaring any",
          host,
          rank);
      mesh.checker.services.opened(host, spec.id().proc(rank));
    }

    private void close(int rank) {
      mesh.checker.services.closed(host, spec.id().proc(rank));
    }

    /** Unlike that of a real host, the backoff does not grow, which keeps histories short. */
    private void fail(int rank, boolean isDown) {
      hasCausedOutage = isDown;
      failed.add(rank);
      if (!isBackingOff()) {
        long backoff = isDown ? BACKOFF : BACKOFF_OF_PREPARATION;
        retryAt = mesh.clock.now() + backoff;
        host.node.later(backoff, SimulatedServices.this::reportSoon);
      }
    }

    private boolean isBackingOff() {
      return mesh.clock.now() < retryAt;
    }

    private void changed(String event) {
      mesh.seen.add(event);
      mesh.clock.say("%s, %s: %s; %s", host, spec.id(), event, report());
      reportSoon();
    }

    ServiceReport report() {
      Set<Integer> serving = ranks(members, State.LOADED);
      host.procs().stream()
          .filter(proc -> proc.isStopping() && proc.id().world().equals(spec.id()))
          .forEach(proc -> serving.remove(proc.rank()));
      Set<Integer> failing = ranks(members, State.FAILING);
      failing.forEach(rank -> fail(rank, /* isDown= */ !members.get(rank).lacksSpace));
      Set<Integer> held = ranksWhere(load -> load.hasBegun);
      held.addAll(unclosed);
      return new ServiceReport(
          spec.layout(),
          mesh.application.services.indexOf(mesh.application.service(spec.id())),
          Optional.of(Duration.ofMillis(LEAVE_TIMEOUT)).filter(any -> spec.hasPreparation()),
          spec.bytes().max(),
          Optional.of(spec.bytes()).filter(bytes -> bytes.values().size() > 1),
          spec.replicas(),
          Duration.ofMillis(spec.replicas().isPresent() ? mesh.application.returnTimeout : 0),
          new TreeSet<>(files),
          Optional.of(new ServiceReport.Deletable(deletable(), followedAtNanos)),
          followed,
          isReady,
          new ServiceReport.Loads(
              held,
              ranksWhere(load -> load.state == State.QUEUED),
              ranksWhere(load -> load.isOverdue),
              hasFinishedAny,
              Optional.of(Set.copyOf(blocked)).filter(some -> !some.isEmpty())),
          ranks(ahead, State.LOADED),
          serving,
          serving.stream()
              .filter(rank -> members.get(rank).hangs)
              .collect(Collectors.toMap(rank -> rank, rank -> "in a handler")),
          members.values().stream().anyMatch(this::isSettling),
          failing,
          failed.isEmpty()
              ? FailedStarts.NONE
              : new FailedStarts(new TreeSet<>(failed), "broken", hasCausedOutage, isBackingOff()),
          ranks(members, State.STUCK).stream()
              .collect(Collectors.toMap(rank -> rank, rank -> "in a handler")));
    }

    private boolean isSettling(Load member) {
      return member.state == State.LOADED && mesh.clock.now() - member.loadedAt < SETTLING;
    }

    private static Set<Integer> ranks(Map<Integer, Load> loads, State state) {
      return new TreeSet<>(
          loads.keySet().stream().filter(rank -> loads.get(rank).state == state).toList());
    }
  }
}
