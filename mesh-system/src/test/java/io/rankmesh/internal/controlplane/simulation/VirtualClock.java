package io.rankmesh.internal.controlplane.simulation;

import java.util.ArrayList;
import java.util.List;
import java.util.PriorityQueue;
import java.util.SplittableRandom;
import java.util.function.Supplier;

/** Simulated time, random decisions from a seed, and the log of a simulation. */
final class VirtualClock {
  private final PriorityQueue<Event> events = new PriorityQueue<>();
  private final List<Supplier<String>> trace = new ArrayList<>();
  private final SplittableRandom random;
  private long nowMillis;
  private long count;
  private long saidAt;

  private record Event(long at, long number, Runnable what) implements Comparable<Event> {
    @Override
    public int compareTo(Event other) {
      return at != other.at ? Long.compare(at, other.at) : Long.compare(number, other.number);
    }
  }

  VirtualClock(long seed) {
    this.random = new SplittableRandom(seed);
  }

  long now() {
    return nowMillis;
  }

  /** Returns the time since the last line of the log. */
  long silentMillis() {
    return nowMillis - saidAt;
  }

  void in(long millis, Runnable what) {
    events.add(new Event(nowMillis + Math.max(0, millis), count++, what));
  }

  void every(long millis, Runnable what) {
    in(
        millis,
        () -> {
          what.run();
          every(millis, what);
        });
  }

  /** Runs all events up to this time. */
  void runUntil(long millis) {
    while (!events.isEmpty() && events.peek().at <= millis) {
      Event next = events.remove();
      nowMillis = next.at;
      next.what.run();
    }
    nowMillis = Math.max(nowMillis, millis);
  }

  /** Returns a random number from {@code from} to {@code to}, both inclusive. */
  long between(long from, long to) {
    return from + (long) (random.nextDouble() * (to - from + 1));
  }

  boolean chance(double probability) {
    return random.nextDouble() < probability;
  }

  <T> T any(List<T> all) {
    return all.get(random.nextInt(all.size()));
  }

  /** Adds a line to the log. The text is formatted only when the log is read. */
  void say(String format, Object... arguments) {
    long at = nowMillis;
    saidAt = at;
    trace.add(() -> String.format("%8.3f  ", at / 1000.0) + String.format(format, arguments));
  }

  /** Returns the last lines of the log. */
  List<String> trace(int last) {
    return trace.subList(Math.max(0, trace.size() - last), trace.size()).stream()
        .map(Supplier::get)
        .toList();
  }
}
