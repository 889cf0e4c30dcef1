package io.rankmesh.internal.controlplane.core.state;

import static java.util.Objects.requireNonNull;

import io.rankmesh.admin.ProcHealth;
import io.rankmesh.internal.controlplane.core.state.RankState.Ended;
import io.rankmesh.internal.controlplane.core.state.RankState.Failed;
import io.rankmesh.internal.controlplane.core.state.RankState.Lost;
import io.rankmesh.internal.controlplane.core.state.RankState.Pending;
import io.rankmesh.internal.controlplane.core.state.RankState.Running;
import io.rankmesh.internal.controlplane.core.state.RankState.Starting;
import io.rankmesh.internal.controlplane.core.state.RankState.Transition;
import io.rankmesh.internal.protocol.Assignment;
import io.rankmesh.internal.protocol.HostNode;
import io.rankmesh.internal.protocol.WorldRecord;
import io.rankmesh.topology.RankSet;
import java.util.ArrayList;
import java.util.List;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * The observed state of the ranks of one world. Each change marks the rank for the reconciler. A
 * rank has a {@link ProcSlot} once it was placed or has joined, so a world that lacks hosts takes
 * no memory.
 */
public final class RankTable {
  /** Maximum number of different exits in one record, so that the record fits into a message. */
  private static final int MAX_EXITS = 200;

  private static final ProcHealth OTHER =
      new ProcHealth.ConnectionFailure("it was lost together with many others");

  private final MeshState mesh;
  private final WorldState world;
  private final NavigableMap<Integer, ProcSlot> slots = new TreeMap<>();
  private final RankRuns present = new RankRuns();
  private final RankRuns withPlace = new RankRuns();
  private final RankIndex<Class<?>> byState = new RankIndex<>();
  private final RankIndex<Integer> byHostRank = new RankIndex<>();
  private final RankIndex<Assignment> byAssignment = new RankIndex<>();
  private int moved;
  private long newestIncarnation;

  RankTable(MeshState mesh, WorldState world) {
    this.mesh = mesh;
    this.world = world;
  }

  public Optional<ProcSlot> get(int rank) {
    return Optional.ofNullable(slots.get(rank));
  }

  /**
   * Returns the {@link ProcSlot}s of these ranks. Skips ranks that were never placed and have not
   * joined.
   */
  public List<ProcSlot> get(RankSet ranks) {
    return ranks.stream().mapToObj(slots::get).filter(slot -> slot != null).toList();
  }

  /** Returns all slots, in rank order. */
  public List<ProcSlot> all() {
    return List.copyOf(slots.values());
  }

  /** Returns the slots from this rank on. */
  public Stream<ProcSlot> from(int rank) {
    return slots.tailMap(rank).values().stream();
  }

  /** Returns the slots that are in this state. */
  public List<ProcSlot> in(Class<? extends RankState> state) {
    return get(byState.ranks(state));
  }

  /** Returns how many ranks are in this state. */
  public int count(Class<? extends RankState> state) {
    return byState.count(state);
  }

  /** Returns the ranks that were never placed on a host and have not joined, lazily. */
  public IntStream unplaced() {
    return absentFrom(present);
  }

  private IntStream absentFrom(RankRuns some) {
    return IntStream.iterate(
            some.nextAbsent(0), rank -> rank < end(), rank -> some.nextAbsent(rank + 1))
        .filter(world::hasRank);
  }

  public boolean isUnplaced(int rank) {
    return world.hasRank(rank) && !slots.containsKey(rank);
  }

  public int countUnplaced() {
    return size() - slots.size();
  }

  /**
   * Returns the ranks that have neither a host nor a process, lazily. Unlike {@link #unplaced},
   * they include those that were {@linkplain #unassign taken off their hosts}.
   */
  public IntStream withoutPlace() {
    return absentFrom(withPlace);
  }

  public boolean hasPlace(int rank) {
    return withPlace.contains(rank);
  }

  public int countWithoutPlace() {
    // A proc that has joined before the creation of its world may be outside the shape.
    long outside = from(end()).filter(slot -> hasPlace(slot.rank())).count();
    return size() - withPlace.size() + (int) outside;
  }

  /** Returns the number of ranks; unlimited before the world is created, when any rank may join. */
  private int size() {
    return world.request().isPresent() ? world.size() : Integer.MAX_VALUE;
  }

  /** Returns the first number above all ranks. */
  private int end() {
    return world.request().isPresent() ? world.shape().size() : Integer.MAX_VALUE;
  }

  /** Returns the {@link ProcSlot}s of the ranks that are assigned to the host with this index. */
  public List<ProcSlot> on(int hostRank) {
    return get(byHostRank.ranks(hostRank));
  }

  /** Returns the ranks that belong to a host rank. */
  public RankSet ranksOn(int hostRank) {
    return byHostRank.ranks(hostRank);
  }

  int countOn(int hostRank) {
    return byHostRank.count(hostRank);
  }

  /**
   * Returns whether any rank is assigned to another host index than its default, {@code rank /
   * procsPerHost}.
   */
  boolean hasMoved() {
    return moved > 0;
  }

  /**
   * Returns the newest incarnation number that this control plane has given to one of the ranks.
   */
  public long newestIncarnation() {
    return newestIncarnation;
  }

  /**
   * Returns whether the rank was lost with its host, and has no lease that would have stopped it.
   */
  public boolean mayStillRun(ProcSlot slot) {
    return !world.respawns()
        && slot.state() instanceof Ended ended
        && ended.health() instanceof ProcHealth.Expired
        && slot.host().filter(mesh.hosts()::contains).isEmpty();
  }

  /**
   * Changes the state of a rank's newest incarnation.
   *
   * @throws IllegalStateException if {@link RankState#TRANSITIONS} does not permit it
   */
  public void transition(ProcSlot slot, RankState next) {
    transition(requireNonNull(slots.get(slot.rank())), slot.incarnation(), slot.host(), next);
  }

  /** Begins a new incarnation of a rank that has no process. */
  public void start(ProcSlot slot, long incarnation, HostNode host) {
    if (slot.hasProcess()) {
      throw new IllegalStateException(slot.proc() + " would run twice: " + slot.state().doing());
    }
    newestIncarnation = incarnation;
    transition(slot, incarnation, Optional.of(host), Starting.on(Optional.of(host)));
  }

  private void transition(
      ProcSlot slot, long incarnation, Optional<HostNode> host, RankState next) {
    Transition transition = new Transition(slot.state().getClass(), next.getClass());
    if (transition.from() != transition.to()) {
      if (!RankState.TRANSITIONS.contains(transition)) {
        throw new IllegalStateException(slot.proc() + ": illegal transition " + transition);
      }
      mesh.onTransition().accept(transition);
    }
    boolean isLoss =
        (next instanceof Lost && !next.isStoppedWithWorld())
            || (next instanceof Pending && world.goal().isRecovering(slot.rank()));
    put(
        new ProcSlot(
            slot.proc(),
            slot.hostRank(),
            incarnation,
            host,
            isLoss ? incarnation : slot.lostIncarnation(),
            next));
  }

  /** Takes a rank that has no process off its host. */
  public void unassign(int rank) {
    ProcSlot slot = requireNonNull(slots.get(rank));
    put(
        new ProcSlot(
            slot.proc(),
            Optional.empty(),
            slot.incarnation(),
            Optional.empty(),
            slot.lostIncarnation(),
            slot.state()));
  }

  /** Forgets a rank that has no process, because the world no longer has it. */
  public void remove(int rank) {
    ProcSlot slot = slots.remove(rank);
    if (slot != null) {
      Assignment stored = slot.toAssignment(world.procsPerHost());
      present.remove(rank);
      withPlace.remove(rank);
      byState.update(rank, Optional.of(slot.state().getClass()), Optional.empty());
      byAssignment.update(rank, Optional.of(stored), Optional.empty());
      byHostRank.update(rank, slot.hostRank(), Optional.empty());
      moved -= stored.movedTo().isPresent() ? 1 : 0;
      newestIncarnation = ProcSlot.NEVER; // a re-added rank must not reuse its incarnation
      world.changed();
      world.hosts().vacate(slot.hostRank(), Optional.empty());
      world.queue().add(rank);
    }
  }

  /**
   * Accepts a proc that no host of this world was asked to start. It replaces an older incarnation.
   */
  public void adopt(JoinRequest join) {
    ProcSlot before = world.slot(join.proc()).orElse(ProcSlot.pending(join.proc()));
    long incarnation = join.incarnation().number();
    Optional<HostNode> host = before.host().filter(any -> incarnation == before.incarnation());
    put(
        new ProcSlot(
            join.proc(),
            before.hostRank(),
            incarnation,
            host,
            before.incarnation(),
            new Running(join)));
  }

  /**
   * Sets a rank's slot without checking the state transition, such as when it is loaded from the
   * store.
   */
  public void put(ProcSlot slot) {
    mesh.numberUsed(slot.incarnation());
    present.add(slot.rank());
    int rank = slot.rank();
    Optional<ProcSlot> before = Optional.ofNullable(slots.put(rank, slot));
    if (slot.hasProcess() || slot.hostRank().isPresent()) {
      withPlace.add(rank);
    } else {
      withPlace.remove(rank);
    }
    byState.update(
        rank, before.map(old -> old.state().getClass()), Optional.of(slot.state().getClass()));
    Optional<Assignment> stored = before.map(old -> old.toAssignment(world.procsPerHost()));
    Optional<Assignment> toStore = Optional.of(slot.toAssignment(world.procsPerHost()));
    if (!stored.equals(toStore)) {
      byAssignment.update(rank, stored, toStore);
      byHostRank.update(rank, before.flatMap(ProcSlot::hostRank), slot.hostRank());
      moved -= stored.flatMap(Assignment::movedTo).isPresent() ? 1 : 0;
      moved += toStore.flatMap(Assignment::movedTo).isPresent() ? 1 : 0;
      world.changed();
      world.hosts().vacate(before.flatMap(ProcSlot::hostRank), slot.hostRank());
    }
    world.queue().add(rank);
    world.unpublished().rank(rank);
    if (slot.state() instanceof Failed
        || before.filter(old -> old.state() instanceof Failed).isPresent()) {
      world.unpublished().status(); // the world's problems list the ranks that were given up
    }
  }

  /**
   * Returns the ranks for the store, grouped by {@link Assignment}. The cost depends on the size of
   * the result, not on the number of ranks.
   */
  public List<WorldRecord.Ranks> toRecord() {
    List<WorldRecord.Ranks> groups = new ArrayList<>();
    RankIndex<Assignment> others = new RankIndex<>();
    int exits = 0;
    for (WorldRecord.Ranks group : byAssignment.map(WorldRecord.Ranks::new)) {
      if (group.assignment().exit().orElse(OTHER) instanceof ProcHealth.Exited
          && ++exits > MAX_EXITS) {
        Optional<Assignment> other = Optional.of(group.assignment().withExit(OTHER));
        group.ranks().stream().forEach(rank -> others.update(rank, Optional.empty(), other));
      } else {
        groups.add(group);
      }
    }
    groups.addAll(others.map(WorldRecord.Ranks::new));
    return groups;
  }
}
