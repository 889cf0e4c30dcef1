package io.rankmesh.internal.view;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.ObjectMapper;
import io.rankmesh.admin.FailedActor;
import io.rankmesh.admin.ProcExit;
import io.rankmesh.admin.ProcHealth;
import io.rankmesh.admin.WorldCause;
import io.rankmesh.admin.WorldEvent;
import io.rankmesh.admin.WorldProblems;
import io.rankmesh.admin.WorldSnapshot;
import io.rankmesh.admin.WorldStatus;
import io.rankmesh.topology.Incarnation;
import io.rankmesh.topology.Labels;
import io.rankmesh.topology.ProcAddress;
import io.rankmesh.topology.Shape;
import io.rankmesh.topology.WorldUid;
import java.time.Instant;
import java.time.ZoneOffset;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Test;

class EventViewTest {
  private static final Instant NOON = Instant.parse("2026-11-21T12:00:00.5Z");

  @Test
  @DisplayName("SA-18: the state has one line per world as text, and one line as JSON")
  void showsTheState() {
    Rendered state =
        report(new WorldEvent.Current(Scenes.snapshot(Scenes.AWAITING, Scenes.UNHEALTHY)));

    assertThat(state.text())
        .isEqualTo(
            """
            12:00:00.500  a               state           AWAITING_CREATION, shape unknown, 0 of ? procs alive
            12:00:00.500  train           state           UNHEALTHY, shape host=1,slot=3, 1 of 3 procs alive\
            """);
    assertThat(state.jsonLine())
        .startsWith(
            "{\"event\":\"current\",\"time\":\"2026-11-21T12:00:00.500Z\",\"execution\":\"run-1\","
                + "\"worlds\":[{\"name\":\"a\",");
  }

  @Test
  @DisplayName("SA-18: a world whose programs have exited has no procs alive")
  void showsAnEndedWorld() {
    WorldSnapshot ended =
        new WorldSnapshot(
            Scenes.TRAIN,
            Shape.of(2),
            new WorldStatus.Completed(),
            Labels.none(),
            List.of(),
            List.of(),
            List.of());

    assertThat(report(new WorldEvent.Current(Scenes.snapshot(ended))).text())
        .isEqualTo("12:00:00.500  train           state           COMPLETED, shape d0=2");
  }

  @Test
  @DisplayName("SA-18: a lost proc is reported with its exit and its last stderr lines")
  void showsALostProc() throws Exception {
    Rendered lost =
        report(
            new WorldEvent.ProcLost(
                Scenes.TRAIN.proc(1),
                new ProcHealth.Exited(
                    new ProcExit(new ProcExit.Outcome.Exited(3), List.of("no license")))));

    assertThat(lost.text())
        .isEqualTo(
            "12:00:00.500  train           proc lost       train[1] exited with code 3; last lines"
                + " of stderr:\n  no license");
    assertThat(new ObjectMapper().readTree(lost.jsonLine()))
        .isEqualTo(
            new ObjectMapper()
                .readTree(
                    """
                    {"event": "procLost", "time": "2026-11-21T12:00:00.500Z", "world": "train",
                     "proc": "train[1]", "rank": 1, "health": "EXITED",
                     "cause": "exited with code 3", "stderr": ["no license"]}
                    """));
  }

  @Test
  @DisplayName("SA-10, SA-18: a failed actor is reported with its proc, the cause and the time")
  void showsAFailedActor() throws Exception {
    FailedActor failed =
        new FailedActor(Scenes.TRAIN.proc(1).actor("c", 0), "Exception: boom", Instant.EPOCH);
    Rendered report = report(new WorldEvent.ActorFailed(failed));

    assertThat(report.text())
        .isEqualTo(
            "12:00:00.500  train           actor failed    train[1].c[0] failed: Exception: boom");
    assertThat(new ObjectMapper().readTree(report.jsonLine()))
        .isEqualTo(
            new ObjectMapper()
                .readTree(
                    """
                    {"event": "actorFailed", "time": "2026-11-21T12:00:00.500Z", "world": "train",
                     "actor": "train[1].c[0]", "proc": "train[1]", "rank": 1,
                     "cause": "Exception: boom", "at": "1970-01-01T00:00:00Z"}
                    """));
  }

  @Test
  @DisplayName("SA-18: every event has its own keys")
  void showsEveryOtherEvent() {
    assertThat(keys(new WorldEvent.Created(Scenes.TRAIN, new WorldUid("1"), Shape.of(2))))
        .endsWith("\"world\":\"train\",\"shape\":\"d0=2\",\"size\":2}");
    assertThat(
            keys(
                new WorldEvent.ProcJoined(
                    Scenes.TRAIN.proc(0),
                    new Incarnation(1, 1),
                    Scenes.NODE,
                    7,
                    new ProcAddress("a"),
                    Optional.empty())))
        .startsWith("{\"event\":\"procJoined\"")
        .endsWith("\"proc\":\"train[0]\",\"rank\":0,\"pid\":7,\"node\":\"" + Scenes.NODE + "\"}");
    assertThat(keys(new WorldEvent.Checkpointed(Scenes.TRAIN.proc(0), "step 7")))
        .startsWith("{\"event\":\"checkpointed\"")
        .endsWith("\"proc\":\"train[0]\",\"rank\":0,\"checkpoint\":\"step 7\"}");
    WorldProblems causes =
        WorldProblems.none()
            .with(List.of(new WorldCause.JobFailed("a"), new WorldCause.JobFailed("b")));
    assertThat(keys(new WorldEvent.Live(Scenes.TRAIN))).endsWith("\"world\":\"train\"}");
    assertThat(keys(new WorldEvent.Stopped(Scenes.TRAIN))).endsWith("\"world\":\"train\"}");
    assertThat(keys(new WorldEvent.Unhealthy(Scenes.TRAIN, causes)))
        .endsWith("\"causes\":[\"a\",\"b\"]}");
    assertThat(report(new WorldEvent.Evicted(Scenes.TRAIN, causes)).text())
        .isEqualTo("12:00:00.500  train           evicted         a\n  b");
    assertThat(report(new WorldEvent.Live(Scenes.TRAIN)).text())
        .isEqualTo("12:00:00.500  train           live");
  }

  private static String keys(WorldEvent event) {
    return report(event).jsonLine();
  }

  private static Rendered report(WorldEvent event) {
    return Rendered.of(EventView.of(event, NOON), view -> TextRenderer.event(view, ZoneOffset.UTC));
  }
}
