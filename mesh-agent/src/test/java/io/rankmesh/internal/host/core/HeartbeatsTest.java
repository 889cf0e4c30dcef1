package io.rankmesh.internal.host.core;

import static org.assertj.core.api.Assertions.assertThat;

import io.rankmesh.topology.ProcId;
import io.rankmesh.topology.ProcIncarnation;
import java.util.List;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Test;

class HeartbeatsTest {
  private static final ProcIncarnation PROC = new ProcIncarnation(ProcId.parse("train[0]"), 1);
  private static final ProcIncarnation OTHER = new ProcIncarnation(ProcId.parse("train[1]"), 1);
  private final Heartbeats heartbeats = new Heartbeats(2, 4);

  @Test
  @DisplayName("a proc is unreachable after some unanswered heartbeats, and lost after more")
  void silenceHasTwoStages() {
    heartbeats.add(PROC);
    heartbeats.add(OTHER);

    for (int beat = 1; beat <= 5; beat++) {
      Heartbeats.Silent silent = heartbeats.next();
      assertThat(silent.unreachable())
          .isEqualTo(beat == 3 || beat == 4 ? List.of(PROC) : List.of());
      assertThat(silent.lost()).isEqualTo(beat == 5 ? List.of(PROC) : List.of());
      assertThat(heartbeats.isResponsive(PROC)).isEqualTo(beat < 3);
      assertThat(heartbeats.received(OTHER)).isFalse();
    }
  }

  @Test
  @DisplayName("an answer ends the silence, and is news only if the proc was unreachable")
  void anAnswerEndsTheSilence() {
    heartbeats.add(PROC);
    heartbeats.next();
    assertThat(heartbeats.received(PROC)).isFalse();
    heartbeats.next();
    heartbeats.next();
    heartbeats.next();
    assertThat(heartbeats.received(PROC)).isTrue();
    assertThat(heartbeats.next().unreachable()).isEmpty();
  }

  @Test
  @DisplayName("a proc that has ended, or was never known, is not reachable and not lost")
  void anEndedProcIsForgotten() {
    heartbeats.add(PROC);
    heartbeats.remove(PROC);

    assertThat(heartbeats.received(PROC)).isFalse();
    assertThat(heartbeats.isResponsive(PROC)).isFalse();
    assertThat(heartbeats.next()).isEqualTo(new Heartbeats.Silent(List.of(), List.of()));
  }
}
