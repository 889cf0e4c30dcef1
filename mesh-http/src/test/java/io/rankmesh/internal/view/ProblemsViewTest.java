package io.rankmesh.internal.view;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.rankmesh.admin.ProcExit;
import io.rankmesh.admin.ProcExit.Outcome;
import io.rankmesh.admin.ProcHealth;
import io.rankmesh.admin.RankFailure;
import io.rankmesh.admin.WorldCause;
import io.rankmesh.admin.WorldProblems;
import io.rankmesh.admin.WorldSnapshot;
import io.rankmesh.admin.WorldStatus;
import io.rankmesh.internal.rootcause.RootCauses;
import io.rankmesh.topology.Labels;
import io.rankmesh.topology.Shape;
import java.time.Duration;
import java.time.Instant;
import java.time.ZoneOffset;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Test;

class ProblemsViewTest {
  private static final Instant NOON = Instant.parse("2026-11-21T12:00:00.5Z");

  @Test
  @DisplayName("the first failure is shown with its place, and equal ones as one line")
  void showsWhatFailedFirst() {
    assertThat(Rendered.problems(world(new WorldStatus.Unhealthy(NOON)), ZoneOffset.UTC).text())
        .isEqualTo(
            """
            FIRST FAILURE  12:00:00.500  train[5] (host=1,slot=1) on 10.0.0.1:25521, pid 4711
              was killed for memory (signal 9)
              last output:
                step 7
              then 7 more ranks within 800 ms:
                7 × exited with code 1: java.io.IOException: Broken pipe (train[0-4, 6-7])
              3 of 3 restarts used in 5m 0s; the world will be evicted at 12:00:30 unless it recovers\
            """);
  }

  @Test
  @DisplayName("a world that is LIVE again shows from what it has recovered")
  void showsARecoveredWorld() {
    assertThat(Rendered.problems(world(new WorldStatus.Live()), ZoneOffset.UTC).text())
        .startsWith("RECOVERED FROM  12:00:00.500  train[5]")
        .endsWith("(train[0-4, 6-7])");
  }

  @Test
  @DisplayName("problems as JSON have every key")
  void showsProblemsToPrograms() throws Exception {
    JsonNode json =
        new ObjectMapper()
            .readTree(
                Rendered.problems(world(new WorldStatus.Failed()), ZoneOffset.UTC).jsonLine());

    assertThat(json.at("/causes/0/proc").asText()).isEqualTo("train[5]");
    assertThat(json.at("/causes/0/point").asText()).isEqualTo("host=1,slot=1");
    assertThat(json.at("/causes/0/exitCode").asInt()).isEqualTo(137);
    assertThat(json.at("/causes/0/frame").isNull()).isTrue();
    assertThat(json.at("/causes/0/followed/0/count").asInt()).isEqualTo(7);
    assertThat(json.at("/restarts/used").asInt()).isEqualTo(3);
    assertThat(json.at("/keptUntil").asText()).isEqualTo("2026-11-21T12:00:30.500Z");
  }

  @Test
  @DisplayName("lost ranks that can't restart without another host are named")
  void namesRanksWithoutAHost() {
    WorldSnapshot world =
        new WorldSnapshot(
                Scenes.TRAIN,
                Scenes.UNHEALTHY.shape(),
                Scenes.UNHEALTHY.status(),
                Labels.none(),
                List.of(),
                Scenes.UNHEALTHY.procs().subList(1, 2),
                List.of())
            .with(
                new WorldProblems(
                    RootCauses.of(List.of(failure(1, brokenPipe()))).problems(),
                    0,
                    Optional.of(new WorldProblems.Restarts(1, 3, Duration.ofMinutes(5))),
                    Optional.empty()));

    assertThat(Rendered.problems(world, ZoneOffset.UTC).text())
        .endsWith("1 of 3 restarts used in 5m 0s; waiting for a host: train[1]");
    assertThat(Rendered.problems(world, ZoneOffset.UTC).jsonLine())
        .contains("\"withoutHost\":\"1\"");
  }

  @Test
  @DisplayName("SA-12: a world shows the host that it waits for, even if no rank has failed")
  void namesASilentHost() {
    WorldSnapshot failed = world(new WorldStatus.Unhealthy(NOON));
    var silent =
        new WorldCause.SilentHosts(
            List.of("akka://mesh@h:1"), 1, Duration.ofSeconds(157), Duration.ofMinutes(13));

    for (WorldProblems problems : List.of(failed.problems(), WorldProblems.none())) {
      assertThat(
              Rendered.problems(failed.with(problems.with(List.of(silent))), ZoneOffset.UTC).text())
          .contains("host h:1 does not respond", "157 s", "13 min", "`mesh down h:1`");
    }
  }

  @Test
  void namesAHostThatCanNotStartProcesses() {
    var broken = new WorldCause.BrokenHost("akka://mesh@h:1", "its Java is gone");
    WorldSnapshot waiting =
        world(new WorldStatus.Unhealthy(NOON)).with(WorldProblems.none().with(List.of(broken)));

    assertThat(Rendered.problems(waiting, ZoneOffset.UTC).text())
        .contains("host h:1", "its Java is gone");
  }

  private static WorldSnapshot world(WorldStatus status) {
    List<RankFailure> failures = new ArrayList<>();
    for (int rank = 0; rank < 8; rank++) {
      ProcExit killed = new ProcExit(new Outcome.OutOfMemory(), List.of("step 7"));
      failures.add(failure(rank, rank == 5 ? killed : brokenPipe()));
    }
    return new WorldSnapshot(
            Scenes.TRAIN,
            Shape.parse("host=2,slot=4"),
            status,
            Labels.none(),
            List.of(),
            List.of(),
            List.of())
        .with(
            new WorldProblems(
                RootCauses.of(failures).problems(),
                0,
                Optional.of(new WorldProblems.Restarts(3, 3, Duration.ofMinutes(5))),
                Optional.of(NOON.plusSeconds(30))));
  }

  private static ProcExit brokenPipe() {
    return new ProcExit(
        new Outcome.Exited(1),
        List.of("java.io.IOException: Broken pipe", "\tat java.net.Socket.write(Socket.java:1)"));
  }

  private static RankFailure failure(int rank, ProcExit exit) {
    return RankFailure.ofProc(
        Scenes.TRAIN.proc(rank),
        new ProcHealth.Exited(exit),
        rank == 5 ? NOON : NOON.plusMillis(100 * rank + 100),
        Scenes.NODE,
        4711);
  }
}
