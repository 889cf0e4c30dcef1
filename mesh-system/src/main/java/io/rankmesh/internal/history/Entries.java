package io.rankmesh.internal.history;

import io.rankmesh.internal.diagnostics.WorldTimeline.TimelineEntry;
import io.rankmesh.internal.diagnostics.WorldTimeline.TimelineEntry.Kind;
import io.rankmesh.topology.RankSet;
import java.time.Instant;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.LongFunction;

/**
 * A bounded list of timeline entries. Entries of the same topic are merged if they are close in
 * time, or if the list is full. An entry is discarded only if the list is full and no two entries
 * have the same topic. The first few entries and the first failure are always kept.
 */
final class Entries {
  static final int MAX_ENTRIES = 200;
  private static final int KEPT_FIRST = 20;
  private static final int MAX_TEXT = 300;

  private final List<Entry> entries = new ArrayList<>();
  private Optional<Entry> firstFailure = Optional.empty();
  private int omitted;

  /** A timeline entry that absorbs later entries with the same topic, and keeps the latest text. */
  static final class Entry {
    private final Kind kind;
    private final String topic;
    private final BitSet ranks;
    private final long from;
    private long to;
    private String text;
    private long events;

    Entry(Kind kind, String topic, long from, long to, BitSet ranks, String text) {
      String line = text.lines().findFirst().orElse("");
      this.kind = kind;
      this.topic = kind + " " + topic.hashCode();
      this.ranks = ranks;
      this.from = from;
      this.to = to;
      this.text = line.length() <= MAX_TEXT ? line : line.substring(0, MAX_TEXT) + " ...";
      this.events = Math.max(1, ranks.cardinality());
    }

    private void absorb(Entry next) {
      // Count overlapping straggler periods once, because each window reports an ongoing period
      // again.
      events += kind == Kind.STRAGGLER && next.from < to ? 0 : next.events;
      ranks.or(next.ranks);
      to = Math.max(to, next.to);
      text = next.text;
    }

    /** Returns the part of the entry that concerns the slice, if any. */
    Optional<TimelineEntry> in(Optional<BitSet> slice, LongFunction<Instant> clock) {
      BitSet shown = (BitSet) ranks.clone();
      slice.ifPresent(shown::and);
      String repeated =
          events > Math.max(1, ranks.cardinality()) ? " (latest of " + events + ")" : "";
      return shown.isEmpty() && !ranks.isEmpty()
          ? Optional.empty()
          : Optional.of(
              new TimelineEntry(
                  clock.apply(from),
                  clock.apply(to),
                  kind,
                  RankSet.of(shown.stream()),
                  text + repeated));
    }
  }

  /** Adds an entry, or extends the last one of its topic if that ended at most a gap before. */
  void add(Entry entry, long gapMillis) {
    for (int i = entries.size() - 1; i >= 0; i--) {
      Entry last = entries.get(i);
      if (last.topic.equals(entry.topic)) {
        if (entry.from - last.to <= gapMillis && !isFirstFailure(last)) {
          last.absorb(entry);
          return;
        }
        break;
      }
    }
    entries.add(entry);
    if (entry.kind == Kind.FAILURE && firstFailure.isEmpty()) {
      firstFailure = Optional.of(entry);
    }
    if (entries.size() > MAX_ENTRIES && !mergeClosest()) {
      entries.remove(isFirstFailure(entries.get(KEPT_FIRST)) ? KEPT_FIRST + 1 : KEPT_FIRST);
      omitted++;
    }
  }

  /** Merges the two successive entries of one topic that cover the shortest period together. */
  private boolean mergeClosest() {
    record Pair(Entry first, Entry second) {
      long millis() {
        return second.to - first.from;
      }
    }
    Map<String, Entry> lastOfTopic = new HashMap<>();
    Pair closest = null;
    for (Entry entry : entries) {
      Entry before = isFirstFailure(entry) ? null : lastOfTopic.put(entry.topic, entry);
      if (before != null && (closest == null || entry.to - before.from < closest.millis())) {
        closest = new Pair(before, entry);
      }
    }
    if (closest != null) {
      closest.first.absorb(closest.second);
      entries.remove(closest.second);
    }
    return closest != null;
  }

  private boolean isFirstFailure(Entry entry) {
    return firstFailure.filter(first -> first == entry).isPresent();
  }

  List<Entry> all() {
    return entries;
  }

  int omitted() {
    return omitted;
  }

  long bytes() {
    return entries.stream().mapToLong(e -> 220 + e.text.length() + e.ranks.size() / 8).sum();
  }
}
