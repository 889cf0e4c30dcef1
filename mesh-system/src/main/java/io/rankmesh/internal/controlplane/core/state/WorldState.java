package io.rankmesh.internal.controlplane.core.state;

import io.rankmesh.admin.Environment;
import io.rankmesh.admin.ProcHealth;
import io.rankmesh.admin.WorldStatus;
import io.rankmesh.protocol.host.HostNode;
import io.rankmesh.protocol.host.ProcStarts;
import io.rankmesh.protocol.host.Rendezvous;
import io.rankmesh.protocol.host.RestartCounts;
import io.rankmesh.protocol.system.ProcLifecycle;
import io.rankmesh.protocol.system.Recovery;
import io.rankmesh.protocol.system.WorldRequest;
import io.rankmesh.rootcause.FailureHistory;
import io.rankmesh.topology.Labels;
import io.rankmesh.topology.ProcAddress;
import io.rankmesh.topology.ProcId;
import io.rankmesh.topology.ProcStart;
import io.rankmesh.topology.RankSet;
import io.rankmesh.topology.Shape;
import io.rankmesh.topology.WorldId;
import java.time.Instant;
import java.util.BitSet;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/** The state of one world: its request once created, its hosts, and one slot per rank. */
public final class WorldState {
  private final WorldId id;
  private final Hosts hosts = new Hosts();
  private final SortedMap<Integer, ProcSlot> slots = new TreeMap<>();
  private Optional<WorldRequest> request = Optional.empty();
  private WorldStatus status = new WorldStatus.AwaitingCreation();
  private final WorldRestarts restarts = new WorldRestarts();
  private final FailureHistory failures = new FailureHistory();
  private Optional<Instant> evictionAt = Optional.empty();
  private Optional<List<ProcStarts>> starts = Optional.empty();
  private int joined;
  private int lost;
  private int assumed;
  private int completed;

  /** The ranks whose newest start has terminated, and those of them whose program has completed. */
  private final BitSet terminatedRanks = new BitSet();

  private final BitSet completedRanks = new BitSet();
  private Optional<Rendezvous> rendezvous = Optional.empty();
  private RestartCounts restartCounts = RestartCounts.NONE;

  /** The host ranks of the ranks that have moved. */
  private final SortedMap<Integer, Integer> moved = new TreeMap<>();

  WorldState(WorldId id) {
    this.id = id;
  }

  public WorldId id() {
    return id;
  }

  public WorldStatus status() {
    return status;
  }

  public Optional<WorldRequest> request() {
    return request;
  }

  /** Returns whether the world is created and its procs are not detached. */
  public boolean isSupervised() {
    return request.filter(r -> r.lifecycle() != ProcLifecycle.DETACHED).isPresent();
  }

  /** Returns whether the ranks run programs, which may complete. */
  public boolean runsPrograms() {
    return request.filter(r -> r.environment() instanceof Environment.Exec).isPresent();
  }

  /**
   * Returns whether each rank runs on its own, so that the others continue when one has exited for
   * good.
   */
  public boolean hasIndependentRanks() {
    return runsPrograms() && !restartsJointly();
  }

  /** Returns whether lost ranks are restarted. Only such ranks run under their host's lease. */
  public boolean respawns() {
    return request.filter(r -> r.recovery() instanceof Recovery.Respawn).isPresent();
  }

  /** Returns whether the loss of a rank restarts all ranks. */
  public boolean restartsJointly() {
    return request
        .filter(r -> r.recovery() instanceof Recovery.Respawn limits && limits.isJoint())
        .isPresent();
  }

  /** Returns where the programs of the world find each other, once the host of rank 0 is known. */
  public Optional<Rendezvous> rendezvous() {
    return rendezvous;
  }

  /** Returns the host of rank 0, at which programs find each other. */
  public Optional<HostNode> firstHost() {
    return hosts.at(moved.getOrDefault(0, 0));
  }

  public void rendezvous(Optional<Rendezvous> where) {
    rendezvous = where;
  }

  /** Returns how often each program has been restarted. Other procs are not counted. */
  public RestartCounts restartCounts() {
    return restartCounts;
  }

  public void restartCounts(RestartCounts counts) {
    restartCounts = runsPrograms() ? counts : RestartCounts.NONE;
  }

  /** Records that the newest start of a rank has terminated. */
  public void ended(int rank, ProcHealth health) {
    terminatedRanks.set(rank);
    restarts.ended(rank);
    completedRanks.set(rank, health instanceof ProcHealth.Completed);
  }

  /** Returns the ranks whose programs have completed. */
  public RankSet completedRanks() {
    return RankSet.of(completedRanks.stream());
  }

  /** Returns whether the whole system stops with this world. */
  public boolean managesSystem() {
    return request.filter(r -> r.lifecycle() == ProcLifecycle.MANAGING_SYSTEM).isPresent();
  }

  /** Returns the subscriber that owns the world. The world is evicted when its owner is lost. */
  public Optional<ProcAddress> owner() {
    return request.flatMap(WorldRequest::owner);
  }

  public Shape shape() {
    return request.map(WorldRequest::shape).orElse(Shape.unknown());
  }

  public Labels labels() {
    return request.map(WorldRequest::labels).orElse(Labels.none());
  }

  /**
   * Returns the labels of a joined proc: its own, and those that the request gives to all procs.
   */
  public Labels labelsOf(JoinRequest proc) {
    return request.map(WorldRequest::procLabels).orElse(Labels.none()).and(proc.labels());
  }

  public Hosts hosts() {
    return hosts;
  }

  /** Returns a copy of the slots in rank order. */
  public List<ProcSlot> slots() {
    return List.copyOf(request.isEmpty() ? slots.values() : slots.headMap(size()).values());
  }

  /** Returns a copy of the slots, including those that are {@link #leaving}. */
  public List<ProcSlot> allSlots() {
    return List.copyOf(slots.values());
  }

  /** Returns the ranks that are being stopped because the world has shrunk. */
  public List<ProcSlot> leaving() {
    return request.isEmpty() ? List.of() : List.copyOf(slots.tailMap(size()).values());
  }

  /** Returns whether the rank of the slot is in the shape, so that it is not {@link #leaving}. */
  public boolean hasRankOf(ProcSlot slot) {
    return request.isEmpty() || slot.proc().rank().value() < size();
  }

  private int size() {
    return request.orElseThrow().shape().size();
  }

  /** Returns how many more ranks its hosts could run; negative if ranks wait for hosts. */
  public int roomOnHosts() {
    return hosts.byRank().size() * request.orElseThrow().procsPerHost() - slots.size();
  }

  public Optional<ProcSlot> slot(ProcId proc) {
    return Optional.ofNullable(slots.get(proc.rank().value()));
  }

  /**
   * Creates the world. Hosts and procs that arrived earlier are kept. The world is unhealthy until
   * all procs have joined.
   */
  public void create(WorldRequest request, Instant now) {
    this.request = Optional.of(request);
    this.status = new WorldStatus.Unhealthy(now);
  }

  /** Changes the shape. Ranks that are in both shapes keep their hosts. */
  public void resize(Shape shape) {
    request = request.map(before -> before.withShape(shape));
    joined = 0;
    lost = 0;
    assumed = 0;
    completed = 0;
    slots.values().forEach(slot -> count(slot, 1));
    terminatedRanks.clear(shape.size(), Math.max(shape.size(), terminatedRanks.length()));
    completedRanks.clear(shape.size(), Math.max(shape.size(), completedRanks.length()));
  }

  /** Adds a rank that starts as soon as its host is available. */
  public void add(int rank) {
    put(new ProcSlot(id.proc(rank), ProcSlot.NEVER, Optional.empty(), new ProcSlot.Stopped()));
    restarts.stopped(rank);
  }

  /** Removes a rank that was {@link #leaving} and has terminated. */
  public void remove(ProcSlot slot) {
    int rank = slot.proc().rank().value();
    slots.remove(rank);
    moved.remove(rank);
    restarts.remove(rank);
    failures.reachable(rank);
    starts = Optional.empty();
  }

  /**
   * Returns the lowest free host rank that has procs to start; empty before the world is created.
   */
  public OptionalInt wantedHost() {
    return request.isEmpty() ? OptionalInt.empty() : hosts.firstFree(request.get().hostsNeeded());
  }

  /** Assigns the ranks of a host that were never started. Each rank is scheduled once. */
  public ProcStarts schedule(int hostRank, long startNumber) {
    hosts.scheduled(hostRank);
    RankSet fresh =
        RankSet.of(
            request.orElseThrow().ranksOf(hostRank).filter(rank -> !slots.containsKey(rank)));
    return start(fresh, hostRank, startNumber);
  }

  /** Assigns ranks to a host, even if they were started before. */
  ProcStarts start(RankSet ranks, int hostRank, long startNumber) {
    Optional<HostNode> host = hosts.at(hostRank);
    var scheduled = new ProcSlot.Scheduled(host.orElseThrow().node());
    ranks.stream().forEach(rank -> put(new ProcSlot(id.proc(rank), startNumber, host, scheduled)));
    return new ProcStarts(id, ranks, startNumber);
  }

  /** Restarts ranks. Rank 0 then has no standard input, because the input can't be replayed. */
  public ProcStarts restart(RankSet ranks, int hostRank, long startNumber) {
    if (ranks.contains(0)) {
      request = request.map(WorldRequest::withoutInput);
    }
    restarts.started(ranks);
    return start(ranks, hostRank, startNumber);
  }

  /** Returns the rank of the host that runs the given proc rank, which may have moved. */
  public int hostRankOf(int rank) {
    return moved.getOrDefault(rank, rank / request.orElseThrow().procsPerHost());
  }

  /** Assigns later starts of a rank to the host with this host rank. */
  public void move(int rank, int hostRank) {
    hosts.scheduled(hostRankOf(rank)); // it is not offered to new hosts when it has no ranks
    moved.put(rank, hostRank);
  }

  /** Returns the lowest host rank for a host that gets only ranks that move. */
  public int freeHostRank() {
    int next = request.orElseThrow().hostsNeeded();
    while (hosts.at(next).isPresent() || moved.containsValue(next)) {
      next++;
    }
    return next;
  }

  /**
   * Removes a host whose ranks have all moved or were removed. Returns it if there was one. A host
   * that was started for this world stays.
   */
  public Optional<HostNode> removeEmptyHost(int hostRank) {
    int procsPerHost = request.orElseThrow().procsPerHost();
    boolean isUsed =
        moved.containsValue(hostRank)
            || request.orElseThrow().ranksOf(hostRank).anyMatch(r -> hostRankOf(r) == hostRank)
            || slots.tailMap(Math.multiplyExact(hostRank, procsPerHost)).keySet().stream()
                .takeWhile(rank -> rank / procsPerHost == hostRank)
                .anyMatch(rank -> !moved.containsKey(rank)) // a rank that is leaving
            || restarts.requested().values().stream()
                .anyMatch(restart -> restart.hostRank().equals(Optional.of(hostRank)));
    Optional<HostNode> host =
        hosts.at(hostRank).filter(its -> !isUsed && its.dedicated().isEmpty());
    host.ifPresent(h -> hosts.remove(h.node()));
    return host;
  }

  /** Returns the host ranks of the ranks that have moved. */
  public SortedMap<Integer, Integer> moved() {
    return Collections.unmodifiableSortedMap(moved);
  }

  /** Returns the ranks that the host with this rank runs or will start. */
  public RankSet ranksOn(int hostRank) {
    IntStream own =
        request.stream()
            .flatMapToInt(r -> r.ranksOf(hostRank))
            .filter(rank -> !moved.containsKey(rank));
    IntStream arrived =
        moved.entrySet().stream()
            .filter(e -> e.getValue() == hostRank && e.getKey() < size())
            .mapToInt(Map.Entry::getKey);
    return RankSet.of(IntStream.concat(own, arrived));
  }

  /** Returns the ranks by host rank, without hosts that have none. */
  public SortedMap<Integer, RankSet> ranksByHost() {
    SortedMap<Integer, RankSet> byHost = new TreeMap<>();
    IntStream.concat(
            IntStream.range(0, request.orElseThrow().hostsNeeded()),
            moved.values().stream().mapToInt(host -> host))
        .forEach(host -> byHost.computeIfAbsent(host, this::ranksOn));
    byHost.values().removeIf(RankSet::isEmpty);
    return byHost;
  }

  /**
   * Returns the slots that this host was asked to start, except for procs that have joined from the
   * host's own JVM, and ranks that were stopped on request. They are all lost with the host.
   */
  public List<ProcSlot> startedBy(HostNode host) {
    return !hosts.isOn(host.node())
        ? List.of()
        : allSlots().stream()
            .filter(slot -> slot.host().equals(Optional.of(host)))
            .filter(slot -> !slot.isInsideHost() && !slot.isStopped())
            .toList();
  }

  /**
   * Returns the starts requested from this host, except for procs that were lost before they
   * joined.
   */
  public List<ProcStart> startsOn(HostNode host) {
    return slots().stream()
        .filter(slot -> !slot.isLost() && !slot.isStopped())
        .filter(slot -> slot.host().equals(Optional.of(host)))
        .map(slot -> new ProcStart(slot.proc(), slot.start()))
        .toList();
  }

  public void put(ProcSlot slot) {
    ProcSlot before = slots.put(slot.proc().rank().value(), slot);
    count(slot, 1);
    if (before != null) {
      count(before, -1);
    }
    if (before == null || before.start() != slot.start()) {
      starts = Optional.empty();
      terminatedRanks.clear(slot.proc().rank().value());
      completedRanks.clear(slot.proc().rank().value());
    }
    if (slot.joined().isPresent()) {
      restarts.joined(slot.proc().rank().value());
    }
  }

  /** Returns the newest start number of every rank that was ever started. */
  public List<ProcStarts> starts() {
    if (starts.isEmpty()) {
      starts =
          Optional.of(
              ProcStarts.of(
                  slots.values().stream()
                      .map(slot -> new ProcStart(slot.proc(), slot.start()))
                      .toList()));
    }
    return starts.get();
  }

  /** Returns the state of lost ranks and of their restarts. */
  public WorldRestarts restarts() {
    return restarts;
  }

  /** Returns the failures since the world was last LIVE. */
  public FailureHistory failures() {
    return failures;
  }

  /** Returns whether a rank that joined under the previous control plane has not rejoined yet. */
  public boolean hasAssumed() {
    return assumed > 0;
  }

  /** Returns the ranks that were lost before they joined. */
  public Stream<ProcSlot> lostSlots() {
    return lost == 0 ? Stream.empty() : slots().stream().filter(ProcSlot::isLost);
  }

  public boolean hasLost() {
    return lost > 0;
  }

  /**
   * Returns the newest start number of any rank. Messages with this or a lower number belong to
   * this world, not to a later one of the same name.
   */
  long newestStart() {
    return slots.values().stream().mapToLong(ProcSlot::start).max().orElse(0);
  }

  /**
   * Sets the status to LIVE if all procs have joined and none is unhealthy, else to UNHEALTHY. If
   * all programs have exited and none is restarted, the world is COMPLETED or FAILED.
   *
   * @return whether the status has changed
   */
  public boolean refresh(boolean allHealthy, Instant now) {
    if (request.isEmpty()) {
      return false;
    }
    int size = request.get().shape().size();
    WorldStatus next =
        runsPrograms() && terminatedRanks.cardinality() == size && !restarts.isWaiting()
            ? completedRanks.cardinality() == size
                ? new WorldStatus.Completed()
                : new WorldStatus.Failed()
            : allHealthy && joined + assumed + completed == size
                ? new WorldStatus.Live()
                : allHealthy && status.isUp() && !restarts.isInProgress()
                    ? new WorldStatus.Updating()
                    : new WorldStatus.Unhealthy(now);
    boolean hasChanged = next.getClass() != status.getClass();
    status = hasChanged ? next : status;
    if (hasChanged && status instanceof WorldStatus.Live) {
      failures.recovered(now);
    }
    return hasChanged;
  }

  /** Restores the state that the previous control plane has stored. */
  public void restore(WorldRequest request, WorldStatus status, Optional<Instant> evictionAt) {
    this.request = Optional.of(request);
    this.status = status;
    this.evictionAt = evictionAt;
  }

  /** Returns when the world will be evicted, if its eviction deadline is running. */
  public Optional<Instant> evictionAt() {
    return evictionAt;
  }

  public void evictionAt(Optional<Instant> at) {
    evictionAt = at;
  }

  /** Counts only the ranks of the shape, which determine the status. */
  private void count(ProcSlot slot, int by) {
    if (!hasRankOf(slot)) {
      return;
    }
    joined += slot.joined().isPresent() ? by : 0;
    lost += slot.isLost() ? by : 0;
    assumed += slot.isAssumed() ? by : 0;
    completed += slot.hasCompleted() ? by : 0;
  }

  /** The hosts of one world by host rank. Each rank is scheduled once, even if its host changes. */
  public static final class Hosts {
    private final SortedMap<Integer, HostNode> byRank = new TreeMap<>();
    private final Map<String, Integer> byNode = new HashMap<>();
    private final BitSet scheduled = new BitSet();
    private final BitSet taken = new BitSet(); // scheduled or with a host

    public SortedMap<Integer, HostNode> byRank() {
      return Collections.unmodifiableSortedMap(byRank);
    }

    public Optional<HostNode> at(int hostRank) {
      return Optional.ofNullable(byRank.get(hostRank));
    }

    public boolean isOn(String node) {
      return byNode.containsKey(node);
    }

    /** Returns the host rank of the host on this node, if the world uses it. */
    public Optional<Integer> rankOf(String node) {
      return Optional.ofNullable(byNode.get(node));
    }

    public void add(int hostRank, HostNode host) {
      if (byRank.putIfAbsent(hostRank, host) != null) {
        throw new IllegalStateException(
            "host rank " + hostRank + " is taken by " + byRank.get(hostRank).node());
      }
      byNode.put(host.node(), hostRank);
      taken.set(hostRank);
    }

    public void remove(String node) {
      Integer rank = byNode.remove(node);
      if (rank != null) {
        byRank.remove(rank);
        taken.set(rank, scheduled.get(rank));
      }
    }

    public void scheduled(int hostRank) {
      scheduled.set(hostRank);
      taken.set(hostRank);
    }

    /** Returns the lowest rank below {@code needed} that has no host and was never scheduled. */
    OptionalInt firstFree(int needed) {
      int free = taken.nextClearBit(0);
      return free < needed ? OptionalInt.of(free) : OptionalInt.empty();
    }
  }
}
