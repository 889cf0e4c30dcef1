package io.rankmesh.internal.host.core;

import static io.rankmesh.internal.diagnostics.ChildState.STARTING;
import static io.rankmesh.internal.diagnostics.ChildState.STOPPING;
import static java.time.Duration.ZERO;
import static org.assertj.core.api.Assertions.assertThat;

import io.rankmesh.admin.ProcExit;
import io.rankmesh.admin.ProcExit.Outcome;
import io.rankmesh.admin.ProcExit.Outcome.Exited;
import io.rankmesh.admin.ProcExit.Outcome.Signaled;
import io.rankmesh.admin.ProcTermination;
import io.rankmesh.admin.ProcTermination.Step;
import io.rankmesh.internal.diagnostics.ChildState;
import io.rankmesh.internal.diagnostics.HostProcs.HostProc;
import io.rankmesh.internal.host.core.ChildTable.ExitEffect;
import io.rankmesh.internal.host.core.ChildTable.StopDone;
import io.rankmesh.topology.ProcIncarnation;
import io.rankmesh.topology.WorldId;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class ChildTableTest {
  private static final int KEPT = 100;
  private static final WorldId TRAIN = new WorldId("train");
  private static final WorldId SERVE = new WorldId("serve");
  private static final ProcIncarnation TRAIN0 = new ProcIncarnation(TRAIN.proc(0), 5);
  private static final ProcIncarnation TRAIN1 = new ProcIncarnation(TRAIN.proc(1), 5);
  private static final ProcIncarnation SERVE0 = new ProcIncarnation(SERVE.proc(0), 5);
  private static final ProcExit CLEAN = new ProcExit(new Exited(0), List.of());
  private static final Outcome NEVER_JOINED = new Outcome.NeverJoined(Duration.ofSeconds(60));
  private static final ProcExit GIVEN_UP = new ProcExit(NEVER_JOINED, List.of());
  private static final Instant NOW = Instant.parse("2026-11-21T12:00:00Z");
  private static final ProcExit TERM = new ProcExit(new Signaled(15), List.of());

  private final ChildTable table = new ChildTable(KEPT);

  /** The stage of train[0]. */
  enum Stage {
    UNKNOWN,
    BEGUN,
    STOPPING,
    TERMINATED,
    KILLED,
    ENDED;

    ChildTable table() {
      ChildTable table = new ChildTable(KEPT);
      if (this != UNKNOWN) {
        begin(table, TRAIN0);
        table.launched(TRAIN0, 4711);
      }
      if (compareTo(STOPPING) >= 0) {
        table.stop(Optional.of(new StoppedWorld(TRAIN, Long.MAX_VALUE)));
        if (compareTo(TERMINATED) >= 0) {
          table.stoppingBy(TRAIN0, Step.TERMINATED);
        }
        if (compareTo(KILLED) >= 0) {
          table.stoppingBy(TRAIN0, Step.KILLED);
        }
      }
      if (this == ENDED) {
        table.exited(TRAIN0, CLEAN);
      }
      return table;
    }
  }

  @ParameterizedTest
  @DisplayName("HA-1: each operation has the expected effect in each stage of a proc")
  @CsvSource(
      textBlock =
          """
          # stage,    is there, same incarnation begins, newer begins, its end completes, a stop waits
          UNKNOWN,    false,    true,              true,         ,                  false
          BEGUN,      true,     false,             false,        ,                  true
          STOPPING,   true,     false,             false,        STOPPED,           true
          TERMINATED, true,     false,             false,        TERMINATED,        true
          KILLED,     true,     false,             false,        KILLED,            true
          ENDED,      false,    false,             true,         ,                  false
          """)
  void everyStageAndOperation(
      Stage stage, boolean isThere, boolean again, boolean newer, Step step, boolean waits) {
    ProcIncarnation other = new ProcIncarnation(TRAIN0.id(), 4);
    ProcIncarnation next = new ProcIncarnation(TRAIN0.id(), 6);
    List<StopDone> done =
        step == null
            ? List.of()
            : List.of(
                new StopDone(0, List.of(new ProcTermination(TRAIN0.id(), CLEAN.outcome(), step))));

    assertThat(stage.table().procs()).isEqualTo(isThere ? List.of(TRAIN0) : List.of());
    assertThat(begin(stage.table(), TRAIN0)).isEqualTo(again ? List.of(TRAIN0) : List.of());
    assertThat(begin(stage.table(), next)).isEqualTo(newer ? List.of(next) : List.of());
    assertThat(stage.table().exited(TRAIN0, CLEAN).map(ExitEffect::stops))
        .isEqualTo(isThere ? Optional.of(done) : Optional.empty());
    assertThat(stage.table().exited(other, CLEAN)).isEmpty();
    StoppedWorld train = new StoppedWorld(TRAIN, Long.MAX_VALUE);
    for (Optional<StoppedWorld> scope :
        List.of(Optional.of(train), Optional.<StoppedWorld>empty())) {
      ChildTable stopped = stage.table();
      long stop = stopped.stop(scope);
      assertThat(stopped.awaited(stop)).isEqualTo(waits ? List.of(TRAIN0) : List.of());
      assertThat(stopped.complete().stream().map(StopDone::stop).toList().contains(stop))
          .isEqualTo(!waits);
    }
  }

  @Test
  @DisplayName("HA-1: a running proc is not started again")
  void doesNotStartARunningProcAgain() {
    begin(table, TRAIN0);

    assertThat(begin(table, SERVE0, TRAIN1, TRAIN0, TRAIN1)).containsExactly(SERVE0, TRAIN1);
    assertThat(table.procs()).containsExactly(SERVE0, TRAIN0, TRAIN1);
  }

  @Test
  void theStopOfOneWorldDoesNotWaitForAnother() {
    begin(table, TRAIN0, TRAIN1, SERVE0);
    long stop = table.stop(Optional.of(new StoppedWorld(TRAIN, Long.MAX_VALUE)));

    assertThat(table.launched(SERVE0, 1)).contains(ChildState.RUNNING);
    assertThat(end(SERVE0, CLEAN)).isEmpty();
    assertThat(end(TRAIN1, TERM)).isEmpty();
    assertThat(end(TRAIN0, CLEAN))
        .containsExactly(
            new StopDone(
                stop,
                List.of(
                    new ProcTermination(TRAIN1.id(), TERM.outcome(), Step.STOPPED),
                    new ProcTermination(TRAIN0.id(), CLEAN.outcome(), Step.STOPPED))));
    assertThat(table.complete()).isEmpty();
  }

  @Test
  void theStopOfAllWaitsForEveryWorld() {
    begin(table, TRAIN0, SERVE0);
    long stop = table.stop(Optional.empty());

    assertThat(end(TRAIN0, CLEAN)).isEmpty();
    assertThat(end(SERVE0, CLEAN)).extracting(StopDone::stop).containsExactly(stop);
  }

  @Test
  void concurrentStopsEachReportTheirProcs() {
    begin(table, TRAIN0, SERVE0);
    long train = table.stop(Optional.of(new StoppedWorld(TRAIN, Long.MAX_VALUE)));
    long all = table.stop(Optional.empty());
    ProcTermination trainEnd = new ProcTermination(TRAIN0.id(), CLEAN.outcome(), Step.STOPPED);
    ProcTermination serveEnd = new ProcTermination(SERVE0.id(), TERM.outcome(), Step.STOPPED);

    assertThat(end(TRAIN0, CLEAN)).containsExactly(new StopDone(train, List.of(trainEnd)));
    assertThat(end(SERVE0, TERM)).containsExactly(new StopDone(all, List.of(trainEnd, serveEnd)));
  }

  @Test
  void aRepeatedStopAlsoReportsTheProcsThatHaveExitedSinceTheFirst() {
    begin(table, TRAIN0, TRAIN1, SERVE0);
    Optional<StoppedWorld> train = Optional.of(new StoppedWorld(TRAIN, Long.MAX_VALUE));
    table.stop(Optional.empty());
    table.stop(train);
    table.stoppingBy(TRAIN0, Step.TERMINATED);
    end(TRAIN0, TERM);
    end(SERVE0, CLEAN);
    long repeated = table.stop(train);

    assertThat(end(TRAIN1, CLEAN))
        .contains(
            new StopDone(
                repeated,
                List.of(
                    new ProcTermination(TRAIN0.id(), TERM.outcome(), Step.TERMINATED),
                    new ProcTermination(TRAIN1.id(), CLEAN.outcome(), Step.STOPPED))));
  }

  @Test
  void oneEndCanCompleteTwoStops() {
    begin(table, TRAIN0);
    long first = table.stop(Optional.of(new StoppedWorld(TRAIN, Long.MAX_VALUE)));
    long second = table.stop(Optional.of(new StoppedWorld(TRAIN, Long.MAX_VALUE)));

    assertThat(end(TRAIN0, CLEAN)).extracting(StopDone::stop).containsExactly(first, second);
  }

  @Test
  void aStopWithoutProcsIsCompleteOnce() {
    long stop = table.stop(Optional.of(new StoppedWorld(TRAIN, Long.MAX_VALUE)));

    assertThat(table.complete()).containsExactly(new StopDone(stop, List.of()));
    assertThat(table.complete()).isEmpty();
  }

  @Test
  void awaitsOnlyRunningProcs() {
    begin(table, TRAIN0, TRAIN1, SERVE0);
    long stop = table.stop(Optional.of(new StoppedWorld(TRAIN, Long.MAX_VALUE)));
    end(TRAIN0, CLEAN);

    assertThat(table.awaited(stop)).containsExactly(TRAIN1);
  }

  @Test
  void reportsTheStrongestStepOfTwoStops() {
    begin(table, TRAIN0);
    table.stop(Optional.of(new StoppedWorld(TRAIN, Long.MAX_VALUE)));
    table.stop(Optional.empty());
    table.stoppingBy(TRAIN0, Step.KILLED);
    table.stoppingBy(TRAIN0, Step.TERMINATED);

    assertThat(end(TRAIN0, TERM))
        .flatExtracting(StopDone::exited)
        .extracting(ProcTermination::step)
        .containsExactly(Step.KILLED, Step.KILLED);
  }

  @Test
  void aStopDoesNotWaitForLaterStarts() {
    long stop = table.stop(Optional.of(new StoppedWorld(TRAIN, Long.MAX_VALUE)));
    begin(table, TRAIN0);

    assertThat(table.launched(TRAIN0, 1)).contains(ChildState.RUNNING);
    assertThat(table.complete()).extracting(StopDone::stop).containsExactly(stop);
  }

  @Test
  @DisplayName("SA-21: the end of an older incarnation has no effect")
  void theEndOfAnOlderIncarnationHasNoEffect() {
    begin(table, TRAIN0);
    end(TRAIN0, CLEAN);
    ProcIncarnation again = new ProcIncarnation(TRAIN0.id(), 6);
    begin(table, again);
    long stop = table.stop(Optional.of(new StoppedWorld(TRAIN, Long.MAX_VALUE)));

    assertThat(end(TRAIN0, TERM)).isEmpty();
    assertThat(table.procs()).containsExactly(again);
    assertThat(end(again, CLEAN)).extracting(StopDone::stop).containsExactly(stop);
  }

  @Test
  @DisplayName("SA-21: events of an older incarnation have no effect")
  void eventsOfAnOlderIncarnationHaveNoEffect() {
    begin(table, TRAIN0);
    ProcIncarnation older = new ProcIncarnation(TRAIN0.id(), 4);

    assertThat(table.launched(older, 1)).isEmpty();
    assertThat(table.joined(older)).isFalse();
    assertThat(table.giveUp(older, GIVEN_UP)).isFalse();
    assertThat(table.stoppingBy(older, Step.KILLED)).isFalse();
    assertThat(table.exited(older, CLEAN)).isEmpty();
    assertThat(table.show(NOW)).containsExactly(new HostProc(TRAIN0, STARTING, 0, ZERO, ""));
  }

  @Test
  @DisplayName("SA-19: a host forgets the ended starts of a world when the world has been stopped")
  void forgetsStartsWithTheirWorld() {
    begin(table, TRAIN0, SERVE0);
    end(TRAIN0, CLEAN);
    end(SERVE0, CLEAN);
    for (int rank = 1; rank <= KEPT; rank++) {
      ProcIncarnation other = new ProcIncarnation(SERVE.proc(rank), 5);
      begin(table, other);
      end(other, CLEAN);
    }
    table.stop(Optional.of(new StoppedWorld(TRAIN, Long.MAX_VALUE)));
    begin(table, TRAIN1);
    assertThat(table.hasBegun(TRAIN0)).isTrue();

    table.complete();

    assertThat(table.hasBegun(TRAIN0)).isFalse();
    assertThat(table.hasBegun(TRAIN1)).isTrue();
    assertThat(table.hasBegun(SERVE0)).isTrue();
  }

  @Test
  @DisplayName("SA-21: the late stop of a world spares the procs of a later world of that name")
  void aLateStopSparesTheSuccessor() {
    StoppedWorld earlier = new StoppedWorld(TRAIN, TRAIN0.incarnation());
    begin(table, TRAIN0);
    assertThat(table.hasSuccessor(earlier)).isFalse();
    begin(table, new ProcIncarnation(TRAIN.proc(1), TRAIN0.incarnation() + 1));

    assertThat(table.hasSuccessor(earlier)).isTrue();
    assertThat(table.awaited(table.stop(Optional.of(earlier)))).containsExactly(TRAIN0);
  }

  @Test
  @DisplayName("SA-21: the late stop of a world lets no ended proc of its successor run again")
  void aLateStopKeepsTheHistoryOfTheSuccessor() {
    ChildTable withoutExits = new ChildTable(0);
    begin(withoutExits, TRAIN0);
    withoutExits.launched(TRAIN0, 4711);
    withoutExits.exited(TRAIN0, CLEAN);

    withoutExits.stop(Optional.of(new StoppedWorld(TRAIN, TRAIN0.incarnation() - 1)));
    withoutExits.complete();

    assertThat(begin(withoutExits, TRAIN0)).isEmpty();
  }

  private static List<ProcIncarnation> begin(ChildTable table, ProcIncarnation... procs) {
    return Stream.of(procs).filter(proc -> table.begin(Launches.of(proc, false), NOW)).toList();
  }

  private List<StopDone> end(ProcIncarnation proc, ProcExit exit) {
    table.launched(proc, 4711);
    return table.exited(proc, exit).map(ExitEffect::stops).orElse(List.of());
  }
}
