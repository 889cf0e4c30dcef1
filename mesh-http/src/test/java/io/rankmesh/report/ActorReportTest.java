package io.rankmesh.report;

import static org.assertj.core.api.Assertions.assertThat;

import io.rankmesh.Reply;
import io.rankmesh.StopReport.Outcome;
import io.rankmesh.actor.FailureKind;
import io.rankmesh.actor.Status;
import io.rankmesh.admin.MeshCommands;
import io.rankmesh.topology.ProcId;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Test;

class ActorReportTest {
  private static final ProcId FIRST = Scenes.TRAIN.proc(0);
  private static final ProcId SECOND = Scenes.TRAIN.proc(1);
  private static final ProcId THIRD = Scenes.TRAIN.proc(2);

  private final ActorReport actor = new ActorReport(Scenes.TRAIN, "c", MeshCommands.DEFAULTS);

  @Test
  @DisplayName("AM-2: the report of a spawn has a row per rank and no problems")
  void showsStartedActors() {
    Report report = actor.started("counter", List.of(FIRST.actor("c", 0), SECOND.actor("c", 0)));

    assertThat(report.text())
        .isEqualTo(
            """
            PROC      ACTOR        STATUS
            train[0]  c (counter)  RUNNING
            train[1]  c (counter)  RUNNING""");
    assertThat(report.problems()).isEmpty();
    assertThat(report.jsonLine())
        .startsWith(
            "{'world':'train','name':'c','ranks':[{'proc':'train[0]','rank':0,'type':'counter',"
                .concat("'status':'RUNNING','cause':null,'activity':null,'asOf':null},")
                .replace('\'', '"'));
  }

  @Test
  @DisplayName("PA-5: the report of a stop distinguishes stopped, running and unknown actors")
  void showsStoppedActors() {
    Report report =
        actor.stopped(
            new TreeMap<>(
                Map.of(
                    FIRST, new Reply.Value<>(Outcome.STOPPED),
                    SECOND, new Reply.Value<>(Outcome.STILL_RUNNING),
                    THIRD, new Reply.Value<>(Outcome.NOT_RUNNING))));

    assertThat(report.text())
        .isEqualTo(
            """
            PROC      ACTOR  STATUS
            train[0]  c      STOPPED
            train[1]  c      TIMEOUT: still running; see `mesh tree 'train[1]'`
            train[2]  c      NOT_EXIST: was not running""");
    assertThat(report.problems())
        .containsExactly(
            """
            world train: can't stop c:
              train[1].c: still running; see `mesh tree 'train[1]'`
              train[2].c: was not running""");
  }

  @Test
  @DisplayName("PA-5: an actor that was interrupted has stopped, which is no problem")
  void showsInterruptedActors() {
    Report report = actor.stopped(Map.of(FIRST, new Reply.Value<>(Outcome.ABORTED)));

    assertThat(report.text()).endsWith("train[0]  c      STOPPED, interrupted after the timeout");
    assertThat(report.problems()).isEmpty();
  }

  @Test
  @DisplayName("PA-18: the status of an actor has its type, failure and activity")
  void showsTheStatusOfActors() {
    Report report =
        actor.status(
            new TreeMap<>(
                Map.of(
                    FIRST,
                    new Reply.Value<>(Inspections.actor("c", new Status.Failed("boom"), "")),
                    SECOND,
                    new Reply.Value<>(
                        Inspections.actor("c", new Status.Running(), "handling Learn for 12 s")),
                    THIRD,
                    new Reply.Failure<>(FailureKind.PROC_LOST, "train[2]: no reply within 2 s"))));

    assertThat(report.text())
        .isEqualTo(
            """
            PROC      ACTOR        STATUS
            train[0]  c (learner)  FAILED: boom
            train[1]  c (learner)  RUNNING, handling Learn for 12 s
            train[2]  c            UNKNOWN: train[2]: no reply within 2 s""");
    assertThat(report.problems())
        .containsExactly(
            """
            world train: c has failed or is unknown on some ranks:
              train[0].c: failed: boom
              train[2]: no reply within 2 s""");
  }
}
