package io.rankmesh.internal.cache;

import static java.util.Objects.requireNonNull;

import io.rankmesh.admin.EndedWorld;
import io.rankmesh.admin.PendingRanks;
import io.rankmesh.admin.ProcInfo;
import io.rankmesh.admin.SystemSnapshot;
import io.rankmesh.admin.WorldEvent;
import io.rankmesh.admin.WorldEvent.Change;
import io.rankmesh.admin.WorldProblems;
import io.rankmesh.admin.WorldSnapshot;
import io.rankmesh.internal.protocol.PendingRuns;
import io.rankmesh.internal.protocol.WorldUpdate;
import io.rankmesh.internal.protocol.WorldUpdate.Version;
import io.rankmesh.topology.RankSet;
import io.rankmesh.topology.WorldId;
import io.rankmesh.topology.WorldRef;
import io.rankmesh.topology.WorldUid;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/** The worlds that one subscriber follows, at one version. Not thread-safe. */
public final class WorldCache {
  private final Map<WorldId, CachedWorld> worlds = new TreeMap<>();

  /**
   * The uids of the worlds that have recently ended, oldest first, so that no end is reported
   * twice.
   */
  private final Map<WorldId, WorldUid> ended = new LinkedHashMap<>();

  private Optional<String> mesh = Optional.empty();
  private Optional<Version> version = Optional.empty();

  /**
   * What an update has changed.
   *
   * @param state the whole state, if the control plane has sent it
   * @param isFirst whether {@code state} is the first one of its mesh
   * @param notice an event that is not part of any state
   */
  public record Applied(
      Optional<SystemSnapshot> state,
      boolean isFirst,
      List<WorldDiff> diffs,
      Optional<Change> notice) {

    /** Returns the changes, oldest first. */
    public List<Change> changes() {
      return Stream.concat(diffs.stream().flatMap(diff -> diff.events().stream()), notice.stream())
          .toList();
    }

    /**
     * Returns the events for the subscriber: {@link WorldEvent.Current} for the first snapshot from
     * a mesh, otherwise {@link #changes}.
     */
    public List<? extends WorldEvent> events() {
      return isFirst ? List.of(new WorldEvent.Current(state.orElseThrow())) : changes();
    }
  }

  /**
   * Applies an update.
   *
   * @return empty if the update was ignored, because it follows a gap or comes from a former
   *     control plane
   */
  public Optional<Applied> apply(WorldUpdate update) {
    if (update instanceof WorldUpdate.State state) {
      return apply(state);
    }
    Version previous = update instanceof WorldUpdate.Next next ? next.previous() : update.version();
    if (!version.equals(Optional.of(previous))) {
      return Optional.empty();
    }
    Applied applied =
        update instanceof WorldUpdate.Next next
            ? apply(next.delta())
            : new Applied(Optional.empty(), false, List.of(), Optional.empty());
    version = Optional.of(update.version());
    return Optional.of(applied);
  }

  private Optional<Applied> apply(WorldUpdate.State state) {
    boolean isFirst = !mesh.equals(Optional.of(state.snapshot().executionId()));
    if (!isFirst
        && !state.isConfirmed()
        && state.version().epoch() < version.orElseThrow().epoch()) {
      return Optional.empty();
    }
    List<WorldDiff> diffs = new ArrayList<>();
    if (isFirst && mesh.isPresent()) {
      worlds().forEach(world -> diffs.add(forget(world, true)));
    }
    diffs.addAll(apply(state.snapshot()));
    mesh = Optional.of(state.snapshot().executionId());
    version = Optional.of(state.version());
    return Optional.of(
        new Applied(Optional.of(state.snapshot()), isFirst, diffs, Optional.empty()));
  }

  /** Returns the version of the last update that was applied completely. */
  public Optional<Version> version() {
    return version;
  }

  /** Applies a delta without checking its version. */
  public Applied apply(WorldUpdate.Delta delta) {
    List<WorldDiff> diffs = new ArrayList<>();
    Optional<Change> event = Optional.empty();
    if (delta instanceof WorldUpdate.Changed changed) {
      diffs.add(store(diff(known(changed.world(), diffs), changed, WorldProblems.none())));
    } else if (delta instanceof WorldUpdate.Removed removed) {
      remove(removed.world(), diffs);
    } else {
      event = Optional.of(((WorldUpdate.Notice) delta).event());
    }
    return new Applied(Optional.empty(), false, diffs, event);
  }

  private List<WorldDiff> apply(SystemSnapshot state) {
    List<WorldDiff> diffs = new ArrayList<>();
    for (EndedWorld gone : state.ended()) {
      if (!gone.last().uid().equals(ended.get(gone.last().world()))) {
        remove(gone, diffs);
      }
    }
    Set<WorldId> missing = new TreeSet<>(worlds.keySet());
    for (WorldSnapshot world : state.worlds()) {
      missing.remove(world.world());
      diffs.add(store(diff(known(world.ref(), diffs), world)));
    }
    missing.forEach(world -> diffs.add(forget(requireNonNull(worlds.get(world)), false)));
    return diffs;
  }

  /** Returns the worlds, ordered by name. */
  public List<CachedWorld> worlds() {
    return List.copyOf(worlds.values());
  }

  /**
   * Returns the cached world, and adds it if necessary. An earlier world of the same name is
   * dropped, and its end is added to {@code diffs}.
   */
  private CachedWorld known(WorldRef world, List<WorldDiff> diffs) {
    CachedWorld known = worlds.get(world.name());
    if (known != null && known.isCreated() && !known.summary().uid().equals(world.uid())) {
      diffs.add(forget(known, false));
    }
    return worlds.computeIfAbsent(world.name(), name -> CachedWorld.unknown(world));
  }

  private void remove(EndedWorld gone, List<WorldDiff> diffs) {
    WorldDiff last = diff(known(gone.last().ref(), diffs), gone.last());
    CachedWorld after = last.after().terminated(TerminationCause.of(gone.event()));
    diffs.add(store(new WorldDiff(last.before(), after, last.ranks())));
  }

  private WorldDiff forget(CachedWorld world, boolean isMeshReplaced) {
    CachedWorld after = world.terminated(new TerminationCause.Forgotten(isMeshReplaced));
    return store(new WorldDiff(world, after, RankSet.none()));
  }

  private WorldDiff store(WorldDiff diff) {
    CachedWorld world = diff.after();
    if (world.end().isEmpty()) {
      worlds.put(world.id(), world);
      return diff;
    }
    worlds.remove(world.id());
    if (world.isCreated()) {
      ended.remove(world.id());
      ended.put(world.id(), world.summary().uid());
    }
    // Remember more ended worlds than the control plane, which may not know all of them.
    if (ended.size() > 2 * EndedWorld.MAX_KEPT) {
      ended.remove(ended.keySet().iterator().next());
    }
    return diff;
  }

  private static WorldDiff diff(CachedWorld before, WorldSnapshot now) {
    var all = new WorldUpdate.Changed(now.ref(), now.procs(), now.pending(), Optional.of(now));
    return diff(before, all, now.problems());
  }

  private static WorldDiff diff(
      CachedWorld before, WorldUpdate.Changed change, WorldProblems missed) {
    CachedWorld world = change.status().map(before::with).orElse(before);
    IntStream.Builder ranks = IntStream.builder();
    for (ProcInfo proc : change.procs()) {
      ranks.add(proc.proc().rank().value());
      world = world.with(world.rank(proc.proc().rank().value()).with(proc, missed));
    }
    for (PendingRanks run : change.pending()) {
      int count = PendingRuns.areUntouched(run) ? 0 : run.count();
      for (int rank = run.first().rank().value(); count > 0; rank++, count--) {
        ranks.add(rank);
        world = world.with(world.rank(rank).with(run, missed));
      }
    }
    return new WorldDiff(before, world, RankSet.of(ranks.build()));
  }
}
