package io.rankmesh.internal.host.core;

import static java.util.Objects.requireNonNull;

import io.rankmesh.admin.Environment;
import io.rankmesh.admin.ProcExit;
import io.rankmesh.admin.ProcTermination;
import io.rankmesh.admin.ProcTermination.Step;
import io.rankmesh.internal.diagnostics.ChildState;
import io.rankmesh.internal.diagnostics.HostProcs;
import io.rankmesh.internal.diagnostics.HostProcs.HostProc;
import io.rankmesh.internal.host.core.SpawnPlanner.Launch;
import io.rankmesh.protocol.host.ProcIncarnations;
import io.rankmesh.topology.ProcId;
import io.rankmesh.topology.ProcIncarnation;
import io.rankmesh.topology.RankSet;
import io.rankmesh.topology.WorldId;
import io.rankmesh.topology.WorldUid;
import java.time.Instant;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.Deque;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The procs of one host, from the decision to start them until they exit, and the stops that wait
 * for them. Procs that exited recently are kept so that their exits can be reported.
 *
 * <p>Events that concern any start of a proc but the current one have no effect.
 */
public final class ChildTable {
  private final int maxExited;
  private final Map<ProcId, Child> children = new TreeMap<>();
  private final Deque<Child> exited = new ArrayDeque<>();
  private final Map<Long, Stop> stops = new LinkedHashMap<>();
  private long nextStop;

  /** The incarnations that this host has started, by world. Kept until the world is stopped. */
  private final Map<WorldId, IncarnationHistory> histories = new HashMap<>();

  /**
   * The last incarnation of each proc of the mesh that this host served before. They must not start
   * a second time if a mesh that was restored from that mesh's state requests them again.
   */
  private Set<ProcIncarnation> ofFormerMesh = Set.of();

  /** A stop of one world, or of all worlds, and the procs whose exit it waits for. */
  private record Stop(
      Optional<StoppedWorld> world,
      Set<ProcId> awaited,
      Map<ProcIncarnation, ProcTermination> exited) {
    boolean covers(ProcIncarnation proc) {
      return world.isEmpty() || world.get().contains(proc);
    }
  }

  /** A completed stop, with the exit of each proc that it waited for. */
  public record StopDone(long stop, List<ProcTermination> exited) {}

  /**
   * The effect of a proc's exit.
   *
   * @param report the exit for the control plane
   * @param stops the stops that this exit completes
   * @param forgotten the oldest exited proc, if it was removed because the limit was exceeded
   */
  public record ExitEffect(
      ProcExit report, List<StopDone> stops, Optional<ProcIncarnation> forgotten) {}

  /**
   * Creates an empty table.
   *
   * @param maxExited maximum number of exited procs that are kept; the oldest are removed first
   */
  public ChildTable(int maxExited) {
    this.maxExited = maxExited;
  }

  /**
   * Registers a proc that can start now. Returns false if the proc is still running, or if this or
   * a newer incarnation of it was registered before.
   */
  public boolean begin(Launch launch, Instant now) {
    ProcIncarnation proc = launch.proc();
    if (children.containsKey(proc.id()) || hasBegun(proc)) {
      return false;
    }
    int localRank = history(proc.id().world()).begin(proc);
    children.put(proc.id(), new Child(launch, localRank, now));
    return true;
  }

  /**
   * Groups newly registered procs of a world by the process that they will share, in rank order.
   */
  public List<List<Launch>> divide(List<Launch> begun) {
    Map<List<Number>, List<Launch>> jvms = new LinkedHashMap<>();
    for (Launch launch : begun) {
      List<Number> jvm = List.of(launch.proc().incarnation(), launch.jvm());
      jvms.computeIfAbsent(jvm, first -> new ArrayList<>()).add(launch);
    }
    for (List<Launch> launches : jvms.values()) {
      ProcIncarnations procs =
          ProcIncarnations.of(launches.stream().map(Launch::proc).toList()).get(0);
      procs.stream().forEach(proc -> requireNonNull(children.get(proc.id())).share(procs));
    }
    return List.copyOf(jvms.values());
  }

  /** Returns the procs that share a process with this one, including it; none if it has exited. */
  public List<ProcIncarnation> sharing(ProcIncarnation proc) {
    return running(proc).stream().flatMap(child -> child.sharing().stream()).toList();
  }

  /**
   * Returns the memory for the JVMs of a launch's world, including those that may still arrive. A
   * world keeps its share until it is stopped, so that a rank restarts with the same heap.
   *
   * @param hasAllHosts whether the other hosts of the world are on this machine too
   * @param chosenHeapBytes the heap that the user has set, which is never refused
   */
  public MemoryShare shareMemory(
      Launch launch, boolean hasAllHosts, long totalBytes, Optional<Long> chosenHeapBytes) {
    WorldId world = launch.proc().id().world();
    Map<WorldUid, MemoryShare> granted = history(world).memory;
    MemoryShare known = granted.get(launch.uid());
    if (known != null) {
      // Divide the world's heap among more JVMs than planned if its ranks have started separately.
      int jvms =
          Math.max(
              known.jvms(),
              (int) jvms().filter(jvm -> jvm.proc().id().world().equals(world)).count());
      return new MemoryShare(jvms, known.heapBytes() * known.jvms() / jvms, Optional.empty());
    }
    int size = launch.shape().size();
    int ranks = hasAllHosts ? size : Math.min(size, launch.procsPerHost());
    int procsPerJvm = ((Environment.Jvm) launch.environment()).procsPerJvm();
    int jvms = (ranks - 1) / Math.min(launch.procsPerHost(), procsPerJvm) + 1;
    MemoryShare share =
        chosenHeapBytes
            .map(heap -> new MemoryShare(jvms, heap, Optional.empty()))
            .orElseGet(() -> MemoryShare.of(jvms, totalBytes, memoryShares()));
    granted.clear(); // drops the share of an earlier world of this name
    if (share.shortage().isEmpty()) {
      granted.put(launch.uid(), share);
    }
    return share;
  }

  /** Returns the shares of the worlds that have JVMs on this host. */
  public List<MemoryShare> memoryShares() {
    return jvms()
        .map(launch -> Map.entry(launch.proc().id().world(), launch.uid()))
        .distinct()
        .flatMap(world -> Stream.ofNullable(history(world.getKey()).memory.get(world.getValue())))
        .toList();
  }

  private Stream<Launch> jvms() {
    return children.values().stream()
        .filter(child -> child.launch().environment() instanceof Environment.Jvm)
        .filter(Child::isFirst)
        .map(Child::launch);
  }

  /**
   * Returns whether {@link #begin} has registered this or a newer incarnation of the proc, even if
   * it has exited since.
   */
  boolean hasBegun(ProcIncarnation proc) {
    return history(proc.id().world()).contains(proc)
        || ofFormerMesh.contains(proc)
        || find(proc.id())
            .filter(child -> child.proc().incarnation() >= proc.incarnation())
            .isPresent();
  }

  /** Returns the incarnation of the proc that has not exited. */
  Optional<Child> running(ProcId proc) {
    return Optional.ofNullable(children.get(proc));
  }

  /**
   * Returns this incarnation of the proc; empty if it was never registered or is no longer kept.
   */
  public Optional<Child> find(ProcIncarnation proc) {
    return running(proc)
        .or(() -> exited.stream().filter(child -> child.proc().equals(proc)).findFirst());
  }

  /**
   * Returns the newest incarnation of the proc; empty if it was never registered or is no longer
   * kept.
   */
  public Optional<Child> find(ProcId proc) {
    return running(proc)
        .or(() -> exited.stream().filter(child -> child.proc().id().equals(proc)).findFirst());
  }

  /**
   * Records that a proc's process has started, and returns the new state. STOPPING: a stop was
   * requested before the launch.
   */
  public Optional<ChildState> launched(ProcIncarnation proc, long pid) {
    Optional<Child> child = running(proc);
    child.ifPresent(launched -> launched.launched(pid));
    return child.map(Child::state);
  }

  /**
   * Records that the proc has joined the mesh. Returns false if the proc is not running or has been
   * declared lost.
   */
  public boolean joined(ProcIncarnation proc) {
    return running(proc).filter(Child::joined).isPresent();
  }

  /**
   * Gives up on a proc that did not join in time, and on those of its JVM. {@code how} is reported
   * in place of their actual exit. Returns false if the proc has joined, is stopping or has exited.
   */
  public boolean giveUp(ProcIncarnation proc, ProcExit how) {
    boolean isLate = running(proc).filter(child -> child.giveUp(how)).isPresent();
    if (isLate) {
      sharing(proc).forEach(each -> requireNonNull(children.get(each.id())).failWith(how));
    }
    return isLate;
  }

  /**
   * Records how the host is about to stop the proc. If a more forceful step has already been
   * recorded, that one is kept. Returns false if the proc has exited.
   */
  public boolean stoppingBy(ProcIncarnation proc, Step step) {
    Optional<Child> child = running(proc);
    child.ifPresent(ending -> ending.stoppingBy(step));
    return child.isPresent();
  }

  /**
   * Records the exit of a proc. Returns its effect, or empty if this incarnation was not running.
   */
  public Optional<ExitEffect> exited(ProcIncarnation proc, ProcExit exit) {
    return running(proc).map(child -> exited(child, exit));
  }

  private ExitEffect exited(Child child, ProcExit exit) {
    ProcId proc = child.proc().id();
    ProcExit report = child.exited(exit);
    children.remove(proc);
    history(proc.world()).exited(proc);
    exited.addFirst(child);
    for (Stop stop : stops.values()) {
      if (stop.awaited().remove(proc)) {
        stop.exited().put(child.proc(), new ProcTermination(proc, exit.outcome(), child.step()));
      }
    }
    return new ExitEffect(report, complete(), forgetOldest());
  }

  private Optional<ProcIncarnation> forgetOldest() {
    return exited.size() > maxExited ? Optional.of(exited.removeLast().proc()) : Optional.empty();
  }

  /**
   * Adds a stop that waits for the exit of all procs of the world, or of all procs if {@code world}
   * is empty. The stop is complete immediately if no such proc is running.
   *
   * <p>It also lists those of its procs that have exited during the stops in progress, because the
   * control plane repeats its request and may use any of the replies.
   */
  public long stop(Optional<StoppedWorld> world) {
    Stop stop = new Stop(world, new TreeSet<>(), new LinkedHashMap<>());
    stops.values().forEach(earlier -> stop.exited().putAll(earlier.exited()));
    stop.exited().keySet().removeIf(proc -> !stop.covers(proc));
    for (Child child : children.values()) {
      if (stop.covers(child.proc())) {
        child.stoppingBy(Step.STOPPED);
        stop.awaited().add(child.proc().id());
      }
    }
    stops.put(nextStop, stop);
    return nextStop++;
  }

  /** Returns the stops whose procs have all exited. Each stop is returned once. */
  public List<StopDone> complete() {
    List<StopDone> done = new ArrayList<>();
    stops.forEach((id, stop) -> {
      if (stop.awaited().isEmpty()) {
        done.add(new StopDone(id, List.copyOf(stop.exited().values())));
      }
    });
    done.forEach(stop ->
        requireNonNull(stops.remove(stop.stop())).world().ifPresent(this::forgetIncarnations));
    return done;
  }

  private void forgetIncarnations(StoppedWorld world) {
    if (!history(world.name()).forget(world.newestIncarnation(), children.keySet())) {
      histories.remove(world.name());
    }
  }

  /** Returns the worlds that have started procs on this host, and have not been stopped. */
  public Set<WorldId> worlds() {
    return Set.copyOf(histories.keySet());
  }

  /**
   * Forgets all procs, so that another mesh can start them with lower incarnation numbers. All must
   * have exited. Returns those that were still kept.
   */
  public List<ProcIncarnation> forgetMesh() {
    ofFormerMesh =
        histories.values().stream()
            .flatMap(history -> history.newest.entrySet().stream())
            .map(start -> new ProcIncarnation(start.getKey(), start.getValue().number()))
            .collect(Collectors.toSet());
    List<ProcIncarnation> kept = exited.stream().map(Child::proc).toList();
    histories.clear();
    exited.clear();
    return kept;
  }

  /** Returns whether a later world of the same name has begun to start procs. */
  public boolean hasSuccessor(StoppedWorld world) {
    return histories.containsKey(world.name())
        && history(world.name()).newest.values().stream()
            .anyMatch(start -> start.number() > world.newestIncarnation());
  }

  private IncarnationHistory history(WorldId world) {
    return histories.computeIfAbsent(world, w -> new IncarnationHistory());
  }

  /** Returns the procs that the stop still waits for. */
  public List<ProcIncarnation> awaited(long stop) {
    return requireNonNull(stops.get(stop)).awaited().stream()
        .map(proc -> requireNonNull(children.get(proc)).proc())
        .toList();
  }

  /** Returns the procs that have not exited, in order. */
  public List<ProcIncarnation> procs() {
    return children.values().stream().map(Child::proc).toList();
  }

  /** Returns the children that have not exited, in order. */
  public List<Child> running() {
    return List.copyOf(children.values());
  }

  /** Returns the given procs of a world that have not exited, in order. */
  public List<Child> select(WorldId world, RankSet ranks) {
    return children.values().stream()
        .filter(child -> child.proc().id().world().equals(world))
        .filter(child -> ranks.contains(child.rank()))
        .toList();
  }

  /** Returns the launch of a proc that has not exited. */
  public Launch launch(ProcIncarnation proc) {
    return running(proc).orElseThrow().launch();
  }

  public boolean isEmpty() {
    return children.isEmpty();
  }

  /**
   * Returns the procs that have not exited, in order, followed by the exited procs, latest first.
   */
  public List<HostProc> show(Instant now) {
    List<HostProc> procs = new ArrayList<>();
    children.values().forEach(child -> procs.add(child.show(now)));
    exited.forEach(child -> procs.add(child.show(now)));
    return procs.subList(0, Math.min(procs.size(), HostProcs.MAX_PROCS));
  }

  /** Returns this incarnation of the proc, unless it has exited. */
  public Optional<Child> running(ProcIncarnation proc) {
    return running(proc.id()).filter(child -> child.proc().equals(proc));
  }

  /**
   * The newest incarnation of each proc of one world, including procs whose exit is no longer kept.
   * Prevents an incarnation from beginning twice, and gives each running proc a local rank of its
   * own. Holds two numbers per rank.
   */
  static final class IncarnationHistory {
    private final Map<ProcId, Start> newest = new HashMap<>();
    private final BitSet usedLocalRanks = new BitSet();
    private final Map<WorldUid, MemoryShare> memory = new HashMap<>();

    private record Start(long number, int localRank) {}

    /** Returns whether this or a newer incarnation of the proc was added to this history. */
    boolean contains(ProcIncarnation proc) {
      Start start = newest.get(proc.id());
      return start != null && start.number() >= proc.incarnation();
    }

    /**
     * Adds an incarnation and returns its local rank: that of the proc's previous incarnation if it
     * is free, otherwise the lowest free one.
     */
    int begin(ProcIncarnation proc) {
      Start previous = newest.get(proc.id());
      int localRank =
          previous != null && !usedLocalRanks.get(previous.localRank())
              ? previous.localRank()
              : usedLocalRanks.nextClearBit(0);
      usedLocalRanks.set(localRank);
      newest.put(proc.id(), new Start(proc.incarnation(), localRank));
      return localRank;
    }

    /** Frees the local rank of a proc that has exited. */
    void exited(ProcId proc) {
      usedLocalRanks.clear(requireNonNull(newest.get(proc)).localRank());
    }

    /**
     * Forgets the incarnations with numbers up to {@code upTo}, except those of running procs.
     * Returns whether the history still has entries.
     */
    boolean forget(long upTo, Set<ProcId> running) {
      newest
          .entrySet()
          .removeIf(
              entry -> entry.getValue().number() <= upTo && !running.contains(entry.getKey()));
      return !newest.isEmpty();
    }
  }
}
