package io.rankmesh.internal.rootcause;

import io.rankmesh.admin.FailureGroup;
import io.rankmesh.admin.RankFailure;
import io.rankmesh.topology.RankSet;
import java.time.Instant;
import java.util.BitSet;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Stream;

/**
 * The failures of one world since it was last LIVE. Identical failures share an entry, so that the
 * size does not depend on the number of ranks. Not thread-safe.
 */
public final class FailureHistory {
  /** Maximum number of distinct failures, so that the record of the world fits into a message. */
  public static final int MOST_KINDS = 20;

  private final Map<String, Entry> kinds = new HashMap<>();
  private final Map<Integer, RankFailure> unreachable = new TreeMap<>();
  private Instant recoveredAt = Instant.MIN;
  private boolean hasRecovered;
  private int omitted;
  private boolean hasChanged;

  private static final class Entry {
    private final BitSet ranks = new BitSet();
    private RankFailure first;
    private Instant last;

    Entry(RankFailure first) {
      this.first = first;
      this.last = first.at();
    }

    void add(RankFailure failure) {
      ranks.set(failure.rank());
      first = failure.at().isBefore(first.at()) ? failure : first;
      last = failure.at().isAfter(last) ? failure.at() : last;
    }

    FailureGroup group() {
      return new FailureGroup(first, RankSet.of(ranks.stream()), last);
    }
  }

  /** Adds a failure. The first one after the world was LIVE replaces all earlier ones. */
  public void add(RankFailure failure) {
    forgetRecovered();
    store(failure);
  }

  private void forgetRecovered() {
    if (hasRecovered) {
      kinds.clear();
      omitted = 0;
      hasRecovered = false;
    }
  }

  /** Adds a failure after which the world stays LIVE. The next failure replaces it. */
  public void addHandled(RankFailure failure) {
    add(failure);
    hasRecovered = true;
  }

  /**
   * Adds a failure of a rank that has been restarted since. The report may be repeated when the
   * world has recovered and failed again; it then refers to an earlier incident and is ignored.
   */
  public void addLate(RankFailure failure) {
    if (hasRecovered || !failure.at().isBefore(recoveredAt)) {
      store(failure);
    }
  }

  /**
   * If there are too many distinct failures, discards the latest one, preferring errors about
   * peers.
   */
  private void store(RankFailure failure) {
    hasChanged = true;
    unreachable.remove(failure.rank());
    kinds.computeIfAbsent(failure.kind(), kind -> new Entry(failure)).add(failure);
    if (kinds.size() > MOST_KINDS) {
      Comparator<Map.Entry<String, Entry>> bySeverity =
          Comparator.comparing(kind -> kind.getValue().first.isAboutPeer());
      kinds.entrySet().stream()
          .max(bySeverity.thenComparing(kind -> kind.getValue().first.at()))
          .map(Map.Entry::getKey)
          .map(kinds::remove)
          .ifPresent(discarded -> omitted += discarded.ranks.cardinality());
    }
  }

  /** Adds a rank that does not respond. It may respond again. */
  public void unreachable(RankFailure failure) {
    forgetRecovered();
    hasChanged |= unreachable.putIfAbsent(failure.rank(), failure) == null;
  }

  /** Forgets that a rank was unreachable, and returns whether it was. */
  public boolean reachable(int rank) {
    boolean wasUnreachable = unreachable.remove(rank) != null;
    hasChanged |= wasUnreachable;
    return wasUnreachable;
  }

  /** Returns whether the failures have changed since the last call. */
  public boolean takeChanged() {
    boolean hadChanged = hasChanged;
    hasChanged = false;
    return hadChanged;
  }

  /** Returns when the rank became unresponsive. */
  public Optional<Instant> unreachableSince(int rank) {
    return Optional.ofNullable(unreachable.get(rank)).map(RankFailure::at);
  }

  /** Returns when each of the unresponsive ranks became so. */
  public Stream<Instant> unreachableSince() {
    return unreachable.values().stream().map(RankFailure::at);
  }

  /** Records that the world is LIVE. Its failures are kept until the next one. */
  public void recovered(Instant now) {
    hasRecovered = true;
    recoveredAt = now;
  }

  /** Returns the permanent failures, which must survive a takeover of the control plane. */
  public List<FailureGroup> ended() {
    return kinds.values().stream()
        .map(Entry::group)
        .sorted(Comparator.comparing(group -> group.first().at()))
        .toList();
  }

  /** Returns all failures, including those of ranks that may respond again. */
  public List<FailureGroup> all() {
    return Stream.concat(ended().stream(), FailureGroup.of(unreachable.values()).stream()).toList();
  }

  public boolean isEmpty() {
    return kinds.isEmpty() && unreachable.isEmpty();
  }

  /** Returns the number of ranks whose failures were discarded. */
  public int omitted() {
    return omitted;
  }

  /** Adds failures from a previous control plane or an earlier state. */
  public void load(List<FailureGroup> before) {
    for (FailureGroup group : before) {
      Entry entry = new Entry(group.first());
      group.ranks().stream().forEach(entry.ranks::set);
      entry.last = group.last();
      kinds.put(group.first().kind(), entry);
    }
  }
}
