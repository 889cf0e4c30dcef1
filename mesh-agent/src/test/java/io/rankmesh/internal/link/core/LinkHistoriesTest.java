package io.rankmesh.internal.link.core;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.Map;
import java.util.function.Consumer;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Random histories of a link. The system properties {@code -Dmesh.link.histories}, {@code
 * -Dmesh.link.seed} and {@code -Dmesh.link.steps} set their number, the first seed, and the number
 * of steps that are shown before a failure.
 */
class LinkHistoriesTest {
  private static final long MILLI = 1_000_000;
  private static final int HISTORIES = Integer.getInteger("mesh.link.histories", 40);
  private static final long SEED = Long.getLong("mesh.link.seed", 20_260_101);

  /** Settings of a link, from small limits to limits that every message reaches. */
  private enum Size {
    ROOMY(3000, 1000, 40, 16_000, 1000, 8000, 200, 8),
    HASTY(800, 300, 500, 100_000, 25_000, 200_000, 2000, 4),
    NARROW(5000, 2000, 3, 3000, 150, 1024, 60, 1),
    CROWDED(3000, 1000, 20, 100_000, 25_000, 64_000, 500, 4),
    WIDE(4000, 800, 2000, 1_000_000, 250_000, 1_000_000, 3000, 64);

    private final LinkSettings limits;

    Size(
        int deliveryMillis,
        int echoTtlMillis,
        int queued,
        int bytes,
        int credit,
        int window,
        int frameBytes,
        int ackEvery) {
      limits =
          new LinkSettings(
              deliveryMillis * MILLI,
              echoTtlMillis * MILLI,
              queued,
              bytes,
              credit,
              window,
              frameBytes,
              8L * frameBytes,
              ackEvery,
              20 * MILLI,
              200 * MILLI);
    }
  }

  @Test
  @DisplayName(
      "RT-5: under random faults each message is delivered once, in order, or returned in time")
  void givesEachMessageOneOutcome() {
    assertThat(run(SEED, HISTORIES, History::run)).containsKeys("delivered", "resent", "Unknown");
  }

  @Test
  @Tag("faults")
  @DisplayName("RT-5: the same holds in further histories, which include every outcome")
  void givesEachMessageOneOutcomeInFurtherHistories() {
    assertThat(run(SEED + HISTORIES, 3 * HISTORIES, History::run))
        .containsKeys(
            "delivered",
            "delivered with attachments",
            "shared payloads",
            "acks for a closed port and its successor",
            "TooLarge",
            "refused",
            "resent",
            "duplicates",
            "sealed acks",
            "forgotten",
            "begun before it was returned as unknown",
            "CannotDeserialize",
            "NoSuchName",
            "StaleIncarnation",
            "NodeRemoved",
            "ProcLost",
            "fins",
            "NodeUnreachable",
            "Overflow",
            "TimedOut",
            "Unknown")
        .doesNotContainValue(0L);
  }

  @Test
  @Tag("faults")
  @DisplayName("RT-5: while both nodes answer, each message with a receiver and room is delivered")
  void returnsNothingOnAHealthyLink() {
    assertThat(run(SEED, HISTORIES, History::runCalmly))
        .containsKeys("delivered", "forgotten", "CannotDeserialize", "NoSuchName", "Overflow");
  }

  @Test
  @Tag("faults")
  @DisplayName("PA-27: after a planned stop, each message has begun or is certainly undelivered")
  void leavesNoOutcomeUnknownAtAnExit() {
    assertThat(run(SEED, 4 * HISTORIES, History::runUntilExit))
        .containsKeys("delivered", "ProcLost", "fins");
  }

  @Test
  @Tag("nightly")
  @DisplayName("RT-5, PA-27: the same holds in many histories")
  void holdsInManyHistories() {
    long first = SEED + 4 * HISTORIES;
    run(first, 25 * HISTORIES, History::run);
    run(first, 25 * HISTORIES, History::runUntilExit);
  }

  /** Returns how often each event has occurred. */
  private static Map<String, Long> run(long first, int histories, Consumer<History> course) {
    Map<String, Long> counts = Ledger.newCounts();
    for (long seed = first; seed < first + histories; seed++) {
      run(seed, counts, course);
    }
    return counts;
  }

  private static void run(long seed, Map<String, Long> counts, Consumer<History> course) {
    Size size = Size.values()[Math.floorMod(seed, Size.values().length)];
    History history = new History(seed, size.limits, counts);
    try {
      course.accept(history);
    } catch (AssertionError | RuntimeException e) {
      throw new AssertionError(
          "seed " + seed + ", " + size + ", " + e.getMessage() + "\n" + history.steps(), e);
    }
  }
}
