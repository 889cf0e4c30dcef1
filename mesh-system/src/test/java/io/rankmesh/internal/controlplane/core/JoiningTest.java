package io.rankmesh.internal.controlplane.core;

import static io.rankmesh.internal.controlplane.core.Given.address;
import static io.rankmesh.internal.controlplane.core.Given.exitCode;
import static io.rankmesh.internal.controlplane.core.Given.joinRequest;
import static io.rankmesh.internal.controlplane.core.Given.ownNode;
import static io.rankmesh.internal.controlplane.core.Given.world;
import static io.rankmesh.internal.controlplane.core.Scene.HOST_A;
import static io.rankmesh.internal.controlplane.core.Scene.TRAIN;
import static io.rankmesh.internal.controlplane.core.Scene.TRAIN_0;
import static io.rankmesh.internal.controlplane.core.Scene.TRAIN_1;
import static io.rankmesh.internal.controlplane.core.Scene.TRAIN_2;
import static io.rankmesh.internal.controlplane.core.Scene.TRAIN_3;
import static org.assertj.core.api.Assertions.assertThat;

import io.rankmesh.admin.ProcHealth;
import io.rankmesh.admin.ProcInfo;
import io.rankmesh.admin.WorldEvent;
import io.rankmesh.admin.WorldSnapshot;
import io.rankmesh.admin.WorldStatus;
import io.rankmesh.internal.controlplane.core.state.JoinRequest;
import io.rankmesh.protocol.system.JoinReply;
import io.rankmesh.protocol.system.ProcLifecycle;
import io.rankmesh.protocol.system.WorldSupervisionReply;
import io.rankmesh.topology.Incarnation;
import io.rankmesh.topology.Labels;
import io.rankmesh.topology.ProcId;
import io.rankmesh.topology.WorldId;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class JoiningTest {

  private static final long INCARNATION = 5;

  private final Scene scene = new Scene();

  @Test
  @DisplayName("SA-2: a join registers the address, starts supervision and returns the epoch")
  void aJoinRegistersTheAddress() {
    scene.hostsArrive(HOST_A);
    scene.createWorld(world(TRAIN).ranks(1));
    long incarnation = scene.incarnationOf(TRAIN_0);

    assertThat(scene.procJoinsAs(TRAIN_0, incarnation))
        .isEqualTo(new JoinReply.Joined(TRAIN_0, Scene.EPOCH));
    assertThat(scene.worlds.lookup(TRAIN_0)).contains(address(TRAIN_0, incarnation));
    assertThat(scene.worlds.supervision(TRAIN))
        .isEqualTo(new WorldSupervisionReply.Supervised(TRAIN, List.of()));
    assertThat(scene.snapshot(TRAIN).procs())
        .containsExactly(
            new ProcInfo(
                TRAIN_0,
                new Incarnation(incarnation, 1),
                ownNode(TRAIN_0),
                /* pid= */ 100,
                address(TRAIN_0, incarnation),
                Labels.none(),
                new ProcHealth.Alive(),
                Optional.empty(),
                List.of(),
                /* lostIncarnation= */ 0,
                Optional.of(HOST_A),
                /* isLoading= */ false));
  }

  @Test
  void procsThatJoinTogetherGetTheirOwnRepliesAndMakeTheirWorldLive() {
    scene.hostsArrive(HOST_A);
    scene.createWorld(world(TRAIN).ranks(1));
    long incarnation = scene.incarnationOf(TRAIN_0);
    JoinRequest outsideTheShape = joinRequest(TRAIN_1, incarnation, HOST_A);

    List<JoinReply> replies =
        scene.worlds.joinFromHost(
            List.of(outsideTheShape, joinRequest(TRAIN_0, incarnation, HOST_A)), scene.now);

    assertThat(replies).hasExactlyElementsOfTypes(JoinReply.Refused.class, JoinReply.Joined.class);
    assertThat(scene.status(TRAIN)).isEqualTo(new WorldStatus.Live());
  }

  @Test
  @DisplayName("SA-4: the world of a proc that joins first is shown as awaiting creation")
  void aProcMakesAWorldThatAwaitsCreation() {
    scene.procJoinsAs(TRAIN_3, INCARNATION);

    assertThat(scene.status(TRAIN)).isEqualTo(new WorldStatus.AwaitingCreation());
    assertThat(scene.snapshot(TRAIN).procs()).hasSize(1);
    assertThat(scene.snapshot(TRAIN).pending()).isEmpty();
  }

  @Test
  @DisplayName("SA-2: a repeated join of the same incarnation is answered and changes nothing")
  void joiningAgainChangesNothing() {
    scene.createWorld(world(TRAIN).ranks(1));
    scene.procJoinsAs(TRAIN_0, INCARNATION);
    scene.procExitsAs(TRAIN_0, INCARNATION, exitCode(1));
    WorldSnapshot before = scene.snapshot(TRAIN);
    scene.forgetEffects();

    assertThat(scene.procJoinsAs(TRAIN_0, INCARNATION))
        .isEqualTo(new JoinReply.Joined(TRAIN_0, Scene.EPOCH));
    assertThat(scene.snapshot(TRAIN)).isEqualTo(before);
    assertThat(scene.effects()).isEmpty();
  }

  @Test
  @DisplayName("SA-2: a newer incarnation replaces the older one, its health and its node")
  void aNewerReplacesTheOlder() {
    scene.createWorld(world(TRAIN).ranks(1));
    scene.procJoinsAs(TRAIN_0, INCARNATION);
    scene.procExitsAs(TRAIN_0, INCARNATION, exitCode(1));
    scene.procJoins(joinRequest(TRAIN_0, INCARNATION + 1, "second"));

    assertThat(scene.status(TRAIN)).isEqualTo(new WorldStatus.Live());
    assertThat(scene.worlds.lookup(TRAIN_0)).contains(address(TRAIN_0, INCARNATION + 1));
    scene.nodeIsRemoved(ownNode(TRAIN_0));
    assertThat(scene.status(TRAIN)).isEqualTo(new WorldStatus.Live());
    scene.nodeIsRemoved("second");
    assertThat(scene.status(TRAIN)).isInstanceOf(WorldStatus.Unhealthy.class);
  }

  @Test
  @DisplayName("SA-21: the join of an older incarnation is refused")
  void anOlderIncarnationIsRefused() {
    scene.createWorld(world(TRAIN).ranks(1));
    scene.procJoinsAs(TRAIN_0, INCARNATION + 1);

    assertThat(refusalOf(joinRequest(TRAIN_0, INCARNATION, "old")))
        .isEqualTo("proc train[0]: a newer incarnation has replaced it; stop this proc");
    assertThat(scene.worlds.lookup(TRAIN_0)).contains(address(TRAIN_0, INCARNATION + 1));
    assertThat(scene.status(TRAIN)).isEqualTo(new WorldStatus.Live());
  }

  @Test
  @DisplayName("SA-21: a join that is older than the scheduled start is refused")
  void aStartOlderThanTheScheduledIsRefused() {
    scene.hostsArrive(HOST_A);
    scene.createWorld(world(TRAIN).ranks(1));

    assertThat(refusalOf(joinRequest(TRAIN_0, scene.incarnationOf(TRAIN_0) - 1, "old")))
        .contains("newer incarnation");
    assertThat(scene.worlds.lookup(TRAIN_0)).isEmpty();
  }

  @Test
  @DisplayName(
      "SA-21: the join of an incarnation that has ended is refused, and a later incarnation can join")
  void anEndedStartIsRefused() {
    scene.hostsArrive(HOST_A);
    scene.createWorld(world(TRAIN).ranks(1));
    long incarnation = scene.incarnationOf(TRAIN_0);
    scene.procExits(TRAIN_0, exitCode(3));

    assertThat(refusalOf(joinRequest(TRAIN_0, incarnation, "late"))).contains("exited with code 3");
    assertThat(scene.procJoinsAs(TRAIN_0, incarnation + 1)).isInstanceOf(JoinReply.Joined.class);
    assertThat(scene.status(TRAIN)).isEqualTo(new WorldStatus.Live());
  }

  @Test
  @DisplayName("SA-20: a rank outside the shape is refused")
  void aRankOutsideTheShapeIsRefused() {
    scene.createWorld(world(TRAIN).ranks(2).perHost(1));

    assertThat(refusalOf(joinRequest(TRAIN_2, INCARNATION, "n")))
        .contains("outside the world's shape d0=2");
    assertThat(scene.worlds.lookup(TRAIN_2)).isEmpty();
  }

  @ParameterizedTest
  @ValueSource(strings = {"system", "host", "hosttrain"})
  @DisplayName("ID-4: a join to a reserved world is refused, even for detached procs")
  void reservedWorldsAreRefused(String name) {
    ProcId proc = new WorldId(name).proc(0);

    for (ProcLifecycle lifecycle : ProcLifecycle.values()) {
      assertThat(refusalOf(joinAs(lifecycle, proc))).contains("its world is reserved");
    }
    assertThat(scene.snapshots()).isEmpty();
    assertThat(scene.worlds.lookup(proc)).isEmpty();
  }

  @Test
  @DisplayName(
      "SA-3: world user accepts only detached procs, which are routable and belong to no world")
  void detachedProcsAreInNoWorld() {
    ProcId client = WorldId.USER.proc(0);

    assertThat(refusalOf(joinAs(ProcLifecycle.MANAGED_BY_SYSTEM, client))).contains("are detached");
    assertThat(refusalOf(joinAs(ProcLifecycle.MANAGING_SYSTEM, client))).contains("are detached");
    assertThat(scene.procJoins(joinAs(ProcLifecycle.DETACHED, client)))
        .isInstanceOf(JoinReply.Joined.class);
    assertThat(scene.worlds.lookup(client)).contains(address(client, INCARNATION));
    assertThat(scene.snapshots()).isEmpty();
    assertThat(scene.worlds.supervision(WorldId.USER))
        .isEqualTo(new WorldSupervisionReply.NotSupervised(WorldId.USER));
    assertThat(scene.effects()).isEmpty();
  }

  @Test
  @DisplayName("SA-3: a managing proc is supervised but in no world")
  void managingProcsAreSupervised() {
    scene.procJoins(joinAs(ProcLifecycle.MANAGING_SYSTEM, TRAIN_0));

    assertThat(scene.snapshots()).isEmpty();
    assertThat(scene.worlds.supervision(TRAIN))
        .isInstanceOf(WorldSupervisionReply.Supervised.class);
  }

  @Test
  @DisplayName("SA-16: a join to a world that is being stopped is refused, even for detached procs")
  void aStoppingWorldIsRefused() {
    scene.hostsArrive(HOST_A);
    scene.createWorld(world(TRAIN).ranks(1));
    scene.requestStop(TRAIN);
    scene.forgetEffects();

    assertThat(refusalOf(joinRequest(TRAIN_0, scene.incarnationOf(TRAIN_0), "n")))
        .contains("is being stopped");
    assertThat(refusalOf(joinAs(ProcLifecycle.DETACHED, TRAIN.proc(9))))
        .contains("is being stopped");
    assertThat(scene.effects()).isEmpty();
  }

  @Test
  @DisplayName("SA-7: a world becomes LIVE when its last rank has joined")
  void isLiveWithTheLastJoin() {
    scene.createWorld(world(TRAIN).ranks(3).perHost(1));
    scene.procJoinsAs(TRAIN_2, INCARNATION);
    scene.procJoinsAs(TRAIN_0, INCARNATION);
    assertThat(scene.events()).noneMatch(WorldEvent.Live.class::isInstance);

    scene.procJoinsAs(TRAIN_1, INCARNATION);
    assertThat(scene.status(TRAIN)).isEqualTo(new WorldStatus.Live());
    assertThat(scene.events()).endsWith(new WorldEvent.Live(TRAIN));
  }

  @Test
  @DisplayName("SA-21: an older detached proc does not take the address of its successor")
  void anOlderDetachedProcIsRefused() {
    ProcId client = WorldId.USER.proc(0);
    scene.detachedProcJoins(client, INCARNATION + 1);

    assertThat(refusalOf(joinAs(ProcLifecycle.DETACHED, client))).contains("newer incarnation");
    assertThat(scene.worlds.lookup(client)).contains(address(client, INCARNATION + 1));
  }

  private String refusalOf(JoinRequest request) {
    JoinReply reply = scene.procJoins(request);
    assertThat(reply).isInstanceOf(JoinReply.Refused.class);
    return ((JoinReply.Refused) reply).refusal().toString();
  }

  private static JoinRequest joinAs(ProcLifecycle lifecycle, ProcId proc) {
    return new JoinRequest(
        proc,
        new Incarnation(INCARNATION, /* nodeUid= */ 1),
        "n",
        1,
        address(proc, INCARNATION),
        Labels.none(),
        lifecycle);
  }
}
