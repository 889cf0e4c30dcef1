package io.rankmesh.internal.controlplane.core;

import static io.rankmesh.internal.controlplane.core.Given.address;
import static io.rankmesh.internal.controlplane.core.Given.dedicatedHost;
import static io.rankmesh.internal.controlplane.core.Given.poolHost;
import static io.rankmesh.internal.controlplane.core.Given.spec;
import static io.rankmesh.internal.controlplane.core.Scene.EVAL;
import static io.rankmesh.internal.controlplane.core.Scene.TRAIN;
import static org.assertj.core.api.Assertions.assertThat;

import io.rankmesh.admin.ShutdownReport;
import io.rankmesh.internal.controlplane.core.Scene.Caller;
import io.rankmesh.internal.controlplane.core.state.Effect;
import io.rankmesh.internal.controlplane.core.state.Effect.Deadline;
import io.rankmesh.internal.controlplane.core.state.JoinRequest;
import io.rankmesh.protocol.system.JoinReply;
import io.rankmesh.protocol.system.ProcLifecycle;
import io.rankmesh.protocol.system.StopScope;
import io.rankmesh.protocol.system.UpsertWorldReply;
import io.rankmesh.topology.Incarnation;
import io.rankmesh.topology.Labels;
import io.rankmesh.topology.ProcId;
import io.rankmesh.topology.WorldId;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Test;

class StopEverythingTest {
  private final Scene scene = new Scene();

  @Test
  @DisplayName("SA-17: a system without worlds and hosts ends immediately")
  void endsAtOnceWithNothing() {
    assertThat(scene.stopEverything()).isEmpty();

    assertThat(scene.effects()).endsWith(new Effect.TerminateSystem());
    assertThat(scene.all(Effect.TerminateSystem.class)).hasSize(1);
    assertThat(scene.all(Effect.CancelDeadline.class))
        .containsExactly(new Effect.CancelDeadline(new Deadline.StopTimeout(WorldId.SYSTEM)));
  }

  @Test
  @DisplayName("SA-17: a caller that waits is answered before the system ends")
  void theWaitingCallerIsAnsweredFirst() {
    scene.stopAndWait(1, new StopScope.Everything());

    assertThat(scene.all(Effect.Reply.class)).hasSize(1);
    assertThat(scene.effects()).endsWith(new Effect.TerminateSystem());
  }

  @Test
  @DisplayName("SA-17: each proc and each host receives one stop request, including idle hosts")
  void eachProcAndHostReceivesOneRequest() {
    scene.poolHosts("idle", "p");
    scene.arrives(dedicatedHost("d", EVAL, 0));
    scene.create(TRAIN, 1, 1);
    scene.create(EVAL, 1, 1);
    scene.join(TRAIN, 1);
    scene.join(EVAL, 1);
    scene.forgetEffects();

    assertThat(scene.stopEverything()).containsExactly(EVAL, TRAIN);
    scene.stopEverything();
    scene.stop(TRAIN);
    assertThat(scene.all(Effect.StopProc.class))
        .extracting(Effect.StopProc::proc)
        .containsExactly(EVAL.proc(0), TRAIN.proc(0));
    assertThat(scene.all(Effect.StopHost.class))
        .extracting(Effect.StopHost::host)
        .containsExactlyInAnyOrder(poolHost("idle"), poolHost("p"), dedicatedHost("d", EVAL, 0));
    assertThat(scene.all(Effect.StopWorldOnHost.class)).isEmpty();
  }

  @Test
  @DisplayName("SA-17: the system ends once, after all worlds and hosts have ended")
  void theSystemEndsLast() {
    scene.poolHosts("idle", "p");
    scene.create(TRAIN, 1, 1);
    scene.join(TRAIN, 1);
    scene.stopEverything();
    scene.answers(TRAIN.proc(0));
    scene.hostAnswers("idle", Optional.empty());
    assertThat(scene.snapshots()).isEmpty();
    assertThat(scene.all(Effect.TerminateSystem.class)).isEmpty();

    scene.hostAnswers("p", Optional.empty());
    assertThat(scene.all(Effect.TerminateSystem.class)).hasSize(1);
    assertThat(scene.effects()).endsWith(new Effect.TerminateSystem());
  }

  @Test
  @DisplayName("SA-17: the system waits for the slowest world")
  void theSystemWaitsForTheSlowestWorld() {
    scene.poolHosts("p");
    scene.create(TRAIN, 1, 1);
    scene.join(TRAIN, 1);
    scene.stopEverything();
    scene.hostAnswers("p", Optional.empty());
    assertThat(scene.all(Effect.TerminateSystem.class)).isEmpty();

    scene.answers(TRAIN.proc(0));
    assertThat(scene.effects()).endsWith(new Effect.TerminateSystem());
  }

  @Test
  @DisplayName(
      "SA-17: a world that is already being stopped receives no second request, but its host does")
  void aStoppingWorldReceivesNoSecondRequest() {
    scene.poolHosts("p");
    scene.create(TRAIN, 1, 1);
    scene.join(TRAIN, 1);
    scene.stopAndWait(1, TRAIN);
    scene.forgetEffects();
    scene.stopAndWait(2, new StopScope.Everything());
    assertThat(scene.all(Effect.StopProc.class)).isEmpty();
    assertThat(scene.all(Effect.StopHost.class)).hasSize(1);

    scene.answers(TRAIN.proc(0));
    scene.hostAnswers("p", Optional.of(TRAIN));
    assertThat(scene.all(Effect.Reply.class))
        .extracting(Effect.Reply::caller)
        .containsExactly(new Caller(1));
    assertThat(scene.all(Effect.TerminateSystem.class)).isEmpty();

    scene.hostAnswers("p", Optional.empty());
    assertThat(scene.all(Effect.Reply.class)).hasSize(2);
    assertThat(scene.effects()).endsWith(new Effect.TerminateSystem());
  }

  @Test
  @DisplayName(
      "SA-17: the system ends after the grace period, and the result lists missing answers")
  void theGraceEndsItRegardless() {
    scene.poolHosts("idle", "p");
    scene.create(TRAIN, 1, 1);
    scene.create(EVAL, 1, 1);
    scene.join(TRAIN, 1);
    scene.stopAndWait(1, EVAL);
    scene.stopAndWait(2, new StopScope.Everything());
    scene.graceIsOver(WorldId.SYSTEM);

    assertThat(scene.snapshots()).isEmpty();
    assertThat(scene.effects()).endsWith(new Effect.TerminateSystem());
    assertThat(scene.all(Effect.TerminateSystem.class)).hasSize(1);
    assertThat(scene.all(Effect.Reply.class))
        .extracting(Effect.Reply::caller)
        .containsExactly(new Caller(1), new Caller(2));
    ShutdownReport outcome = scene.all(Effect.Reply.class).get(1).report();
    assertThat(outcome.unresponsive())
        .containsExactlyInAnyOrder("proc train[0] on node-train[0]", "host on idle", "host on p");
  }

  @Test
  @DisplayName(
      "SA-17: the system ends when all hosts have ended and the grace period of the last world "
          + "expires")
  void theGraceOfTheLastWorldEndsTheSystem() {
    scene.poolHosts("p");
    scene.create(TRAIN, 1, 1);
    scene.join(TRAIN, 1);
    scene.stopEverything();
    scene.hostAnswers("p", Optional.empty());
    scene.graceIsOver(TRAIN);

    assertThat(scene.effects()).endsWith(new Effect.TerminateSystem());
  }

  @Test
  @DisplayName("SA-17: the system does not wait for a removed host")
  void aRemovedHostIsNotWaitedFor() {
    scene.poolHosts("p");
    scene.stopEverything();
    scene.removed("p");

    assertThat(scene.effects()).endsWith(new Effect.TerminateSystem());
  }

  @Test
  @DisplayName("SA-17: detached procs in world user receive no stop request")
  void worldUserIsSpared() {
    ProcId client = WorldId.USER.proc(0);
    scene.join(
        new JoinRequest(
            client,
            new Incarnation(5, 1),
            "n",
            1,
            address(client, 5),
            Labels.none(),
            ProcLifecycle.DETACHED));
    scene.poolHosts("p");
    scene.stopEverything();

    assertThat(scene.all(Effect.StopProc.class)).isEmpty();
    assertThat(scene.worlds.lookup(client)).isPresent();
    scene.hostAnswers("p", Optional.empty());
    assertThat(scene.effects()).endsWith(new Effect.TerminateSystem());
  }

  @Test
  @DisplayName("SA-17: a system that is ending refuses new worlds and procs")
  void nothingNewBegins() {
    scene.poolHosts("p");
    scene.stopEverything();
    scene.forgetEffects();

    assertThat(scene.create(spec(TRAIN, 1, 1))).isInstanceOf(UpsertWorldReply.Refused.class);
    assertThat(scene.join(TRAIN.proc(0), 5)).isInstanceOf(JoinReply.Refused.class);
    assertThat(scene.effects()).isEmpty();
    assertThat(scene.snapshots()).isEmpty();
  }

  @Test
  @DisplayName(
      "SA-17: a host that arrives while the system ends receives a stop request and is awaited")
  void aLateHostReceivesAStopRequest() {
    scene.poolHosts("p");
    scene.stopEverything();
    scene.forgetEffects();

    scene.arrives(poolHost("q"));
    scene.arrives(poolHost("q"));
    assertThat(scene.all(Effect.StopHost.class))
        .extracting(Effect.StopHost::host)
        .as("once for each report")
        .containsExactly(poolHost("q"), poolHost("q"));
    scene.hostAnswers("p", Optional.empty());
    assertThat(scene.all(Effect.TerminateSystem.class)).isEmpty();
    scene.hostAnswers("q", Optional.empty());
    assertThat(scene.all(Effect.TerminateSystem.class)).hasSize(1);
  }

  @Test
  @DisplayName("SA-17: the system waits for hosts that are members, but have not reported yet")
  void expectedHostsAreAwaited() {
    scene.expects("early");
    scene.stopEverything();
    scene.expects("late");

    for (String host : List.of("early", "late")) {
      assertThat(scene.all(Effect.TerminateSystem.class)).isEmpty();
      scene.arrives(poolHost(host));
      scene.hostAnswers(host, Optional.empty());
    }

    assertThat(scene.all(Effect.StopHost.class))
        .extracting(Effect.StopHost::host)
        .containsExactly(poolHost("early"), poolHost("late"));
    assertThat(scene.effects()).endsWith(new Effect.TerminateSystem());
  }

  @Test
  @DisplayName("SA-17: the result lists a member that never reports, unless it was removed")
  void aSilentMemberIsListed() {
    scene.expects("removed");
    scene.expects("silent");
    scene.removed("removed");
    scene.stopAndWait(1, new StopScope.Everything());
    scene.graceIsOver(WorldId.SYSTEM);

    assertThat(scene.all(Effect.Reply.class).get(0).report().unresponsive())
        .containsExactly("host on silent");
  }

  @Test
  @DisplayName("SA-17: after a takeover, the system does not end before its members are known")
  void anInheritedStopWaitsForTheMembers() {
    scene.poolHosts("p");
    scene.create(TRAIN, 1, 1);
    scene.poolHosts("idle");
    scene.stopEverything();
    scene.loadsRecords();

    scene.removed("p");
    scene.expects("idle");
    scene.present("idle");
    scene.arrives(poolHost("idle"));
    assertThat(scene.all(Effect.TerminateSystem.class)).isEmpty();

    scene.hostAnswers("idle", Optional.empty());
    assertThat(scene.effects()).endsWith(new Effect.TerminateSystem());
  }

  @Test
  @DisplayName("SA-17: after a takeover, the host of a world that was already stopping stops, too")
  void anInheritedStopReachesEveryHost() {
    scene.poolHosts("p");
    scene.create(TRAIN, 1, 1);
    scene.stop(TRAIN);
    scene.stopEverything();
    scene.movesControlPlane();

    scene.arrives(poolHost("p"));
    scene.hostAnswers("p", Optional.of(TRAIN));
    assertThat(scene.all(Effect.StopHost.class)).hasSize(1);
    assertThat(scene.all(Effect.TerminateSystem.class)).isEmpty();

    scene.hostAnswers("p", Optional.empty());
    assertThat(scene.effects()).endsWith(new Effect.TerminateSystem());
  }
}
