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

  private void waitForOtherHostsEnds() {
    while (scene.snapshots().isEmpty()) {
      waitForDeclarationsEnds();
    }
  }

  private List<Long> ranksOn(String... nodes) {
    return Stream.of(nodes).map(hosts::ranksOn).toList();
  }

  @Test
  @DisplayName("SA-40: a new service waits briefly for hosts that are up, but have not declared it")
  void waitsForHostsThatHaveNotDeclaredIt() {
    scene.poolHosts("a", "b");
    declares("a", SHAPE);
    waitForDeclarationsEnds();
    waitForDeclarationsEnds();
    assertThat(scene.snapshots()).isEmpty();

    declares("b", SHAPE);
    hosts.obey();
    assertThat(layout()).isEqualTo("ababab");
    assertThat(hosts.starts).isEqualTo(6);
  }

  @Test
  void aServiceThatAReleaseAddsDoesNotWaitForTheOldHosts() {
    scene.hasVersion("a", "1");
    scene.poolHosts("a");

    join("2", "x");

    assertThat(layout()).isEqualTo("xxxxxx");
  }

  @Test
  void nodesThatStartTogetherStartEachRankOnce() {
    join("1", "a", "b", "c", "d");

    assertThat(layout()).isEqualTo("abcdab");
    assertThat(hosts.starts).isEqualTo(6);
  }

  @Test
  @DisplayName("SA-29: only the hosts that have declared a service, with its shape, get its ranks")
  void otherHostsGetNoRanks() {
    scene.poolHosts("a", "b", "c");
    declares("b", SHAPE);
    waitForOtherHostsEnds();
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
    assertThat(ranksOn("b", "c")).containsOnly(3L);

    join("1", "d");
    assertThat(ranksOn("b", "c", "d")).containsOnly(2L);

    scene.drain("b");
    hosts.obey();
    assertThat(ranksOn("c", "d")).containsOnly(3L);
  }

  @Test
  void eachRankMovesOnceWhenSeveralHostsJoin() {
    join("1", "a");
    hosts.starts = 0;
    hosts.doesTimePass = false;

    join("1", "b");
    join("1", "c");
    assertThat(hosts.starts).isZero();

    hosts.calmDown();
    assertThat(ranksOn("a", "b", "c")).containsOnly(2L);
    assertThat(hosts.starts).isEqualTo(4);
  }

  @Test
  void anUpdateThatAddsEachNodeFirstMovesEachRankOnce() {
    join("1", "a", "b", "c");
    hosts.starts = 0;

    for (String step : List.of("xa", "yb", "zc")) {
      hosts.joinUntilReady(Map.of(TRAIN, SHAPE), "2", step.substring(0, 1));
      hosts.leave(step.substring(1));
    }
    hosts.calmDown();

    assertThat(layout()).isEqualTo("xyzxyz");
    assertThat(hosts.starts).isEqualTo(6);
  }

  @Test
  void ranksSpreadOnlyWhenAnUpdateIsOver() {
    join("1", "a", "b", "c");
    hosts.doesTimePass = false;
    hosts.leave("a");
    join("2", "x");
    assertThat(layout()).doesNotContain("x");

    hosts.leave("b");
    join("2", "y");
    hosts.leave("c");
    join("2", "z");
    hosts.calmDown();
    assertThat(ranksOn("x", "y", "z")).containsOnly(2L);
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
    scene.end(TRAIN, 0, 3);
    assertThat(scene.leaves("a")).as("before the next plan").isFalse();

    scene.effectsOf(core -> core.deadlineExpired(new Deadline.Planning(WorldId.SYSTEM), scene.now));
    assertThat(scene.leaves("a")).as("while they start").isFalse();

    hosts.obey();
    assertThat(scene.leaves("a")).isTrue();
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

    assertThat(layout()).isEqualTo("abcabc");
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
    hosts.obey();
    assertThat(ranksOn("b", "c")).as("the ranks of the service").containsOnly(3L);
    scene.removed("a");

    assertThat(scene.spawned()).containsExactly("b: eval[0]");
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
