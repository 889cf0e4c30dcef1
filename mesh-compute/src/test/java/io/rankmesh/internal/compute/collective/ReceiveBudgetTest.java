package io.rankmesh.internal.compute.collective;

import static org.assertj.core.api.Assertions.assertThat;

import io.rankmesh.internal.compute.collective.Packet.Stream;
import java.util.Arrays;
import java.util.Random;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Test;

class ReceiveBudgetTest {
  private static final int SENDERS = 8;
  private static final long MIB = 1 << 20;
  private static final long BUDGET = 32 * MIB;

  private final long[] limits = new long[SENDERS];
  private final ReceiveBudget budget =
      new ReceiveBudget(SENDERS, () -> BUDGET, (rank, limit) -> limits[rank] = limit);

  /** Returns whether a sender may now send messages of this total size. */
  private boolean asks(int rank, long limit) {
    budget.onBlocked(new Stream(rank, "", 0), limit);
    budget.grant(stream -> false);
    return limits[rank] >= limit;
  }

  @Test
  @DisplayName("CO-7: senders that never pause stay within the budget, and all make progress")
  void boundsTheSumOfAllSenders() {
    Random random = new Random(1);
    long[] sent = new long[SENDERS];
    long[] received = new long[SENDERS];
    boolean[] isBlocked = new boolean[SENDERS];
    for (int step = 0; step < 100_000; step++) {
      int rank = random.nextInt(SENDERS);
      long size = (rank + 1) * MIB / 2; // some are larger than a sender's share
      if (random.nextInt(4) == 0 && received[rank] < sent[rank]) {
        received[rank] += size;
        budget.onReceived(rank, size);
        budget.grant(stream -> false);
      } else if (sent[rank] + size <= limits[rank]) {
        sent[rank] += size;
        isBlocked[rank] = false;
      } else if (!isBlocked[rank]) {
        isBlocked[rank] = true;
        asks(rank, sent[rank] + size);
      }
      assertThat(Arrays.stream(limits).sum() - Arrays.stream(received).sum())
          .isLessThanOrEqualTo(BUDGET);
    }

    assertThat(Arrays.stream(received).min().orElseThrow()).isGreaterThan(10 * BUDGET);
  }

  @Test
  @DisplayName("CO-7: a sender keeps its share while another one fills the pool")
  void letsNoSenderStarve() {
    assertThat(asks(0, 10 * BUDGET)).as("a message that is alone in the pool").isTrue();

    assertThat(asks(1, 4 * MIB)).isFalse();
    assertThat(asks(2, 2 * MIB)).isTrue();
  }

  @Test
  void servesThePoolInTheOrderOfTheRequests() {
    assertThat(asks(0, 10 * MIB)).isTrue();
    assertThat(asks(1, 17 * MIB)).isFalse();
    assertThat(asks(2, 5 * MIB)).as("although it would fit").isFalse();

    budget.onReceived(0, 10 * MIB);
    budget.grant(stream -> false);

    assertThat(limits[1]).isEqualTo(17 * MIB);
    assertThat(limits[2]).isZero();
  }
}
