package io.rankmesh.internal.client;

import static io.rankmesh.admin.ProcHealth.ConnectionFailure.SUPERSEDED;
import static io.rankmesh.internal.client.Events.ALIVE;
import static io.rankmesh.internal.client.Events.KILLED;
import static io.rankmesh.internal.client.Events.TRAIN;
import static io.rankmesh.internal.client.Events.failed;
import static io.rankmesh.internal.client.Events.failure;
import static io.rankmesh.internal.client.Events.joined;
import static io.rankmesh.internal.client.Events.lost;
import static io.rankmesh.internal.client.Events.proc;
import static org.assertj.core.api.Assertions.assertThat;

import io.rankmesh.admin.ProcHealth;
import io.rankmesh.admin.SystemSnapshot;
import io.rankmesh.admin.SystemSnapshot.EndedWorld;
import io.rankmesh.admin.WorldEvent;
import io.rankmesh.admin.WorldProblems;
import io.rankmesh.admin.WorldSnapshot;
import io.rankmesh.admin.WorldSnapshot.PendingRanks;
import io.rankmesh.admin.WorldSnapshot.ProcInfo;
import io.rankmesh.admin.WorldStatus;
import io.rankmesh.topology.HostId;
import io.rankmesh.topology.Labels;
import io.rankmesh.topology.RankSet;
import io.rankmesh.topology.Shape;
import io.rankmesh.topology.WorldId.WorldUid;
import java.time.Duration;
import java.time.Instant;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Test;

/**
 * Events that a subscriber receives for a repeated state. At first, train[0] and train[1] are
 * alive.
 */
class WorldViewTest {
  private static final WorldStatus LIVE = new WorldStatus.Live();
  private static final WorldStatus UNHEALTHY = new WorldStatus.Unhealthy(Instant.EPOCH);

  private final WorldView known = new WorldView();

  @BeforeEach
  void theFirstStateIsHandedOver() {
    SystemSnapshot first = state(LIVE, proc(0, 1, ALIVE), proc(1, 1, ALIVE));
    assertThat(known.isNewRun(first)).isTrue();
    assertThat(known.apply(first))
        .containsExactly(
            new WorldEvent.Created(TRAIN, WorldUid.NONE, Shape.of(8)),
            Events.joined(0, 1),
            Events.joined(1, 1),
            new WorldEvent.Live(TRAIN));
    assertThat(known.isNewRun(first)).isFalse();
  }

  @Test
  @DisplayName("SA-19: changes that were already received as events are not repeated")
  void knownChangesAreNotRepeated() {
    assertThat(known.apply(state(LIVE, proc(0, 1, ALIVE), proc(1, 1, ALIVE)))).isEmpty();
    learn(lost(1, KILLED));
    learn(new WorldEvent.Unhealthy(TRAIN, WorldProblems.none()));
    learn(joined(1));
    learn(failed(failure(0, "a", "boom", 1)));
    assertThat(
            known.apply(
                state(UNHEALTHY, proc(0, 1, ALIVE, failure(0, "a", "bo..", 1)), proc(1, 2, ALIVE))))
        .isEmpty();
  }

  @Test
  @DisplayName(
      "SA-19: a rank that was restarted between two states is reported as lost, then as joined")
  void aRankThatWasStartedAgain() {
    assertThat(known.apply(state(LIVE, proc(0, 1, ALIVE), proc(1, 2, ALIVE))))
        .containsExactly(lost(1, SUPERSEDED), joined(1));
    assertThat(known.apply(state(LIVE, proc(0, 2, KILLED), proc(1, 2, ALIVE))))
        .containsExactly(lost(0, SUPERSEDED), joined(0), lost(0, KILLED));
  }

  @Test
  @DisplayName("SA-19: a missed join names the host of a proc that has a node of its own")
  void aMissedJoinNamesTheHost() {
    var host = new WorldSnapshot.HostInfo(HostId.of(TRAIN, 0), "h", RankSet.range(0, 2));
    WorldSnapshot train =
        Events.world(List.of()).with(List.of(host), List.of(proc(1, 2, ALIVE)), List.of());

    assertThat(known.apply(new SystemSnapshot(List.of(train), List.of(), "run", 1)))
        .last()
        .extracting(joined -> ((WorldEvent.ProcJoined) joined).host())
        .isEqualTo(Optional.of("h"));
  }

  @Test
  @DisplayName("SA-19, SA-26: a planned restart between two states is not reported as a loss")
  void aMissedPlannedRestart() {
    ProcInfo next = proc(1, 2, ALIVE);
    ProcInfo planned =
        new ProcInfo(
            next.proc(),
            next.incarnation(),
            next.node(),
            next.pid(),
            next.address(),
            next.labels(),
            ALIVE,
            next.failure(),
            List.of(),
            0);

    assertThat(known.apply(state(LIVE, proc(0, 1, ALIVE), planned)))
        .containsExactly(lost(1, new ProcHealth.Restarting()), joined(1));
  }

  @Test
  @DisplayName("SA-19: missed losses, failures and health changes are reported once")
  void missedChangesAreReported() {
    SystemSnapshot now =
        state(
            UNHEALTHY,
            proc(0, 1, ALIVE, failure(0, "a", "boom", 1)),
            proc(1, 1, KILLED),
            proc(2, 1, ALIVE));
    assertThat(known.apply(now))
        .containsExactly(
            failed(failure(0, "a", "boom", 1)),
            lost(1, KILLED),
            Events.joined(2, 1),
            new WorldEvent.Unhealthy(TRAIN, now.worlds().get(0).causes()));
    assertThat(known.apply(now)).isEmpty();
    assertThat(known.apply(state(LIVE, proc(0, 1, ALIVE), proc(1, 2, ALIVE), proc(2, 1, ALIVE))))
        .containsExactly(joined(1), new WorldEvent.Live(TRAIN));
  }

  @Test
  @DisplayName("SA-18: the missed loss of a rank is reported while the rank is being restarted")
  void aMissedLossOfAPendingRank() {
    WorldProblems causes = Events.causes(0, KILLED);
    List<PendingRanks> pending =
        List.of(
            new PendingRanks(TRAIN.proc(0), 1, "starting", Optional.empty(), 1),
            new PendingRanks(TRAIN.proc(1), 1, "has not reported since the takeover"));
    WorldSnapshot world =
        new WorldSnapshot(
            TRAIN, Shape.of(8), UNHEALTHY, Labels.none(), List.of(), List.of(), pending, causes);
    SystemSnapshot now = new SystemSnapshot(List.of(world), List.of(), "run", 2);

    assertThat(known.apply(now))
        .containsExactly(
            lost(0, causes.first().orElseThrow().health()),
            new WorldEvent.Unhealthy(TRAIN, causes));
    assertThat(known.apply(now)).isEmpty();
  }

  @Test
  @DisplayName("SA-26: a missed planned change is not reported as a failure, but one during it is")
  void aMissedUpdate() {
    SystemSnapshot updating = state(new WorldStatus.Updating(), proc(0, 1, ALIVE));

    assertThat(known.apply(updating)).containsExactly(new WorldEvent.Updating(TRAIN));
    assertThat(known.apply(updating)).isEmpty();
    assertThat(known.apply(state(UNHEALTHY, proc(0, 1, KILLED))))
        .last()
        .isInstanceOf(WorldEvent.Unhealthy.class);
  }

  @Test
  @DisplayName("SA-19: missed creations and terminations of worlds are reported")
  void missedWorldsAreReported() {
    SystemSnapshot none = new SystemSnapshot(List.of(), List.of(), "run", 1);
    assertThat(known.apply(none)).containsExactly(new WorldEvent.Stopped(TRAIN));
    assertThat(known.apply(none)).isEmpty();
    assertThat(known.apply(state(LIVE, proc(1, 2, ALIVE))))
        .containsExactly(
            new WorldEvent.Created(TRAIN, WorldUid.NONE, Shape.of(8)),
            joined(1),
            new WorldEvent.Live(TRAIN));
    learn(new WorldEvent.Evicted(TRAIN, WorldProblems.none()));
    assertThat(known.apply(none)).isEmpty();
  }

  @Test
  @DisplayName("SA-18: the state of another run replaces the previous state")
  void anotherRunReplacesTheState() {
    SystemSnapshot another = new SystemSnapshot(List.of(), List.of(), "another run", 1);
    assertThat(known.isNewRun(another)).isTrue();
    assertThat(known.apply(another)).isEmpty();
    assertThat(known.apply(state(LIVE, proc(0, 1, ALIVE)))).contains(Events.joined(0, 1));
  }

  @Test
  @DisplayName("AM-7: only the latest failed actors are kept")
  void theLatestFailuresAreKept() {
    for (int i = 0; i <= WorldView.MAX_FAILURES; i++) {
      learn(failed(failure(0, "a" + i, "boom", i)));
    }
    assertThat(known.failures(TRAIN))
        .hasSize(WorldView.MAX_FAILURES)
        .first()
        .isEqualTo(failed(failure(0, "a1", "boom", 1)));
  }

  @Test
  @DisplayName("SA-18: the missed end of a world is reported once, with its exits and its causes")
  void aMissedEvictionIsReported() {
    var evicted = new WorldEvent.Evicted(TRAIN, WorldProblems.none());
    WorldSnapshot last =
        new WorldSnapshot(
            TRAIN,
            WorldUid.random(),
            Shape.of(8),
            LIVE,
            Labels.none(),
            List.of(),
            List.of(proc(1, 1, KILLED)),
            List.of(),
            WorldProblems.none(),
            false,
            Duration.ZERO,
            Map.of());
    SystemSnapshot now =
        new SystemSnapshot(
            List.of(),
            List.of(),
            List.of(),
            "run",
            2,
            Optional.empty(),
            List.of(new EndedWorld(last, evicted)));

    assertThat(known.apply(now)).containsExactly(lost(1, KILLED), evicted);
    assertThat(known.apply(now)).isEmpty();
  }

  @Test
  @DisplayName("SA-18: ranks that have ended during an outage are reported once")
  void exitsWithoutAJoinAreReported() {
    WorldSnapshot train =
        state(LIVE)
            .worlds()
            .get(0)
            .with(
                List.of(),
                List.of(),
                List.of(new PendingRanks(TRAIN.proc(0), 2, "lost", Optional.of(KILLED), 0)));
    SystemSnapshot now = new SystemSnapshot(List.of(train), List.of(), "run", 2);
    learn(lost(0, KILLED));

    assertThat(known.apply(now)).containsExactly(lost(1, KILLED));
    assertThat(known.apply(now)).isEmpty();
  }

  @Test
  @DisplayName("SA-18: another uid under the same name is another world")
  void anotherUidEndsTheKnownWorld() {
    learn(new WorldEvent.Created(TRAIN, WorldUid.random(), Shape.of(8)));

    assertThat(known.apply(state(LIVE)))
        .extracting(change -> change.getClass().getSimpleName())
        .containsExactly("Stopped", "Created", "Live");
  }

  private void learn(WorldEvent event) {
    known.apply((WorldEvent.Change) event);
  }

  private static SystemSnapshot state(WorldStatus status, ProcInfo... procs) {
    WorldSnapshot train =
        new WorldSnapshot(
            TRAIN, Shape.of(8), status, Labels.none(), List.of(), Arrays.asList(procs), List.of());
    return new SystemSnapshot(List.of(train), List.of(), "run", 1);
  }
}
