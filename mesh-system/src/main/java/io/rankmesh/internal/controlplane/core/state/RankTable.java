package io.rankmesh.internal.controlplane.core.state;

import io.rankmesh.admin.ProcHealth;
import io.rankmesh.internal.controlplane.core.state.RankState.Ended;
import io.rankmesh.internal.controlplane.core.state.RankState.Failed;
import io.rankmesh.internal.controlplane.core.state.RankState.Pending;
import io.rankmesh.internal.controlplane.core.state.RankState.Stopping;
import io.rankmesh.protocol.host.ProcStarts;
import io.rankmesh.protocol.system.WorldRecord;
import io.rankmesh.protocol.system.WorldRequest;
import io.rankmesh.topology.RankSet;
import io.rankmesh.topology.WorldId;
import java.util.ArrayList;
import java.util.List;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * The slots of one world, with indexes. A rank has a slot once it was placed or has joined, so a
 * world that lacks hosts takes no memory. Only {@link WorldState} changes the table.
 */
public final class RankTable {
  /** Maximum number of different exits in one record, so that the record fits into a message. */
  private static final int MAX_EXITS = 200;

  private static final ProcHealth OTHER =
      new ProcHealth.ConnectionFailure("it was lost together with many others");

  private final NavigableMap<Integer, ProcSlot> slots = new TreeMap<>();
  private final RankRuns present = new RankRuns();
  private final RankIndex<Class<?>> byState = new RankIndex<>();
  private final RankIndex<Class<?>> leavingByState = new RankIndex<>();
  private final RankIndex<Integer> byHostRank = new RankIndex<>();
  private final RankIndex<Optional<Integer>> moved = new RankIndex<>();
  private final RankIndex<Long> byStart = new RankIndex<>();
  private final RankIndex<Long> byLostStart = new RankIndex<>();
  private final RankIndex<ProcHealth> byExit = new RankIndex<>();
  private int size = Integer.MAX_VALUE;
  private int procsPerHost = 1;

  public Optional<ProcSlot> get(int rank) {
    return Optional.ofNullable(slots.get(rank));
  }

  /** Returns the slots of those of the ranks that have one. */
  public List<ProcSlot> get(RankSet ranks) {
    return ranks.stream().mapToObj(slots::get).filter(slot -> slot != null).toList();
  }

  /** Returns a copy of all slots, in rank order. */
  public List<ProcSlot> all() {
    return List.copyOf(slots.values());
  }

  /** Returns a copy of the slots of the shape, in rank order. */
  public List<ProcSlot> inShape() {
    return List.copyOf(slots.headMap(size).values());
  }

  /** Returns the slots from this rank on. */
  public Stream<ProcSlot> from(int rank) {
    return slots.tailMap(rank).values().stream();
  }

  /** Returns whether a rank that a resize has removed still has to stop. */
  public boolean hasLeaving() {
    return !leavingByState.isEmpty();
  }

  /** Returns the ranks of the shape that have no slot, lazily. */
  public IntStream unplaced() {
    return IntStream.iterate(
        present.nextAbsent(0), rank -> rank < size, rank -> present.nextAbsent(rank + 1));
  }

  public boolean hasUnplaced() {
    return countUnplaced() > 0;
  }

  public int countUnplaced() {
    return size - slots.size() + countLeaving();
  }

  public int countLeaving() {
    return leavingByState.size();
  }

  /** Returns how many ranks of the shape are in this state. */
  public int count(Class<? extends RankState> state) {
    return byState.count(state);
  }

  /** Returns the ranks of the shape that are in this state. */
  public RankSet in(Class<? extends RankState> state) {
    return byState.ranks(state);
  }

  /** Returns the slots that belong to a host rank. */
  public List<ProcSlot> on(int hostRank) {
    return get(byHostRank.ranks(hostRank));
  }

  int countOn(int hostRank) {
    return byHostRank.count(hostRank);
  }

  /** Returns whether a rank does not belong to the host that its number determines. */
  boolean hasMoved() {
    return !moved.isEmpty();
  }

  /** Replaces or removes the slot of a rank. */
  void set(int rank, Optional<ProcSlot> after) {
    index(rank, get(rank), after);
    if (after.isPresent()) {
      slots.put(rank, after.get());
      present.add(rank);
    } else {
      slots.remove(rank);
      present.remove(rank);
    }
  }

  /** Sets the layout, and returns the slots that it concerns. */
  List<ProcSlot> layOut(WorldRequest request) {
    boolean isFirst = size == Integer.MAX_VALUE;
    List<ProcSlot> affected = from(isFirst ? 0 : Math.min(size, request.shape().size())).toList();
    affected.forEach(slot -> index(slot.rank(), Optional.of(slot), Optional.empty()));
    size = request.shape().size();
    procsPerHost = request.procsPerHost();
    affected.forEach(slot -> index(slot.rank(), Optional.empty(), Optional.of(slot)));
    return affected;
  }

  private void index(int rank, Optional<ProcSlot> before, Optional<ProcSlot> after) {
    Optional<Integer> home = Optional.of(rank / procsPerHost);
    update(
        rank < size ? byState : leavingByState,
        rank,
        before,
        after,
        slot -> Optional.of(slot.state().getClass()));
    update(byHostRank, rank, before, after, ProcSlot::hostRank);
    update(
        moved,
        rank,
        before,
        after,
        slot -> Optional.of(slot.hostRank()).filter(its -> !its.equals(home)));
    update(byStart, rank, before, after, slot -> Optional.of(slot.start()));
    update(
        byLostStart,
        rank,
        before,
        after,
        slot -> Optional.of(slot.lostStart()).filter(its -> its != ProcSlot.NEVER));
    update(byExit, rank, before, after, RankTable::exit);
  }

  private static <K> void update(
      RankIndex<K> index,
      int rank,
      Optional<ProcSlot> before,
      Optional<ProcSlot> after,
      Function<ProcSlot, Optional<K>> key) {
    index.update(rank, before.flatMap(key), after.flatMap(key));
  }

  private static Optional<ProcHealth> exit(ProcSlot slot) {
    if (!(slot.state() instanceof Ended ended)) {
      return Optional.empty();
    }
    return Optional.of(
        ended.health() instanceof ProcHealth.Exited exited
            ? new ProcHealth.Exited(exited.exit().untimed())
            : ended.health());
  }

  /** Returns the stored form, at a cost that depends on its size, not on the number of ranks. */
  public WorldRecord.Assignments toRecord(WorldId world) {
    List<WorldRecord.Exit> exits = new ArrayList<>();
    List<RankSet> others = new ArrayList<>();
    for (WorldRecord.Exit exit : byExit.map(WorldRecord.Exit::new)) {
      if (exits.size() < MAX_EXITS || !(exit.health() instanceof ProcHealth.Exited)) {
        exits.add(exit);
      } else {
        others.add(exit.ranks());
      }
    }
    if (!others.isEmpty()) {
      exits.add(
          new WorldRecord.Exit(RankSet.of(others.stream().flatMapToInt(RankSet::stream)), OTHER));
    }
    return new WorldRecord.Assignments(
        byStart.map((ranks, start) -> new ProcStarts(world, ranks, start)),
        byLostStart.map((ranks, start) -> new ProcStarts(world, ranks, start)),
        moved.map(WorldRecord.Moved::new),
        everyIn(Pending.class),
        everyIn(Stopping.class),
        exits,
        in(Failed.class));
  }

  private RankSet everyIn(Class<? extends RankState> state) {
    RankRuns ranks = RankRuns.of(in(state));
    leavingByState.ranks(state).stream().forEach(ranks::add);
    return ranks.toSet();
  }
}
