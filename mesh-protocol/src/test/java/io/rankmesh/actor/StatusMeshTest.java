package io.rankmesh.actor;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.rankmesh.topology.ValueMesh;
import io.rankmesh.topology.ValueMesh.Run;
import io.rankmesh.topology.ValueOverlay;
import java.time.Duration;
import java.util.List;
import java.util.NoSuchElementException;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Test;

class StatusMeshTest {
  private static final Status RUNNING = new Status.Running();
  private static final Status UNKNOWN = new Status.Unknown();
  private static final Status FAILED = new Status.Failed("out of memory in train[47].trainer");

  @Test
  @DisplayName("ranks with equal status are combined in the text")
  void combinesEqualRanksInItsText() {
    StatusMesh mesh =
        new StatusMesh(ValueMesh.filled(48, RUNNING).with(ValueOverlay.of(47, FAILED)));

    assertThat(mesh)
        .hasToString("ranks 0-46 Running, rank 47 Failed: out of memory in train[47].trainer");
    assertThat(mesh.counts()).hasToString("{Running=47, Failed=1}");
    assertThat(mesh.worst()).isEqualTo(FAILED);
  }

  @Test
  void aRankWithoutAStatusIsUnknown() {
    StatusMesh mesh = StatusMesh.of(5, new ValueOverlay<>(List.of(new Run<>(1, 3, RUNNING))));

    assertThat(mesh).hasToString("rank 0 Unknown, ranks 1-2 Running, ranks 3-4 Unknown");
    assertThat(mesh.counts()).hasToString("{Unknown=3, Running=2}");
  }

  @Test
  @DisplayName("the worst status is the latest stage, or Unknown if no rank has failed")
  void theWorstStatusIsTheLatestStage() {
    Status timeout = new Status.Timeout(Duration.ofSeconds(2));
    Status other = new Status.Failed("other");

    assertThat(worst(RUNNING, new Status.Initializing())).isEqualTo(RUNNING);
    assertThat(worst(RUNNING, new Status.Stopped(), RUNNING)).isEqualTo(new Status.Stopped());
    assertThat(worst(RUNNING, UNKNOWN, new Status.Stopped())).isEqualTo(UNKNOWN);
    assertThat(worst(UNKNOWN, FAILED, RUNNING)).isEqualTo(FAILED);
    assertThat(worst(RUNNING, FAILED, other)).isEqualTo(FAILED);
    assertThat(worst(RUNNING, other, FAILED)).isEqualTo(other);
    assertThat(worst(FAILED, timeout)).isEqualTo(timeout);
    assertThatThrownBy(StatusMeshTest::worst).isInstanceOf(NoSuchElementException.class);
  }

  private static Status worst(Status... statuses) {
    return mesh(statuses).worst();
  }

  private static StatusMesh mesh(Status... statuses) {
    return new StatusMesh(ValueMesh.of(statuses.length, rank -> statuses[rank]));
  }
}
