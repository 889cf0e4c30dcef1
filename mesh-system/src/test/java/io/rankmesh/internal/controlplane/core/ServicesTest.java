package io.rankmesh.internal.controlplane.core;

import static io.rankmesh.internal.controlplane.core.Scene.EVAL;
import static io.rankmesh.internal.controlplane.core.Scene.TRAIN;
import static org.assertj.core.api.Assertions.assertThat;

import io.rankmesh.admin.ProcInfo;
import io.rankmesh.admin.WorldStatus;
import io.rankmesh.internal.controlplane.core.state.Effect;
import io.rankmesh.internal.controlplane.core.state.Effect.Deadline;
import io.rankmesh.internal.protocol.ChangeReply;
import io.rankmesh.topology.ProcIncarnation;
import io.rankmesh.topology.Shape;
import io.rankmesh.topology.WorldId;
import io.rankmesh.topology.WorldRef;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Test;

/** The worlds that the control plane derives from the declarations of hosts. */
class ServicesTest {
  private static final Shape SHAPE = Shape.parse("host=3,slot=2");

  private final Scene scene = new Scene();
  private final ServiceHosts hosts = new ServiceHosts(scene);

  private void declares(String node, Shape shape, ProcIncarnation... running) {
    hosts.declare(node, Map.of(TRAIN, shape), running);
  }

  private void join(String version, String... nodes) {
    hosts.join(Map.of(TRAIN, SHAPE), version, nodes);
  }

  /** Returns the node of each rank. */
  private String layout() {
    assertThat(scene.status(TRAIN)).isEqualTo(new WorldStatus.Live());
    return scene.snapshot(TRAIN).procs().stream().map(ProcInfo::node).collect(Collectors.joining());
  }

  private void waitForDeclarationsEnds() {
    Deadline deadline = new Deadline.Declarations(TRAIN);
    assertThat(scene.deadlines()).contains(deadline);
    scene.forgetEffects();
    scene.effectsOf(core -> core.deadlineExpired(deadline, scene.now));
  }

  @Test
  void nodesThatStartTogetherStartEachRankOnce() {
    join("1", "a", "b", "c", "d");

    assertThat(layout()).isEqualTo("aabbcc");
    assertThat(hosts.starts).isEqualTo(6);
  }

  @Test
  @DisplayName("SA-29: only the hosts that have declared a service, with its shape, get its ranks")
  void otherHostsGetNoRanks() {
    scene.poolHosts("a", "b", "c");
    declares("b", SHAPE);
    waitForDeclarationsEnds();
    declares("c", Shape.parse("host=4"));
    hosts.obey();

    assertThat(layout()).isEqualTo("bbbbbb");
    assertThat(scene.moveTo("a", TRAIN.proc(0))).isInstanceOf(ChangeReply.Refused.class);
    assertThat(scene.drain("b")).isInstanceOf(ChangeReply.Refused.class);
  }

  @Test
  void aServiceIsNotCreatedAgainWhenTheMeshHasStopped() {
    join("1", "a");
    scene.stopEverything();

    scene.hostAnswers("a", Optional.empty());
    IntStream.range(0, SHAPE.size()).forEach(rank -> scene.exits(TRAIN.proc(rank), 0));

    assertThat(scene.all(Effect.TerminateSystem.class)).hasSize(1);
    assertThat(scene.snapshots()).isEmpty();
  }

  @Test
  void ranksShareFewerNodesAndSpreadWhenOneJoins() {
    join("1", "a", "b", "c");

    hosts.leave("a");
    assertThat(layout()).isEqualTo("bcbbcc");
    join("1", "d");
    assertThat(layout()).isEqualTo("ddbbcc");
    scene.drain("b");
    hosts.obey();
    assertThat(layout()).isIn("dddccc", "ddcdcc");
  }

  @Test
  void eachRankMovesOnceWhenSeveralHostsJoin() {
    Deadline deadline = new Deadline.Rebalance(WorldId.SYSTEM);
    join("1", "a");
    hosts.starts = 0;
    scene.effectsOf(core -> core.services().moves().postpone());
    assertThat(scene.deadlines()).contains(deadline);
    join("1", "b");
    join("1", "c");
    assertThat(hosts.starts).isZero();

    scene.effectsOf(core -> core.deadlineExpired(deadline, scene.now));
    hosts.obey();

    assertThat(layout()).contains("b", "c");
    assertThat(hosts.starts).isEqualTo(4);
  }

  @Test
  void anUpdateThatAddsEachNodeFirstMovesEachRankOnce() {
    join("1", "a", "b", "c", "s");
    hosts.starts = 0;

    for (String step : List.of("xa", "yb", "zc")) {
      join("2", step.substring(0, 1));
      hosts.leave(step.substring(1));
    }

    assertThat(layout()).isEqualTo("xxyyzz");
    assertThat(hosts.starts).isEqualTo(6);
  }

  @Test
  void ranksSpreadOnlyWhenAnUpdateIsOver() {
    join("1", "a", "b", "c");
    hosts.leave("a");

    join("2", "x");
    assertThat(layout()).doesNotContain("x");
    hosts.leave("b");
    join("2", "y");
    hosts.leave("c");
    join("2", "z");

    assertThat(layout()).isEqualTo("zzxxyy");
  }

  @Test
  void ranksDoNotSpreadWhileANodeLeaves() {
    join("1", "a");
    scene.leaves("control");
    join("1", "b");
    assertThat(layout()).isEqualTo("aaaaaa");

    scene.removed("control");
    hosts.obey();

    assertThat(layout()).isEqualTo("bbbaaa");
  }

  @Test
  void aLeaveIsCompleteOnlyWhenTheRanksRunAgain() {
    join("1", "a", "b", "c");
    scene.leaves("a");
    scene.end(TRAIN, 0, 1);

    assertThat(scene.leaves("a")).isFalse();
  }

  @Test
  @DisplayName("SA-29: no number of losses ends a service")
  void hasNoLimit() {
    join("1", "a");
    for (int i = 0; i < 50; i++) {
      scene.exits(TRAIN.proc(0), 1);
      assertThat(scene.wasThreatened()).isFalse();
      hosts.obey();
    }

    assertThat(layout()).isEqualTo("aaaaaa");
  }

  @Test
  void aServiceEndsWithItsLastDeclarationAndFreesItsName() {
    join("1", "a");
    declares("b", Shape.parse("part=2"));

    hosts.leave("a");

    assertThat(layout()).isEqualTo("bb");
    hosts.leave("b");
    assertThat(scene.snapshots()).isEmpty();
  }

  @Test
  void aTakeoverNeitherEndsNorMovesAService() {
    join("1", "a", "b", "c");
    WorldRef before = scene.ref(TRAIN);

    scene.movesControlPlane();
    scene.takeoverTimesOut();
    Stream.of("a", "b", "c").forEach(node -> declares(node, SHAPE));
    assertThat(scene.ended()).isEmpty();
    hosts.obey();

    assertThat(layout()).isEqualTo("aabbcc");
    assertThat(scene.ref(TRAIN)).isEqualTo(before);
  }

  @Test
  @DisplayName("SA-29: without stores, a service starts again only when its old ranks have stopped")
  void returnsAfterTheLossOfAllStores() {
    scene.worlds.services().expect(Given.node("b"));
    declares("a", SHAPE);
    waitForDeclarationsEnds();
    declares("b", SHAPE, new ProcIncarnation(TRAIN.proc(3), 1));
    scene.join(Given.request(TRAIN.proc(3), 1, "b"));
    assertThat(scene.ended()).containsExactly("b: train[3]");
    hosts.obey();
    assertThat(hosts.starts).isZero();

    declares("b", SHAPE);
    hosts.obey();

    assertThat(layout()).hasSize(6).contains("a", "b");
  }

  @Test
  @DisplayName(
      "SA-29: a new service waits while a host knows of a downed one that may still run it")
  void waitsForDownedHosts() {
    hosts.awaitsDownedHosts = true;
    declares("a", SHAPE);
    waitForDeclarationsEnds();
    assertThat(scene.snapshots()).isEmpty();

    hosts.awaitsDownedHosts = false;
    declares("a", SHAPE);

    assertThat(scene.snapshots()).hasSize(1);
  }

  @Test
  @DisplayName("SA-29: a new mesh waits for a host that was already leaving, and is never polled")
  void waitsForALeavingHost() {
    scene.leaves("b");
    declares("a", SHAPE);
    waitForDeclarationsEnds();
    assertThat(scene.snapshots()).isEmpty();

    scene.removed("b");

    assertThat(scene.snapshots()).hasSize(1);
  }

  @Test
  void aHostThatNeverAnnouncesItselfDelaysANewServiceOnlyForTheToleratedSilence() {
    scene.worlds.services().expect(Given.node("b"));
    declares("a", SHAPE);

    for (long i = 0; i < Scene.LIMITS.toleratedSilence().dividedBy(Scene.LIMITS.retry()); i++) {
      assertThat(scene.snapshots()).isEmpty();
      waitForDeclarationsEnds();
    }

    assertThat(scene.snapshots()).hasSize(1);
  }

  @Test
  @DisplayName("SY-3: the resolver's margin frees local procs, but not the processes of their host")
  void onlyLocalProcsRestartAfterTheMargin() {
    join("1", "a", "b", "c");
    scene.create(Given.respawning(EVAL, 1, 1));
    hosts.obey();
    scene.unreachable("a");
    assertThat(scene.spawned()).isEmpty();

    scene.effectsOf(core -> core.hosts().localProcsLost(Given.node("a"), scene.now));
    assertThat(scene.spawned()).containsExactly("b: train[0]", "c: train[1]");
    hosts.obey();
    scene.removed("a");

    assertThat(scene.spawned()).containsExactly("b: eval[0]");
    assertThat(layout()).isEqualTo("bcbbcc");
  }

  @Test
  void aNewServiceGetsTheShapeThatMostHostsDeclare() {
    scene.poolHosts("a", "b", "c", "d");
    declares("a", Shape.parse("part=4"));
    declares("b", Shape.parse("part=6"));
    declares("c", Shape.parse("part=6"));
    declares("d", Shape.parse("part=5"));
    hosts.obey();

    assertThat(layout()).isEqualTo("bcbcbc");
  }

  @Test
  void aHostThatAnnouncesItselfAgainGetsItsPlanAgain() {
    join("1", "a", "b");

    declares("b", SHAPE);

    assertThat(scene.all(Effect.PlanServices.class))
        .singleElement()
        .satisfies(plan -> assertThat(plan.host().node()).isEqualTo("b"))
        .satisfies(plan -> assertThat(plan.ready()).containsExactly(TRAIN));
  }
}
