package io.rankmesh.internal.controlplane.core;

import static io.rankmesh.internal.controlplane.core.Given.ownNode;
import static io.rankmesh.internal.controlplane.core.Given.request;
import static io.rankmesh.internal.controlplane.core.Scene.EVAL;
import static io.rankmesh.internal.controlplane.core.Scene.TRAIN;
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
import io.rankmesh.topology.Shape;
import io.rankmesh.topology.WorldId;
import java.util.Optional;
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
    scene.poolHosts("p");
    scene.create(TRAIN, 2, 2);
    scene.join(TRAIN, 2);
    join(MANAGER, 1, ProcLifecycle.MANAGING_SYSTEM);
    scene.forgetEffects();
  }

  @Test
  @DisplayName("SA-3: the whole mesh stops when the node of the managing proc is removed")
  void everythingIsStopped() {
    scene.unreachable(ownNode(MANAGER));
    assertThat(scene.all(Effect.StopProc.class)).isEmpty();
    scene.removed(ownNode(MANAGER));
    assertThat(scene.all(Effect.StopProc.class))
        .hasSize(2)
        .allMatch(stop -> stop.timeout().equals(Given.GRACE_PERIOD));
    assertThat(scene.all(Effect.StopHost.class)).hasSize(1);

    scene.answers(TRAIN.proc(0));
    scene.answers(TRAIN.proc(1));
    scene.hostAnswers("p", Optional.empty());
    assertThat(scene.effects()).endsWith(new Effect.TerminateSystem());
  }

  @Test
  @DisplayName("SA-3: further events of the managing proc cause no second stop")
  void everythingIsStoppedOnce() {
    scene.removed(ownNode(MANAGER));
    scene.removed(ownNode(MANAGER));
    scene.reachable(ownNode(MANAGER));

    assertThat(scene.all(Effect.StopProc.class)).hasSize(2);
    assertThat(scene.all(Effect.StopHost.class)).hasSize(1);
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
    scene.unreachable(ownNode(TRAIN.proc(0)));

    assertThat(scene.all(Effect.StopProc.class)).isEmpty();
    assertThat(scene.all(Effect.StopHost.class)).isEmpty();
  }

  @Test
  @DisplayName("SA-21: an older incarnation of the managing proc is refused")
  void anOlderIncarnationIsRefused() {
    join(MANAGER, 5, ProcLifecycle.MANAGING_SYSTEM);

    assertThat(join(MANAGER, 4, ProcLifecycle.MANAGING_SYSTEM))
        .isInstanceOf(JoinReply.Refused.class);
    assertThat(scene.worlds.lookup(MANAGER)).contains(Given.address(MANAGER, 5));
  }

  @Test
  @DisplayName("SA-3: a detached proc is routable but not supervised, and its loss has no effect")
  void aDetachedProcIsOnlyRoutable() {
    ProcId detached = EVAL.proc(0);
    join(detached, 1, ProcLifecycle.DETACHED);
    assertThat(scene.worlds.lookup(detached)).isPresent();
    assertThat(scene.worlds.supervision(EVAL))
        .isEqualTo(new WorldSupervisionReply.NotSupervised(EVAL));
    assertThat(scene.snapshots()).hasSize(1);

    scene.removed(ownNode(detached));
    assertThat(scene.worlds.lookup(detached)).isEmpty();
    assertThat(scene.effects()).isEmpty();
  }

  @Test
  @DisplayName("SA-3: a detached proc cannot replace a managed proc or a newer incarnation")
  void aDetachedProcTakesNoNames() {
    ProcId detached = EVAL.proc(0);
    assertThat(join(TRAIN.proc(0), 9_000_000_000_000L, ProcLifecycle.DETACHED))
        .isInstanceOf(JoinReply.Refused.class);
    assertThat(join(MANAGER, 9, ProcLifecycle.DETACHED)).isInstanceOf(JoinReply.Refused.class);
    join(detached, 5, ProcLifecycle.DETACHED);
    assertThat(join(detached, 4, ProcLifecycle.DETACHED)).isInstanceOf(JoinReply.Refused.class);

    assertThat(scene.worlds.lookup(detached)).contains(Given.address(detached, 5));
    assertThat(scene.worlds.lookup(MANAGER)).contains(Given.address(MANAGER, 1));
  }

  @Test
  @DisplayName("SA-3: the whole mesh stops when a proc of its managing world ends")
  void theSystemEndsWithItsWorld() {
    createDriver(ProcLifecycle.MANAGING_SYSTEM);

    scene.exits(DRIVER, 0);

    assertThat(scene.all(Effect.StopProc.class)).hasSize(2);
    assertThat(scene.all(Effect.StopHost.class)).hasSize(2);
  }

  @Test
  @DisplayName(
      "SA-3: the whole mesh stops when a proc of its managing world ends during a takeover")
  void theSystemEndsWithItsWorldAfterATakeOver() {
    createDriver(ProcLifecycle.MANAGING_SYSTEM);
    scene.movesControlPlane();
    scene.poolHosts("p", "q");
    scene.forgetEffects();

    scene.exits(DRIVER, 1);

    assertThat(scene.all(Effect.StopHost.class)).hasSize(2);
  }

  @Test
  @DisplayName("SA-3: the whole mesh stops when its managing world is stopped")
  void everythingStopsWithItsWorld() {
    createDriver(ProcLifecycle.MANAGING_SYSTEM);

    scene.stop(DRIVER.world());

    assertThat(scene.all(Effect.StopHost.class)).hasSize(2);
  }

  @Test
  @DisplayName("SA-3: a world of detached procs is not evicted when it loses them")
  void aDetachedWorldIsNotEvicted() {
    createDriver(ProcLifecycle.DETACHED);
    assertThat(scene.status(DRIVER.world())).isEqualTo(new WorldStatus.Live());

    scene.exits(DRIVER, 1);

    assertThat(scene.deadlines()).isEmpty();
    assertThat(scene.status(DRIVER.world())).isInstanceOf(WorldStatus.Unhealthy.class);
  }

  @Test
  @DisplayName("SA-3: a world ends with its owner, and other worlds continue")
  void aWorldEndsWithItsOwner() {
    createOwned(ProcLifecycle.MANAGED_BY_SYSTEM);

    scene.ownerIsLost(new ProcAddress("akka://other@10.0.0.9:1/system/owner#1"));
    assertThat(scene.all(Effect.StopProc.class)).isEmpty();
    scene.ownerIsLost(OWNER);

    assertThat(scene.all(Effect.StopProc.class))
        .extracting(Effect.StopProc::proc)
        .containsExactly(DRIVER);
    scene.graceIsOver(DRIVER.world());
    assertThat(scene.events())
        .containsExactly(
            new WorldEvent.Evicted(
                DRIVER.world(),
                WorldProblems.of(
                    new WorldCause.CreatorLost("akka://driver@10.0.0.9:1", "has terminated"))));
  }

  @Test
  @DisplayName("hosts learn that the owner of a world with an output reader is gone")
  void theOutputOfALostOwnerIsAbandoned() {
    Labels labels = new OfReader("job").label();
    scene.poolHosts("q");
    scene.create(
        Given.ownedBy(
            OWNER,
            Given.worldSpec(DRIVER.world(), Shape.of(1), 1, new Environment.Local(), labels)));

    scene.ownerIsLost(OWNER);

    assertThat(scene.all(Effect.AbandonOutput.class))
        .extracting(Effect.AbandonOutput::world, Effect.AbandonOutput::reader)
        .containsExactly(tuple(DRIVER.world(), "job"));
  }

  @Test
  @DisplayName("SA-3: the whole mesh stops with the owner of its managing world")
  void theSystemEndsWithTheOwner() {
    createOwned(ProcLifecycle.MANAGING_SYSTEM);

    scene.ownerIsLost(OWNER);

    assertThat(scene.all(Effect.StopHost.class)).hasSize(2);
  }

  @Test
  @DisplayName("SA-3, SA-19: after a takeover, an owner is awaited again and has time to return")
  void anOwnerIsAwaitedAfterATakeOver() {
    createOwned(ProcLifecycle.MANAGED_BY_SYSTEM);
    scene.movesControlPlane();
    assertThat(scene.all(Effect.AwaitCreator.class))
        .containsExactly(new Effect.AwaitCreator(OWNER));
    scene.forgetEffects();

    scene.ownerIsLost(OWNER);
    assertThat(scene.effects()).containsExactly(new Effect.AwaitCreator(OWNER));
    scene.takeoverTimesOut();
    scene.ownerIsLost(OWNER);

    assertThat(scene.all(Effect.StopWorldOnHost.class))
        .extracting(Effect.StopWorldOnHost::world)
        .containsExactly(DRIVER.world());
  }

  private void createOwned(ProcLifecycle lifecycle) {
    scene.poolHosts("q");
    scene.create(Given.ownedBy(OWNER, Given.with(Given.spec(DRIVER.world(), 1, 1), lifecycle)));
    scene.join(DRIVER.world(), 1);
    assertThat(scene.all(Effect.AwaitCreator.class))
        .containsExactly(new Effect.AwaitCreator(OWNER));
    scene.forgetEffects();
  }

  private void createDriver(ProcLifecycle lifecycle) {
    scene.poolHosts("q");
    scene.create(Given.with(Given.spec(DRIVER.world(), 1, 1), lifecycle));
    scene.join(DRIVER.world(), 1);
    scene.forgetEffects();
  }

  private JoinReply join(ProcId proc, long incarnation, ProcLifecycle lifecycle) {
    JoinRequest managed = request(proc, incarnation, ownNode(proc));
    return scene.join(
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
