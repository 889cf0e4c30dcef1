package io.rankmesh.internal.service;

import static org.assertj.core.api.Assertions.assertThat;

import io.rankmesh.internal.messaging.Receipt;
import java.time.Duration;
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
  private long now;

  private void add(int rank, int count, long sizeBytes) {
    IntStream.range(0, count).forEach(_ -> backlog.add(rank, receipt(messages++), sizeBytes, now));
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
  @DisplayName(
      "AM-18: a replica that has loaded for long gets only the messages of the last moment")
  void oldMessagesGoWhenTheirReplicaBecomesRequired() {
    add(/* rank= */ 3, /* count= */ 2, /* sizeBytes= */ 0);
    now += Duration.ofSeconds(2).toNanos();
    add(/* rank= */ 3, /* count= */ 1, /* sizeBytes= */ 0);
    assertThat(withdrawn).isEmpty();

    now += Duration.ofSeconds(1).toNanos();
    backlog.retain(_ -> false, now);

    assertThat(withdrawn).containsExactly(0, 1);
  }

  @Test
  void emptyMessagesAreLimitedToo() {
    add(/* rank= */ 3, /* count= */ 20_000, /* sizeBytes= */ 0);

    assertThat(withdrawn).hasSizeGreaterThan(10_000);
  }

  @Test
  void aReplicaThatServesKeepsItsMessagesWhileAnotherOneLoads() {
    add(/* rank= */ 3, /* count= */ 4, MIB);
    add(/* rank= */ 5, /* count= */ 4, MIB);

    backlog.retain(rank -> rank == 5, now);
    add(/* rank= */ 5, /* count= */ 5, MIB);

    assertThat(withdrawn).containsExactly(4);
  }
}
