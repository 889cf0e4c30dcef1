package io.rankmesh.internal.controlplane.core;

import static io.rankmesh.internal.controlplane.core.Given.exitCode;
import static io.rankmesh.internal.controlplane.core.Given.joinRequest;
import static io.rankmesh.internal.controlplane.core.Given.ownNode;
import static io.rankmesh.internal.controlplane.core.Given.world;
import static io.rankmesh.internal.controlplane.core.Scene.EVAL;
import static io.rankmesh.internal.controlplane.core.Scene.EVAL_0;
import static io.rankmesh.internal.controlplane.core.Scene.HOST_A;
import static io.rankmesh.internal.controlplane.core.Scene.HOST_B;
import static io.rankmesh.internal.controlplane.core.Scene.TRAIN;
import static io.rankmesh.internal.controlplane.core.Scene.TRAIN_0;
import static io.rankmesh.internal.controlplane.core.Scene.TRAIN_1;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.tuple;

import io.rankmesh.admin.Environment;
import io.rankmesh.admin.WorldCause;
import io.rankmesh.admin.WorldEvent;
import io.rankmesh.admin.WorldProblems;
import io.rankmesh.admin.WorldStatus;
import io.rankmesh.internal.controlplane.core.state.Effect;
import io.rankmesh.internal.controlplane.core.state.JoinRequest;
import io.rankmesh.internal.protocol.OutputSelection.OfReader;
import io.rankmesh.protocol.system.JoinReply;
import io.rankmesh.protocol.system.ProcLifecycle;
import io.rankmesh.protocol.system.WorldSupervisionReply;
import io.rankmesh.topology.Labels;
import io.rankmesh.topology.ProcAddress;
import io.rankmesh.topology.ProcId;
import io.rankmesh.topology.WorldId;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Test;

/** The proc or world whose loss stops the whole mesh, and detached procs (SA-3). */
class ManagingProcTest {
  private static final ProcId MANAGER = new WorldId("client").proc(0);

  private static final ProcId DRIVER = new WorldId("driver").proc(0);
  private static final ProcAddress OWNER =
      new ProcAddress("akka://driver@10.0.0.9:1/system/owner#1");

  private final Scene scene = new Scene();

  @BeforeEach
  void aWorldAndItsManager() {
    scene.hostsArrive(HOST_A);
    scene.createWorld(world(TRAIN).ranks(2).perHost(2));
    scene.allRanksJoin(TRAIN);
    procJoins(MANAGER, /* incarnation= */ 1, ProcLifecycle.MANAGING_SYSTEM);
    scene.forgetEffects();
  }

  @Test
  @DisplayName("SA-3: the whole mesh stops when the node of the managing proc is removed")
  void everythingIsStopped() {
    scene.nodeBecomesUnreachable(ownNode(MANAGER));
    assertThat(scene.effects(Effect.StopProc.class)).isEmpty();
    scene.nodeIsRemoved(ownNode(MANAGER));
    assertThat(scene.effects(Effect.StopProc.class))
        .hasSize(2)
        .allMatch(stop -> stop.timeout().equals(Given.GRACE_PERIOD));
    assertThat(scene.effects(Effect.StopHost.class)).hasSize(1);

    scene.procStops(TRAIN_0);
    scene.procStops(TRAIN_1);
    scene.hostConfirmsShutdown(HOST_A);
    assertThat(scene.effects()).endsWith(new Effect.TerminateSystem());
  }

  @Test
  @DisplayName("SA-3: further events of the managing proc cause no second stop")
  void everythingIsStoppedOnce() {
    scene.nodeIsRemoved(ownNode(MANAGER));
    scene.nodeIsRemoved(ownNode(MANAGER));
    scene.nodeBecomesReachable(ownNode(MANAGER));

    assertThat(scene.effects(Effect.StopProc.class)).hasSize(2);
    assertThat(scene.effects(Effect.StopHost.class)).hasSize(1);
  }

  @Test
  @DisplayName("SA-3: the managing proc is supervised but is no rank of a world")
  void itIsSupervisedButNoRank() {
    assertThat(scene.worlds.supervision(MANAGER.world()))
        .isInstanceOf(WorldSupervisionReply.Supervised.class);
    assertThat(scene.snapshots()).hasSize(1);
    assertThat(scene.worlds.lookup(MANAGER)).isPresent();
  }

  @Test
  @DisplayName("SA-3: the loss of a managed proc stops no other procs")
  void aManagedProcStopsNothing() {
    scene.nodeBecomesUnreachable(ownNode(TRAIN_0));

    assertThat(scene.effects(Effect.StopProc.class)).isEmpty();
    assertThat(scene.effects(Effect.StopHost.class)).isEmpty();
  }

  @Test
  @DisplayName("SA-21: an older incarnation of the managing proc is refused")
  void anOlderIncarnationIsRefused() {
    procJoins(MANAGER, /* incarnation= */ 5, ProcLifecycle.MANAGING_SYSTEM);

    assertThat(procJoins(MANAGER, /* incarnation= */ 4, ProcLifecycle.MANAGING_SYSTEM))
        .isInstanceOf(JoinReply.Refused.class);
    assertThat(scene.worlds.lookup(MANAGER)).contains(Given.address(MANAGER, /* incarnation= */ 5));
  }

  @Test
  @DisplayName("SA-3: a detached proc is routable but not supervised, and its loss has no effect")
  void aDetachedProcIsOnlyRoutable() {
    ProcId detached = EVAL_0;
    procJoins(detached, /* incarnation= */ 1, ProcLifecycle.DETACHED);
    assertThat(scene.worlds.lookup(detached)).isPresent();
    assertThat(scene.worlds.supervision(EVAL))
        .isEqualTo(new WorldSupervisionReply.NotSupervised(EVAL));
    assertThat(scene.snapshots()).hasSize(1);

    scene.nodeIsRemoved(ownNode(detached));
    assertThat(scene.worlds.lookup(detached)).isEmpty();
    assertThat(scene.effects()).isEmpty();
  }

  @Test
  @DisplayName("SA-3: a detached proc cannot replace a managed proc or a newer incarnation")
  void aDetachedProcTakesNoNames() {
    ProcId detached = EVAL_0;
    assertThat(procJoins(TRAIN_0, /* incarnation= */ 9_000_000_000_000L, ProcLifecycle.DETACHED))
        .isInstanceOf(JoinReply.Refused.class);
    assertThat(procJoins(MANAGER, /* incarnation= */ 9, ProcLifecycle.DETACHED))
        .isInstanceOf(JoinReply.Refused.class);
    procJoins(detached, /* incarnation= */ 5, ProcLifecycle.DETACHED);
    assertThat(procJoins(detached, /* incarnation= */ 4, ProcLifecycle.DETACHED))
        .isInstanceOf(JoinReply.Refused.class);

    assertThat(scene.worlds.lookup(detached))
        .contains(Given.address(detached, /* incarnation= */ 5));
    assertThat(scene.worlds.lookup(MANAGER)).contains(Given.address(MANAGER, /* incarnation= */ 1));
  }

  @Test
  @DisplayName("SA-3: the whole mesh stops when a proc of its managing world ends")
  void theSystemEndsWithItsWorld() {
    createDriverWorld(ProcLifecycle.MANAGING_SYSTEM);

    scene.procExits(DRIVER, exitCode(0));

    assertThat(scene.effects(Effect.StopProc.class)).hasSize(2);
    assertThat(scene.effects(Effect.StopHost.class)).hasSize(2);
  }

  @Test
  @DisplayName(
      "SA-3: the whole mesh stops when a proc of its managing world ends during a takeover")
  void theSystemEndsWithItsWorldAfterATakeOver() {
    createDriverWorld(ProcLifecycle.MANAGING_SYSTEM);
    scene.newControlPlaneTakesOver();
    scene.hostsArrive(HOST_A, HOST_B);
    scene.forgetEffects();

    scene.procExits(DRIVER, exitCode(1));

    assertThat(scene.effects(Effect.StopHost.class)).hasSize(2);
  }

  @Test
  @DisplayName("SA-3: the whole mesh stops when its managing world is stopped")
  void everythingStopsWithItsWorld() {
    createDriverWorld(ProcLifecycle.MANAGING_SYSTEM);

    scene.requestStop(DRIVER.world());

    assertThat(scene.effects(Effect.StopHost.class)).hasSize(2);
  }

  @Test
  @DisplayName("SA-3: a world of detached procs is not evicted when it loses them")
  void aDetachedWorldIsNotEvicted() {
    createDriverWorld(ProcLifecycle.DETACHED);
    assertThat(scene.status(DRIVER.world())).isEqualTo(new WorldStatus.Live());

    scene.procExits(DRIVER, exitCode(1));

    assertThat(scene.runningDeadlines()).isEmpty();
    assertThat(scene.status(DRIVER.world())).isInstanceOf(WorldStatus.Unhealthy.class);
  }

  @Test
  @DisplayName("SA-3: a world ends with its owner, and other worlds continue")
  void aWorldEndsWithItsOwner() {
    createDriverWorldWithOwner(ProcLifecycle.MANAGED_BY_SYSTEM);

    scene.ownerIsLost(new ProcAddress("akka://other@10.0.0.9:1/system/owner#1"));
    assertThat(scene.effects(Effect.StopProc.class)).isEmpty();
    scene.ownerIsLost(OWNER);

    assertThat(scene.effects(Effect.StopProc.class))
        .extracting(Effect.StopProc::proc)
        .containsExactly(DRIVER);
    scene.gracePeriodEnds(DRIVER.world());
    assertThat(scene.events())
        .containsExactly(
            new WorldEvent.Evicted(
                DRIVER.world(),
                WorldProblems.of(
                    new WorldCause.CreatorLost("akka://driver@10.0.0.9:1", "has terminated"))));
  }

  @Test
  @DisplayName("hosts are told to abandon the output of a world whose owner is lost")
  void theOutputOfALostOwnerIsAbandoned() {
    Labels labels = new OfReader("job").label();
    scene.hostsArrive(HOST_B);
    scene.createWorld(
        world(DRIVER.world())
            .ranks(1)
            .running(new Environment.Local())
            .labels(labels)
            .ownedBy(OWNER));

    scene.ownerIsLost(OWNER);

    assertThat(scene.effects(Effect.AbandonOutput.class))
        .extracting(Effect.AbandonOutput::world, Effect.AbandonOutput::reader)
        .containsExactly(tuple(DRIVER.world(), "job"));
  }

  @Test
  @DisplayName("SA-3: the whole mesh stops with the owner of its managing world")
  void theSystemEndsWithTheOwner() {
    createDriverWorldWithOwner(ProcLifecycle.MANAGING_SYSTEM);

    scene.ownerIsLost(OWNER);

    assertThat(scene.effects(Effect.StopHost.class)).hasSize(2);
  }

  @Test
  @DisplayName("SA-3, SA-19: after a takeover, an owner is awaited again and has time to return")
  void anOwnerIsAwaitedAfterATakeOver() {
    createDriverWorldWithOwner(ProcLifecycle.MANAGED_BY_SYSTEM);
    scene.newControlPlaneTakesOver();
    assertThat(scene.effects(Effect.AwaitCreator.class))
        .containsExactly(new Effect.AwaitCreator(OWNER));
    scene.forgetEffects();

    scene.ownerIsLost(OWNER);
    assertThat(scene.effects()).containsExactly(new Effect.AwaitCreator(OWNER));
    scene.takeoverTimesOut();
    scene.ownerIsLost(OWNER);

    assertThat(scene.effects(Effect.StopWorldOnHost.class))
        .extracting(Effect.StopWorldOnHost::world)
        .containsExactly(DRIVER.world());
  }

  private void createDriverWorldWithOwner(ProcLifecycle lifecycle) {
    scene.hostsArrive(HOST_B);
    scene.createWorld(world(DRIVER.world()).ranks(1).lifecycle(lifecycle).ownedBy(OWNER));
    scene.allRanksJoin(DRIVER.world());
    assertThat(scene.effects(Effect.AwaitCreator.class))
        .containsExactly(new Effect.AwaitCreator(OWNER));
    scene.forgetEffects();
  }

  private void createDriverWorld(ProcLifecycle lifecycle) {
    scene.hostsArrive(HOST_B);
    scene.createWorld(world(DRIVER.world()).ranks(1).lifecycle(lifecycle));
    scene.allRanksJoin(DRIVER.world());
    scene.forgetEffects();
  }

  private JoinReply procJoins(ProcId proc, long incarnation, ProcLifecycle lifecycle) {
    JoinRequest managed = joinRequest(proc, incarnation, ownNode(proc));
    return scene.procJoins(
        new JoinRequest(
            proc,
            managed.incarnation(),
            managed.node(),
            managed.pid(),
            managed.address(),
            managed.labels(),
            lifecycle));
  }
}
