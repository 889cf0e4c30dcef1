package io.rankmesh.chaos.check;

import io.rankmesh.chaos.fact.Entry;
import io.rankmesh.chaos.fact.Fact;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/** One incarnation of an actor, program or client, from its start to its last fact. */
final class Instance {
  private final Entry start;
  private final Fact.Started life;
  private final List<Entry> acts = new ArrayList<>();
  private Optional<Entry> end = Optional.empty();

  Instance(Entry start, Fact.Started life) {
    this.start = start;
    this.life = life;
    acts.add(start);
  }

  /** Adds a fact, in chronological order. */
  void act(Entry entry) {
    acts.add(entry);
    if (entry.fact() instanceof Fact.Ended) {
      end = Optional.of(entry);
    }
  }

  Entry start() {
    return start;
  }

  Fact.Started life() {
    return life;
  }

  Entry lastAct() {
    return acts.getLast();
  }

  /** Returns the facts of the instance from this time on. */
  List<Entry> actsSince(long nanos) {
    return acts.subList(firstSince(nanos), acts.size());
  }

  /** Returns the normal end of the instance. A killed instance has none. */
  Optional<Entry> end() {
    return end;
  }

  /**
   * Returns for how long the instance was active between these times. Gaps count up to {@code
   * silence}.
   */
  long activeNanos(long from, long to, long silence) {
    long active = 0;
    for (int i = firstSince(from); i < acts.size() && acts.get(i).nanos() <= to; i++) {
      long before = i == 0 ? from : Math.max(from, acts.get(i - 1).nanos());
      active += Math.min(acts.get(i).nanos() - before, silence);
    }
    return active;
  }

  private int firstSince(long nanos) {
    int low = 0;
    int high = acts.size();
    while (low < high) {
      int middle = (low + high) >>> 1;
      if (acts.get(middle).nanos() < nanos) {
        low = middle + 1;
      } else {
        high = middle;
      }
    }
    return low;
  }
}
