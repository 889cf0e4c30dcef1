package io.rankmesh.internal.service;

import static org.assertj.core.api.Assertions.assertThat;

import io.rankmesh.internal.messaging.Receipt;
import java.util.ArrayList;
import java.util.List;
import java.util.function.LongConsumer;
import java.util.stream.IntStream;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Test;

class BacklogTest {
  private static final long MIB = 1 << 20;

  private final Backlog backlog = new Backlog();
  private final List<Integer> withdrawn = new ArrayList<>();
  private int messages;

  private void add(int rank, int count, long sizeBytes) {
    IntStream.range(0, count).forEach(_ -> backlog.add(rank, receipt(messages++), sizeBytes));
  }

  private Receipt receipt(int number) {
    return new Receipt() {
      @Override
      public void whenBound(LongConsumer action) {}

      @Override
      public boolean withdraw() {
        return withdrawn.add(number);
      }
    };
  }

  @Test
  @DisplayName("AM-18: only the latest 8 MiB wait for replicas that nobody waits for")
  void theOldestMessagesGo() {
    add(/* rank= */ 3, /* count= */ 11, MIB);

    assertThat(withdrawn).containsExactly(0, 1, 2);
  }

  @Test
  void aMessageAboveTheLimitWaitsUntilTheNextOne() {
    add(/* rank= */ 3, /* count= */ 2, 100 * MIB);

    assertThat(withdrawn).containsExactly(0);
  }

  @Test
  void emptyMessagesAreLimitedToo() {
    add(/* rank= */ 3, /* count= */ 10_000, /* sizeBytes= */ 0);

    assertThat(withdrawn).hasSizeGreaterThan(5_000);
  }

  @Test
  void aReplicaThatServesKeepsItsMessagesWhileAnotherOneLoads() {
    add(/* rank= */ 3, /* count= */ 4, MIB);
    add(/* rank= */ 5, /* count= */ 4, MIB);

    backlog.retain(rank -> rank == 5);
    add(/* rank= */ 5, /* count= */ 5, MIB);

    assertThat(withdrawn).containsExactly(4);
  }
}
