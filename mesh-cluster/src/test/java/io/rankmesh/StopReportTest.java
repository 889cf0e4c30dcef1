package io.rankmesh;

import static io.rankmesh.internal.client.Events.KILLED;
import static io.rankmesh.internal.client.Events.rank;
import static org.assertj.core.api.Assertions.assertThat;

import io.rankmesh.StopReport.Outcome;
import io.rankmesh.actor.FailureCause;
import io.rankmesh.topology.ActorId;
import io.rankmesh.topology.ProcId;
import io.rankmesh.topology.ValueMesh;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Test;

class StopReportTest {
  @Test
  @DisplayName(
      "AM-6: a stop report contains the outcome of each rank, with reasons for unexpected ones")
  void containsTheOutcomeOfEachRank() {
    String loss = "proc %s %s\n  so %s cannot reply".formatted(rank(3), KILLED, actor(3));
    StopReport report =
        StopReport.of(
            mesh(
                List.of(
                    value(Outcome.STOPPED),
                    value(Outcome.STOPPED),
                    value(Outcome.ABORTED),
                    new Reply.Failure<>(
                        3,
                        new FailureCause.ProcLost(
                            ProcId.parse("train[3]"), "was killed by signal 9"),
                        loss),
                    value(Outcome.NOT_RUNNING),
                    new Reply.Failure<>(
                        5,
                        new FailureCause.NoReply("did not reply"),
                        "train[5]: did not reply within 10000 ms"),
                    value(Outcome.STILL_RUNNING))),
            StopReportTest::actor,
            Duration.ofSeconds(5));

    assertThat(report.ranks().values())
        .containsExactly(
            Outcome.STOPPED,
            Outcome.STOPPED,
            Outcome.ABORTED,
            Outcome.KILLED,
            Outcome.NOT_RUNNING,
            Outcome.NO_REPLY,
            Outcome.STILL_RUNNING);
    assertThat(report)
        .hasToString(
            """
            ranks 0-1 stopped, rank 2 aborted, rank 3 killed, rank 4 was not running, rank 5 did \
            not reply, rank 6 still running
              proc train[3] was killed by signal 9
                so train[3].a[0] cannot reply
              train[5]: did not reply within 10000 ms
              train[6].a[0]: was interrupted after 5000 ms but is still running\
            """);
    assertThat(report.isComplete()).isFalse();
  }

  @Test
  @DisplayName("AM-6: a million equal outcomes are one run, and the text stays short")
  void equalOutcomesAreOneRun() {
    StopReport report =
        StopReport.of(
            ValueMesh.filled(1_000_000, value(Outcome.STOPPED)),
            StopReportTest::actor,
            Duration.ofSeconds(5));

    assertThat(report.ranks().runs()).hasSize(1);
    assertThat(report).hasToString("ranks 0-999999 stopped");
    assertThat(report.isComplete()).isTrue();
    assertThat(new StopReport(report.ranks(), Collections.nCopies(50, "why")).toString())
        .endsWith("\n  and 30 more");
  }

  private static ValueMesh<Reply<Outcome>> mesh(List<Reply<Outcome>> answers) {
    return ValueMesh.of(answers.size(), answers::get);
  }

  private static Reply<Outcome> value(Outcome result) {
    return new Reply.Value<>(result);
  }

  private static ActorId actor(int rank) {
    return rank(rank).actor("a", 0);
  }
}
