package io.rankmesh.report;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.rankmesh.admin.JournalEntry;
import io.rankmesh.admin.ProcExit;
import io.rankmesh.admin.ProcHealth;
import io.rankmesh.admin.WorldEvent;
import io.rankmesh.topology.Incarnation;
import io.rankmesh.topology.ProcAddress;
import io.rankmesh.topology.Shape;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.time.LocalDateTime;
import java.time.ZoneId;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * A journal of a world with one rank, with an event per second from 14:00:00: empty state, created,
 * joined, live, exited, unhealthy, failed, stopped.
 */
class ReplayTest {
  private static final ZoneId ZONE = ZoneId.systemDefault();
  private static final Instant START =
      LocalDateTime.parse("2026-12-24T14:00").atZone(ZONE).toInstant();

  private final Replay replay = new Replay(journal(), ZONE);

  private static List<JournalEntry> journal() {
    ProcHealth exited =
        new ProcHealth.Exited(new ProcExit(new ProcExit.Outcome.Exited(3), List.of()));
    List<WorldEvent> events =
        List.of(
            new WorldEvent.Current(Scenes.snapshot()),
            new WorldEvent.Created(Scenes.TRAIN, Shape.parse("slot=1")),
            new WorldEvent.ProcJoined(
                Scenes.TRAIN.proc(0),
                new Incarnation(1, 1),
                Scenes.NODE,
                7,
                new ProcAddress(Scenes.NODE + "/system/mesh-proc#1")),
            new WorldEvent.Live(Scenes.TRAIN),
            new WorldEvent.ProcLost(Scenes.TRAIN.proc(0), exited),
            new WorldEvent.Unhealthy(Scenes.TRAIN, List.of("one", "two")),
            new WorldEvent.Failed(Scenes.TRAIN, List.of()),
            new WorldEvent.Stopped(Scenes.TRAIN));
    List<JournalEntry> entries = new ArrayList<>();
    for (WorldEvent event : events) {
      entries.add(new JournalEntry(START.plusSeconds(entries.size()), entries.size(), event));
    }
    return entries;
  }

  private String firstLine() {
    return replay.overview().report().text().lines().findFirst().orElse("");
  }

  @Test
  @DisplayName("SY-6: the replay begins at the end, and shows the state after any event")
  void showsEachState() {
    assertThat(firstLine()).isEqualTo("there are no worlds; 1 host, 1 idle");
    replay.moveTo(3);
    assertThat(firstLine()).isEqualTo("train  LIVE  1 of 1 ranks alive");
    replay.moveTo(2);
    assertThat(firstLine()).isEqualTo("train  UNHEALTHY for 1s  1 of 1 ranks alive");
    replay.moveTo(-5);
    assertThat(replay.position()).isZero();
  }

  @Test
  @DisplayName("SY-6: the replay finds failures in both directions")
  void findsFailures() {
    replay.moveTo(0);
    assertThat(replay.moveToFailure(true)).isTrue();
    assertThat(replay.position()).isEqualTo(4);
    assertThat(replay.moveToFailure(true)).isTrue();
    assertThat(replay.moveToFailure(true)).isFalse();
    assertThat(replay.position()).isEqualTo(6);
    assertThat(replay.moveToFailure(false)).isTrue();
    assertThat(replay.position()).isEqualTo(4);
  }

  @Test
  @DisplayName("SY-6: the replay shows the state at a local time, with the events around it")
  void showsTheStateAtATime() {
    replay.moveTo(replay.time("14:00:05.9"));

    assertThat(replay.report().text())
        .isEqualTo(
            """
            2026-12-24 14:00:05.000  event 6 of 8

            train  UNHEALTHY for 0s  0 of 1 ranks alive, 1 lost
            FIRST FAILURE  14:00:04.000  train[0] (slot=0) on 10.0.0.1:25521, pid 7
              exited with code 3
            HOST  10.0.0.1:25521: 1 lost (0)

            1 host

              2026-12-24 14:00:00.000  -               state           there are no worlds
              2026-12-24 14:00:01.000  train           created         shape slot=1
              2026-12-24 14:00:02.000  train           proc joined     train[0], pid 7 on akka://mesh@10.0.0.1:25521
              2026-12-24 14:00:03.000  train           live
              2026-12-24 14:00:04.000  train           proc lost       train[0] exited with code 3
            > 2026-12-24 14:00:05.000  train           unhealthy       one
              2026-12-24 14:00:06.000  train           failed
              2026-12-24 14:00:07.000  train           stopped""");
  }

  @Test
  void understandsTimes() {
    Instant time = START.plusSeconds(3);
    assertThat(List.of("14:00:03", "2026-12-24 14:00:03", "2026-12-24T14:00:03", time.toString()))
        .allSatisfy(text -> assertThat(replay.time(text)).isEqualTo(time));
    assertThatThrownBy(() -> replay.time("noon"))
        .hasMessage("a time must look like 14:03:11 or 2026-12-24 14:03:11, was noon");
  }

  @Test
  void reportsAFileWithoutEvents(@TempDir Path directory) throws IOException {
    Path file = Files.writeString(directory.resolve("notes"), "hello\n");
    assertThatThrownBy(() -> Replay.read(file, ZONE)).hasMessageStartingWith(file + ": ");
  }
}
