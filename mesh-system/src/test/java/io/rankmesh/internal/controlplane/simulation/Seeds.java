package io.rankmesh.internal.controlplane.simulation;

import java.util.List;
import java.util.NavigableMap;
import java.util.Set;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.ConcurrentSkipListSet;
import java.util.concurrent.ThreadLocalRandom;
import java.util.function.LongFunction;
import java.util.stream.LongStream;

/**
 * Runs a simulation for many seeds. Two system properties replace the seeds of the untagged tests:
 *
 * <ul>
 *   <li>{@code -Dmesh.simulation.seed=7} runs only that history, and prints its complete log.
 *   <li>{@code -Dmesh.simulation.new-seeds=10000} runs that many, from a random first seed.
 * </ul>
 */
final class Seeds {
  private static final Long SEED = Long.getLong("mesh.simulation.seed");
  private static final Integer NEW_SEEDS = Integer.getInteger("mesh.simulation.new-seeds");
  private static final int LINES = 60;

  /** One random history of a mesh. */
  interface History {
    Mesh mesh();

    /** Runs to the end. Fails at the first violation. */
    void run();
  }

  private Seeds() {}

  /** Returns the seeds that the system properties select, or else the given ones. */
  static LongStream selectedOr(LongStream fixed) {
    return SEED != null ? LongStream.of(SEED) : NEW_SEEDS != null ? fresh(NEW_SEEDS) : fixed;
  }

  /** Returns consecutive seeds that no earlier run is likely to have had. */
  static LongStream fresh(int count) {
    long first = ThreadLocalRandom.current().nextLong(1_000_000_000_000L);
    System.out.printf("simulating %s seeds from %s%n", count, first);
    return LongStream.range(first, first + count);
  }

  /**
   * Runs the histories side by side, and returns the kinds of events that have occurred. If any
   * fail, runs the others all the same, and then names all failed seeds and shows the lowest.
   */
  static Set<String> run(LongStream seeds, LongFunction<History> simulation) {
    Set<String> seen = new ConcurrentSkipListSet<>();
    NavigableMap<Long, AssertionError> failures = new ConcurrentSkipListMap<>();
    seeds
        .parallel()
        .forEach(seed -> {
          try {
            seen.addAll(run(seed, simulation.apply(seed)));
          } catch (AssertionError e) {
            failures.put(seed, e);
          }
        });
    if (!failures.isEmpty()) {
      throw new AssertionError(
          "these seeds have failed: " + failures.keySet(), failures.firstEntry().getValue());
    }
    return seen;
  }

  private static Set<String> run(long seed, History history) {
    VirtualClock clock = history.mesh().clock;
    try {
      history.run();
      return history.mesh().seen;
    } catch (AssertionError | RuntimeException e) {
      List<String> log = clock.trace(LINES);
      throw new AssertionError("seed " + seed + ": " + e + "\n" + String.join("\n", log), e);
    } finally {
      if (SEED != null) {
        clock.trace(Integer.MAX_VALUE).forEach(System.out::println);
      }
    }
  }
}
