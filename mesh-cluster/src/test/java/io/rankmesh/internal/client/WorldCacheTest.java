package io.rankmesh.internal.client;

import static io.rankmesh.internal.client.Events.ALIVE;
import static io.rankmesh.internal.client.Events.KILLED;
import static io.rankmesh.internal.client.Events.TRAIN;
import static io.rankmesh.internal.client.Events.failed;
import static io.rankmesh.internal.client.Events.failure;
import static io.rankmesh.internal.client.Events.joined;
import static io.rankmesh.internal.client.Events.lost;
import static io.rankmesh.internal.client.Events.proc;
import static org.assertj.core.api.Assertions.assertThat;

import io.rankmesh.admin.EndedWorld;
import io.rankmesh.admin.PendingRanks;
import io.rankmesh.admin.ProcHealth;
import io.rankmesh.admin.ProcInfo;
import io.rankmesh.admin.SystemSnapshot;
import io.rankmesh.admin.WorldEvent;
import io.rankmesh.admin.WorldProblems;
import io.rankmesh.admin.WorldSnapshot;
import io.rankmesh.admin.WorldStatus;
import io.rankmesh.internal.cache.CachedRank;
import io.rankmesh.internal.cache.TerminationCause;
import io.rankmesh.internal.cache.WorldCache;
import io.rankmesh.internal.cache.WorldDiff;
import io.rankmesh.internal.protocol.WorldUpdate;
import io.rankmesh.internal.protocol.WorldUpdate.Version;
import io.rankmesh.topology.Labels;
import io.rankmesh.topology.RankSet;
import io.rankmesh.topology.Shape;
import io.rankmesh.topology.WorldUid;
import java.time.Duration;
import java.time.Instant;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.IntStream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Test;

/**
 * Events that a subscriber receives for a repeated state. At first, train[0] and train[1] are
 * alive.
 */
class WorldCacheTest {
  private static final WorldStatus LIVE = new WorldStatus.Live();
  private static final WorldStatus UNHEALTHY = new WorldStatus.Unhealthy(Instant.EPOCH);

  private static final ProcHealth SUPERSEDED = new ProcHealth.Superseded();
  private static final WorldUid UID = new WorldUid("first");

  private final WorldCache known = new WorldCache();
  private final WorldScript script =
      new WorldScript(state(LIVE, proc(0, 1, ALIVE), proc(1, 1, ALIVE)).worlds().get(0));

  @BeforeEach
  void theFirstStateIsHandedOver() {
    SystemSnapshot first = state(LIVE, proc(0, 1, ALIVE), proc(1, 1, ALIVE));
    assertThat(list(first))
        .containsExactly(
            new WorldEvent.Created(TRAIN, UID, Shape.of(8)),
            Events.joined(0, 1),
            Events.joined(1, 1),
            new WorldEvent.Live(TRAIN));
  }

  @Test
  @DisplayName("SA-19: changes that were already received as events are not repeated")
  void knownChangesAreNotRepeated() {
    assertThat(list(state(LIVE, proc(0, 1, ALIVE), proc(1, 1, ALIVE)))).isEmpty();
    learn(lost(1, KILLED));
    learn(new WorldEvent.Unhealthy(TRAIN, WorldProblems.none()));
    learn(joined(1));
    learn(failed(failure(0, "a", "boom", 1)));
    assertThat(
            list(
                state(UNHEALTHY, proc(0, 1, ALIVE, failure(0, "a", "bo..", 1)), proc(1, 2, ALIVE))))
        .isEmpty();
  }

  @Test
  @DisplayName(
      "SA-19: a rank that was restarted between two states is reported as lost, then as joined")
  void aRankThatWasStartedAgain() {
    assertThat(list(state(LIVE, proc(0, 1, ALIVE), proc(1, 2, ALIVE))))
        .containsExactly(lost(1, SUPERSEDED), joined(1));
    assertThat(list(state(LIVE, proc(0, 2, KILLED), proc(1, 2, ALIVE))))
        .containsExactly(lost(0, SUPERSEDED), joined(0), lost(0, KILLED));
  }

  @Test
  @DisplayName("SA-19: a missed join names the host of a proc that has a node of its own")
  void aMissedJoinNamesTheHost() {
    ProcInfo proc = proc(1, 2, ALIVE);
    ProcInfo hosted =
        new ProcInfo(
            proc.proc(),
            proc.incarnation(),
            "n",
            100,
            proc.address(),
            Labels.none(),
            ALIVE,
            Optional.empty(),
            List.of(),
            0,
            Optional.of("h"),
            false);

    assertThat(list(state(LIVE, hosted)))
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
            0,
            Optional.empty(),
            false);

    assertThat(list(state(LIVE, proc(0, 1, ALIVE), planned)))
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
    assertThat(list(now))
        .containsExactly(
            failed(failure(0, "a", "boom", 1)),
            lost(1, KILLED),
            Events.joined(2, 1),
            new WorldEvent.Unhealthy(TRAIN, now.worlds().get(0).causes()));
    assertThat(list(now)).isEmpty();
    assertThat(list(state(LIVE, proc(0, 1, ALIVE), proc(1, 2, ALIVE), proc(2, 1, ALIVE))))
        .containsExactly(joined(1), new WorldEvent.Live(TRAIN));
  }

  @Test
  @DisplayName("SA-18: the missed loss of a rank is reported while the rank is being restarted")
  void aMissedLossOfAPendingRank() {
    WorldProblems causes = Events.causes(0, KILLED);
    List<PendingRanks> pending =
        List.of(
            new PendingRanks(TRAIN.proc(0), 1, "starting", Optional.empty(), 1, 0),
            new PendingRanks(TRAIN.proc(1), 1, "has not reported since the takeover"));
    WorldSnapshot world =
        state(UNHEALTHY).worlds().get(0).with(List.of(), List.of(), pending).with(causes);
    SystemSnapshot now = new SystemSnapshot(List.of(world), List.of(), "run", 2);

    assertThat(list(now))
        .containsExactly(
            lost(0, causes.first().orElseThrow().health()),
            new WorldEvent.Unhealthy(TRAIN, causes));
    assertThat(list(now)).isEmpty();
  }

  @Test
  @DisplayName("SA-26: a missed planned change is not reported as a failure, but one during it is")
  void aMissedUpdate() {
    SystemSnapshot updating = state(new WorldStatus.Updating(), proc(0, 1, ALIVE));

    assertThat(list(updating)).containsExactly(new WorldEvent.Updating(TRAIN));
    assertThat(list(updating)).isEmpty();
    assertThat(list(state(UNHEALTHY, proc(0, 1, KILLED))))
        .last()
        .isInstanceOf(WorldEvent.Unhealthy.class);
  }

  @Test
  @DisplayName("SA-19: missed creations and terminations of worlds are reported")
  void missedWorldsAreReported() {
    SystemSnapshot none = new SystemSnapshot(List.of(), List.of(), "run", 1);
    assertThat(list(none)).containsExactly(new WorldEvent.Stopped(TRAIN));
    assertThat(list(none)).isEmpty();
    assertThat(list(state(LIVE, proc(1, 2, ALIVE))))
        .containsExactly(
            new WorldEvent.Created(TRAIN, UID, Shape.of(8)), joined(1), new WorldEvent.Live(TRAIN));
    learn(new WorldEvent.Evicted(TRAIN, WorldProblems.none()));
    assertThat(list(none)).isEmpty();
  }

  @Test
  @DisplayName("SA-18: the state of another mesh replaces the previous state")
  void anotherMeshReplacesTheState() {
    SystemSnapshot another = new SystemSnapshot(List.of(), List.of(), "another mesh", 0);

    WorldCache.Applied update =
        known.apply(new WorldUpdate.State(new Version(0, 0), another, false)).orElseThrow();

    assertThat(update.events()).singleElement().isEqualTo(new WorldEvent.Current(another));
    assertThat(update.diffs())
        .singleElement()
        .matches(
            diff -> diff.after().end().equals(Optional.of(new TerminationCause.Forgotten(true))));
  }

  @Test
  @DisplayName("SA-18: a confirmed state replaces a copy of a later epoch")
  void aConfirmedStateReplacesALaterCopy() {
    SystemSnapshot old = state(LIVE, proc(0, 1, ALIVE), proc(1, 1, ALIVE));
    known.apply(new WorldUpdate.State(new Version(9, 0), old, false));

    known.apply(new WorldUpdate.State(new Version(2, 0), old, true));

    assertThat(known.version()).hasValue(new Version(2, 0));
  }

  @Test
  @DisplayName(
      "SA-18: a change after a gap is ignored, and so is all that a former control plane sends")
  void onlyTheNextVersionIsApplied() {
    WorldUpdate.Delta loss = script.apply(lost(1, KILLED));
    SystemSnapshot old = state(LIVE, proc(0, 1, ALIVE), proc(1, 1, ALIVE));

    assertThat(known.apply(new WorldUpdate.Next(new Version(1, 1), new Version(1, 2), loss)))
        .isEmpty();
    assertThat(known.apply(new WorldUpdate.Bookmark(new Version(1, 2), 1))).isEmpty();
    assertThat(known.apply(new WorldUpdate.State(new Version(2, 0), old, false))).isPresent();
    assertThat(known.apply(new WorldUpdate.Next(new Version(1, 0), new Version(1, 1), loss)))
        .isEmpty();
    assertThat(known.apply(new WorldUpdate.State(new Version(1, 5), old, false))).isEmpty();
    assertThat(
            known
                .apply(new WorldUpdate.Next(new Version(2, 0), new Version(2, 1), loss))
                .orElseThrow()
                .changes())
        .containsExactly(lost(1, KILLED));
  }

  @Test
  @DisplayName("the change of one rank leaves the other ranks of a large world untouched")
  void aChangeSharesTheOtherRanks() {
    list(
        state(
            LIVE,
            IntStream.range(0, 100_000)
                .mapToObj(rank -> proc(rank, 1, ALIVE))
                .toArray(ProcInfo[]::new)));

    WorldDiff diff = known.apply(script.apply(lost(1, KILLED))).diffs().get(0);

    assertThat(diff.ranks()).isEqualTo(RankSet.range(1, 2));
    assertThat(diff.after().notAlive()).hasSize(1);
    assertThat(diff.after().rank(99_999)).isSameAs(diff.before().rank(99_999));
  }

  @Test
  @DisplayName("AM-7: only the latest failed actors of a proc are kept")
  void theLatestFailuresAreKept() {
    for (int i = 0; i <= CachedRank.MAX_FAILURES; i++) {
      script.apply(failed(failure(0, "a" + i, "boom", i)));
    }
    assertThat(script.state().rank(0).failures())
        .hasSize(CachedRank.MAX_FAILURES)
        .first()
        .isEqualTo(failure(0, "a1", "boom", 1));
  }

  @Test
  @DisplayName("SA-18: the missed end of a world is reported once, with its exits and its causes")
  void aMissedEvictionIsReported() {
    var evicted = new WorldEvent.Evicted(TRAIN, WorldProblems.none());
    WorldSnapshot last =
        new WorldSnapshot(
            TRAIN,
            UID,
            Shape.of(8),
            LIVE,
            Labels.none(),
            List.of(),
            List.of(),
            List.of(proc(1, 1, KILLED)),
            List.of(),
            WorldProblems.none(),
            false,
            Duration.ZERO,
            Map.of(),
            false,
            /* replicas= */ Optional.empty());
    SystemSnapshot now =
        new SystemSnapshot(
            List.of(),
            List.of(),
            List.of(),
            "run",
            2,
            Optional.empty(),
            List.of(new EndedWorld(last, evicted)));

    assertThat(list(now)).containsExactly(lost(1, KILLED), evicted);
    assertThat(list(now)).isEmpty();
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
                List.of(new PendingRanks(TRAIN.proc(0), 2, "lost", Optional.of(KILLED), 1, 1)));
    SystemSnapshot now = new SystemSnapshot(List.of(train), List.of(), "run", 2);
    learn(lost(0, KILLED));

    assertThat(list(now)).containsExactly(lost(1, KILLED));
    assertThat(list(now)).isEmpty();
  }

  @Test
  @DisplayName("SA-18: another uid under the same name is another world")
  void anotherUidEndsTheKnownWorld() {
    assertThat(list(new SystemSnapshot(List.of(Events.world()), List.of(), "run", 1)))
        .extracting(change -> change.getClass().getSimpleName())
        .containsExactly("Stopped", "Created", "Live");
  }

  private void learn(WorldEvent.Change event) {
    known.apply(script.apply(event));
  }

  private List<WorldEvent.Change> list(SystemSnapshot state) {
    return known
        .apply(new WorldUpdate.State(new Version(state.epoch(), 0), state, false))
        .orElseThrow()
        .changes();
  }

  private static SystemSnapshot state(WorldStatus status, ProcInfo... procs) {
    WorldSnapshot train =
        new WorldSnapshot(
            TRAIN,
            UID,
            Shape.of(8),
            status,
            Labels.none(),
            List.of(),
            List.of(),
            Arrays.asList(procs),
            List.of(),
            WorldProblems.none(),
            false,
            Duration.ZERO,
            Map.of(),
            false,
            /* replicas= */ Optional.empty());
    return new SystemSnapshot(List.of(train), List.of(), "run", 1);
  }
}
