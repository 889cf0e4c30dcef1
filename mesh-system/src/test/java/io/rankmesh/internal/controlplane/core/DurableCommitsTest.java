package io.rankmesh.internal.controlplane.core;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

class DurableCommitsTest {
  private static final int REPORTS = 200_000;

  private final Worlds worlds = new Worlds(Scene.EPOCH, Scene.LIMITS);
  private final DurableCommits commits =
      new DurableCommits(worlds, records -> {}, effects -> {}, event -> {});

  @Test
  void anOverdueWriteDropsRepliesToRepeatedReportsButNoRequest() {
    List<String> replies = new ArrayList<>();
    worlds.upsert(Given.spec(Scene.TRAIN, 1, 1), Instant.EPOCH);
    commits.submitRequest(() -> {}, Instant.EPOCH);
    commits.overdue();

    for (int i = 0; i < REPORTS; i++) {
      commits.submit(() -> replies.add("report"), Instant.EPOCH);
    }
    commits.submitRequest(() -> replies.add("request"), Instant.EPOCH);
    assertThat(replies).isEmpty();
    commits.saved();

    assertThat(replies).hasSizeLessThan(REPORTS).endsWith("request");
  }
}
