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
  private static final int HISTORIES = Integer.getInteger("mesh.link.histories", 160);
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
        int leaseMillis,
        int queued,
        int bytes,
        int credit,
        int window,
        int frameBytes,
        int ackEvery) {
      limits =
          new LinkSettings(
              deliveryMillis * MILLI,
              leaseMillis * MILLI,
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
    Map<String, Long> counts = Ledger.newCounts();
    for (long seed = SEED; seed < SEED + HISTORIES; seed++) {
      run(seed, counts, History::run);
    }
    assertThat(counts)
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
            "goodbyes",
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
    Map<String, Long> counts = Ledger.newCounts();
    for (long seed = SEED; seed < SEED + HISTORIES / 4; seed++) {
      run(seed, counts, History::runCalmly);
    }
    assertThat(counts)
        .containsKeys("delivered", "forgotten", "CannotDeserialize", "NoSuchName", "Overflow");
  }

  @Test
  @Tag("faults")
  @DisplayName("PA-27: after a planned stop, each message has begun or is certainly undelivered")
  void leavesNoOutcomeUnknownAtAnExit() {
    Map<String, Long> counts = Ledger.newCounts();
    for (long seed = SEED; seed < SEED + HISTORIES; seed++) {
      run(seed, counts, History::runUntilExit);
    }

    assertThat(counts).containsKeys("delivered", "ProcLost", "goodbyes");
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
