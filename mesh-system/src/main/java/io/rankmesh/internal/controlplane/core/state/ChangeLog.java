package io.rankmesh.internal.controlplane.core.state;

import io.rankmesh.internal.protocol.Change.Progress;
import io.rankmesh.internal.protocol.ChangeRecord;
import java.time.Duration;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Predicate;

/**
 * The recent restarts and moves of a world, or the recent drains of hosts, with their outcomes. The
 * log of a world is passed on to the next world of its name, so that a late request or poll finds
 * its change.
 */
public final class ChangeLog {
  /**
   * The maximum number of entries, which bounds the stored record. The control plane refuses
   * further requests while this many are in progress.
   */
  public static final int MAX_CHANGES = 256;

  private static final int MAX_REASON_CHARACTERS = 2_000;

  /**
   * The number of changes that are kept at any age. Others are forgotten after {@link #KEPT_FOR},
   * which outlasts the retries of clients.
   */
  private static final int ALWAYS_KEPT = 16;

  private static final Duration KEPT_FOR = Duration.ofMinutes(30);

  private final Map<Long, ChangeRecord> all = new LinkedHashMap<>();
  private final Map<Long, Open> open = new LinkedHashMap<>();
  private final Runnable changed;

  /**
   * A restart, move or drain in progress.
   *
   * @param awaited its ranks that have not restarted yet
   */
  public record Open(ChangeRecord record, RankRuns awaited) {}

  /**
   * Creates an empty log.
   *
   * @param changed called after each edit, so that the control plane stores the log
   */
  ChangeLog(Runnable changed) {
    this.changed = changed;
  }

  public Optional<ChangeRecord> withId(String id) {
    return all.values().stream().filter(change -> change.id().equals(id)).findFirst();
  }

  /** Returns the outcome of a change; empty while it is in progress, or if it is unknown. */
  public Optional<Progress> outcome(long generation) {
    return Optional.ofNullable(all.get(generation)).flatMap(ChangeRecord::outcome);
  }

  public Optional<Open> open(long generation) {
    return Optional.ofNullable(open.get(generation));
  }

  /** Returns the changes in progress, oldest first. */
  public List<Open> open() {
    return List.copyOf(open.values());
  }

  public boolean isOpen(Open change) {
    return open.containsKey(change.record().generation());
  }

  /**
   * Adds an accepted request, and discards old finished ones. Their generations, which are times in
   * milliseconds, give their ages.
   */
  public void add(ChangeRecord change) {
    all.put(change.generation(), change);
    if (change.outcome().isEmpty()) {
      open.put(change.generation(), new Open(change, RankRuns.of(change.ranks())));
    }
    for (Iterator<ChangeRecord> older = all.values().iterator(); older.hasNext(); ) {
      ChangeRecord old = older.next();
      boolean isRecent = change.generation() - old.generation() < KEPT_FOR.toMillis();
      if (old.outcome().isPresent() && all.size() > (isRecent ? MAX_CHANGES : ALWAYS_KEPT)) {
        older.remove();
      }
    }
    changed.run();
  }

  public void reach(Open change) {
    close(change.record(), new Progress.Reached(change.record().ranks()));
  }

  /** Fails the selected changes that are in progress. */
  public void fail(Predicate<ChangeRecord> selected, String reason) {
    String cut =
        reason.length() <= MAX_REASON_CHARACTERS
            ? reason
            : reason.substring(0, MAX_REASON_CHARACTERS) + " ...";
    open().stream()
        .map(Open::record)
        .filter(selected)
        .forEach(change -> close(change, new Progress.Failed(cut)));
  }

  private void close(ChangeRecord change, Progress outcome) {
    if (open.remove(change.generation()) != null) {
      long generation = change.generation();
      all.put(
          generation,
          new ChangeRecord(
              change.id(), generation, change.change(), change.ranks(), Optional.of(outcome)));
      changed.run();
    }
  }

  public List<ChangeRecord> toRecord() {
    return List.copyOf(all.values());
  }
}
