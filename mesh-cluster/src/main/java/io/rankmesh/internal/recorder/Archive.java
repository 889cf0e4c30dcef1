package io.rankmesh.internal.recorder;

import io.rankmesh.admin.FailedActor;
import io.rankmesh.admin.FinishedWorld;
import io.rankmesh.admin.FinishedWorld.Outcome;
import io.rankmesh.admin.ProcHealth;
import io.rankmesh.admin.ProcInfo;
import io.rankmesh.admin.WorldCause;
import io.rankmesh.admin.WorldProblems;
import io.rankmesh.admin.WorldSnapshot;
import io.rankmesh.internal.history.WorldHistory;
import io.rankmesh.topology.WorldId;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.ToLongFunction;
import java.util.stream.Stream;

/**
 * The finished worlds, in two groups: failed and other. When the archive is full, the larger group
 * loses its oldest world, so neither group can displace the other.
 */
final class Archive {
  private static final int WORLD_BYTES = 2_000;
  private static final int PROC_BYTES = 600;
  private static final int FAILURE_BYTES = 2_000;
  private static final int STRING_BYTES = 48;

  private final int maxWorlds;
  private final List<Entry> entries = new ArrayList<>();

  /** A finished world, its history, and the estimated memory of both. */
  record Entry(FinishedWorld world, WorldHistory history, long bytes) {
    static Entry of(FinishedWorld world, WorldHistory history) {
      return new Entry(world, history, Archive.bytes(world.last()) + history.bytes());
    }

    /** If the entry is too large, drops its procs and hosts, and if necessary its history. */
    Entry reducedTo(long max) {
      Entry summary = bytes <= max ? this : of(world.summary(), history);
      return summary.bytes <= max
          ? summary
          : of(summary.world, WorldHistory.discarded(world.world(), world.finishedAt()));
    }
  }

  Archive(int maxWorlds) {
    this.maxWorlds = maxWorlds;
  }

  void add(FinishedWorld world, WorldHistory history) {
    entries.add(0, Entry.of(world, history));
    limit(entry -> 1, maxWorlds);
  }

  /** Changes the outcome of a world from STOPPED to FAILED. */
  void markFailed(String id, WorldCause cause) {
    entries.replaceAll(entry -> {
      FinishedWorld world = entry.world();
      if (!world.id().equals(id) || world.outcome() != Outcome.STOPPED) {
        return entry;
      }
      FinishedWorld failed =
          new FinishedWorld(
              id,
              world.last(),
              Outcome.FAILED,
              world.exits(),
              WorldProblems.of(cause),
              world.createdAt(),
              world.finishedAt());
      return new Entry(failed, entry.history(), entry.bytes());
    });
  }

  /** Returns the worlds, most recently removed first. */
  Stream<Entry> entries() {
    return entries.stream();
  }

  /**
   * Returns the finished world with this name and id. If no id is given, returns the newest world
   * of this name.
   */
  Optional<Entry> find(WorldId world, Optional<String> id) {
    return entries()
        .filter(entry -> entry.world().world().equals(world))
        .filter(entry -> id.map(entry.world().id()::equals).orElse(true))
        .findFirst();
  }

  long bytes() {
    return entries().mapToLong(Entry::bytes).sum();
  }

  /**
   * Shrinks the archive to {@code max} bytes. First trims the entries that exceed half of that, and
   * then drops old worlds.
   */
  void limitBytes(long max) {
    if (bytes() > max) {
      entries.replaceAll(entry -> entry.reducedTo(max / 2));
    }
    limit(Entry::bytes, max);
  }

  @SuppressWarnings("ReferenceEquality") // removes this entry, and no equal one
  private void limit(ToLongFunction<Entry> weight, long max) {
    while (entries().mapToLong(weight).sum() > max) {
      boolean dropsFailed =
          group(true).mapToLong(weight).sum() > group(false).mapToLong(weight).sum();
      Entry oldest = group(dropsFailed).reduce((newer, older) -> older).orElseThrow();
      entries.removeIf(entry -> entry == oldest);
    }
  }

  private Stream<Entry> group(boolean hasFailed) {
    return entries().filter(entry -> entry.world().hasFailed() == hasFailed);
  }

  private static long bytes(WorldSnapshot state) {
    long bytes = WORLD_BYTES + (long) FAILURE_BYTES * state.problems().groups().size();
    for (ProcInfo proc : state.procs()) {
      bytes += PROC_BYTES + bytes(proc.failedActors().stream().map(FailedActor::cause));
      if (proc.health() instanceof ProcHealth.Exited exited) {
        bytes += bytes(exited.exit().stderrTail().stream());
      }
    }
    return bytes;
  }

  private static long bytes(Stream<String> texts) {
    return texts.mapToLong(text -> STRING_BYTES + text.length()).sum();
  }
}
