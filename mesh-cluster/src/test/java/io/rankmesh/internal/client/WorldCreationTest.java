package io.rankmesh.internal.client;

import static io.rankmesh.testing.Waiting.get;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import akka.actor.testkit.typed.javadsl.ActorTestKit;
import akka.actor.testkit.typed.javadsl.ManualTime;
import akka.actor.typed.ActorRefResolver;
import io.rankmesh.MeshException;
import io.rankmesh.WorldSpec;
import io.rankmesh.admin.ProcExit;
import io.rankmesh.admin.ProcHealth;
import io.rankmesh.admin.RankFailure;
import io.rankmesh.admin.ShutdownReport;
import io.rankmesh.admin.SnapshotFilter;
import io.rankmesh.admin.WorldEvent;
import io.rankmesh.admin.WorldProblems;
import io.rankmesh.admin.WorldSnapshot;
import io.rankmesh.admin.WorldStatus;
import io.rankmesh.internal.SynchronousKits;
import io.rankmesh.internal.cache.TerminationCause;
import io.rankmesh.internal.rootcause.RootCauses;
import io.rankmesh.protocol.Refusal;
import io.rankmesh.protocol.system.Recovery;
import io.rankmesh.protocol.system.StopReply;
import io.rankmesh.protocol.system.StopScope;
import io.rankmesh.protocol.system.SystemMessage;
import io.rankmesh.protocol.system.UpsertWorldReply;
import io.rankmesh.protocol.system.WorldRequest;
import io.rankmesh.testing.Waiting;
import io.rankmesh.topology.Labels;
import io.rankmesh.topology.ProcAddress;
import io.rankmesh.topology.ProcId;
import io.rankmesh.topology.WorldId;
import io.rankmesh.topology.WorldRef;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Test;

/** The creation of a world. */
class WorldCreationTest {
  private static final WorldId TRAIN = new WorldId("train");
  private static final ProcId FIRST = TRAIN.proc(0);
  private static final WorldEvent.ProcLost LOST =
      new WorldEvent.ProcLost(
          FIRST, new ProcHealth.Exited(new ProcExit(new ProcExit.Outcome.Exited(1), List.of())));

  private static final WorldSpec SPEC =
      WorldSpec.named("train").withShape("slot=1").withTimeout(Waiting.LIMIT);

  @AutoClose("shutdownTestKit")
  private final ActorTestKit kit = SynchronousKits.create();

  private final ManualTime time = ManualTime.get(kit.system());
  private final ScriptedControlPlane controlPlane = new ScriptedControlPlane(kit);
  private CompletableFuture<WorldWatch> result;
  private SystemMessage.UpsertWorld upsert;

  private void request(WorldSpec spec) {
    result = new WorldCreator(controlPlane.client).create(spec);
    upsert = controlPlane.next(SystemMessage.UpsertWorld.class);
  }

  private void create() {
    WorldRequest world = upsert.request();
    controlPlane.has(
        new WorldSnapshot(
            TRAIN,
            world.uid(),
            world.shape(),
            new WorldStatus.Unhealthy(Instant.EPOCH),
            Labels.none(),
            List.of(),
            List.of(),
            List.of(),
            List.of(),
            WorldProblems.none(),
            world.recovery() instanceof Recovery.Respawn,
            Duration.ZERO,
            Map.of(),
            false,
            /* replicas= */ Optional.empty()));
  }

  private void accept() {
    upsert.replyTo().tell(new UpsertWorldReply.Accepted(TRAIN));
  }

  /** Requests a world, which the control plane accepts. */
  private void begin(WorldSpec spec) {
    request(spec);
    create();
    accept();
  }

  @Test
  @DisplayName("changes that precede the reply are not lost")
  void earlyChangesCount() {
    request(SPEC);
    create();
    controlPlane.publish(Events.joined(0), new WorldEvent.Live(TRAIN));
    accept();

    assertThat(get(result).state().haveAllStarted()).isTrue();
  }

  @Test
  @DisplayName(
      "SA-19: after a takeover, a creation waits until the next control plane reports the world as LIVE")
  void theStateOfTheNextControlPlaneCounts() {
    begin(SPEC);
    controlPlane.failsOver();
    time.timePasses(Duration.ofSeconds(5));
    assertThat(result).isNotDone();

    controlPlane.publish(new WorldEvent.Live(TRAIN));

    assertThat(result).isCompleted();
  }

  @Test
  @DisplayName("SA-19: a creation fails if the control plane no longer knows the accepted world")
  void aForgottenWorldIsNotAwaited() {
    request(SPEC);
    accept();
    answerStop();

    assertThatThrownBy(() -> get(result)).hasMessage("world train: it no longer exists");
  }

  @Test
  @DisplayName("SA-22: a creation fails only when no rank has joined for the idle timeout")
  void aCreationMayTakeAsLongAsItMakesProgress() {
    Duration idle = Duration.ofSeconds(150);
    begin(WorldSpec.named("train").withShape("slot=4"));

    for (int rank = 0; rank < 3; rank++) {
      controlPlane.publish(Events.joined(rank, 1));
      time.timePasses(idle.minusMillis(1));
      assertThat(result).isNotDone();
    }
    time.timePasses(idle);
    answerStop();

    assertThatThrownBy(() -> get(result))
        .isInstanceOf(MeshException.class)
        .hasMessageStartingWith("world train: not live; no progress for 150000 ms");
  }

  @Test
  @DisplayName("SA-5: a refused creation withdraws its repetitions, and leaves the existing world")
  void theExistingWorldIsNotStopped() {
    request(SPEC);
    upsert
        .replyTo()
        .tell(new UpsertWorldReply.Refused(new Refusal("world train", "it exists", "stop it")));

    assertThatThrownBy(() -> get(result)).hasMessage("world train: it exists; stop it");
    assertThatItStopsOnlyItsOwnWorld();
  }

  @Test
  @DisplayName("SA-12: a creation waits for an unreachable proc, and fails when a proc has exited")
  void onlyALostProcEndsIt() {
    begin(SPEC);
    controlPlane.publish(
        Events.joined(0), new WorldEvent.ProcUnreachable(FIRST, new ProcHealth.Unreachable()));
    lose(Events.causes(0, LOST.health()));
    answerStop();
    assertThatThrownBy(() -> get(result))
        .hasMessage("world train: proc train[0] exited with code 1");
  }

  @Test
  @DisplayName("SA-22: a creation without a reply fails in time and stops no other world")
  void noAnswerStopsNothing() {
    request(SPEC.withTimeout(Duration.ofMillis(300)));
    time.timePasses(Duration.ofMillis(300));
    assertThatThrownBy(() -> get(result))
        .hasMessageStartingWith(
            "world train: the control plane did not reply to the request to create it within 300 ms (sent at ")
        .hasMessageContaining("is a node with role mesh-system running?");
    upsert
        .replyTo()
        .tell(new UpsertWorldReply.Refused(new Refusal("world train", "it exists", "stop it")));
    assertThatItStopsOnlyItsOwnWorld();
  }

  @Test
  @DisplayName("a world that is created after its creation has failed is stopped")
  void aLateWorldIsStopped() {
    request(SPEC.withTimeout(Duration.ofMillis(300)));
    time.timePasses(Duration.ofMillis(300));
    assertThatThrownBy(() -> get(result)).hasMessageContaining("did not reply to the request");
    upsert.replyTo().tell(new UpsertWorldReply.Accepted(TRAIN));
    assertThat(controlPlane.next(SystemMessage.Stop.class).scope())
        .isEqualTo(new StopScope.Worlds(List.of(requested())));
  }

  @Test
  @DisplayName(
      "SA-22: a world that is not LIVE in time is stopped, and the error contains the state"
          + " of each missing rank")
  void aLateWorldReportsItsMissingRanks() {
    begin(SPEC.withTimeout(Duration.ofMillis(300)));

    time.timePasses(Duration.ofMillis(300));
    answerStop();

    assertThatThrownBy(() -> get(result))
        .hasMessageStartingWith("world train: not live after 300 ms\n")
        .hasMessageEndingWith("  train[0]: waiting for a host");
  }

  @Test
  @DisplayName("a world that is LIVE at the timeout is not stopped, even if no event said so")
  void aLiveWorldIsNotStopped() {
    begin(SPEC.withTimeout(Duration.ofMillis(300)));

    controlPlane.failsOver();
    controlPlane.publish(new WorldEvent.Live(TRAIN));

    time.timePasses(Duration.ofMillis(300));

    assertThat(get(result).state().summary().status()).isEqualTo(new WorldStatus.Live());
  }

  @Test
  @DisplayName(
      "SA-19: an unanswered request is repeated with its id, and a second reply has no effect")
  void anUnansweredRequestIsRepeated() {
    request(SPEC);
    create();
    time.timePasses(Duration.ofSeconds(2));
    SystemMessage.UpsertWorld again = controlPlane.next(SystemMessage.UpsertWorld.class);
    assertThat(again.request()).isEqualTo(upsert.request());
    again.replyTo().tell(new UpsertWorldReply.Accepted(TRAIN));
    again.replyTo().tell(new UpsertWorldReply.Accepted(TRAIN));
    controlPlane.publish(new WorldEvent.Live(TRAIN));
    assertThat(get(result).state().summary().status()).isEqualTo(new WorldStatus.Live());
  }

  @Test
  @DisplayName(
      "SA-5: a creation subscribes to its own world, and not to an earlier one of the name")
  void anEarlierWorldIsAnother() {
    begin(SPEC);

    assertThat(controlPlane.next(SystemMessage.Subscribe.class).filter())
        .isEqualTo(SnapshotFilter.world(requested()));
  }

  @Test
  @DisplayName(
      "SA-14, SA-22: a creation waits for restarted ranks, and its error has the causes of the termination")
  void restartedRanksAreAwaited() {
    begin(SPEC.withRespawn(2, Duration.ofMinutes(1)));
    assertThat(upsert.request().recovery())
        .isEqualTo(new Recovery.Respawn(2, Duration.ofMinutes(1), false));
    controlPlane.publish(LOST);
    controlPlane.publish(LOST);

    controlPlane.publish(new WorldEvent.Evicted(TRAIN, Events.causes("proc train[0] is out")));
    answerStop();
    assertThatThrownBy(() -> get(result))
        .hasMessage(
            """
            world train: it was evicted before it was live
              proc train[0] is out\
            """);
  }

  @Test
  @DisplayName("SA-22: the error of a creation starts with the cause, which is reported late")
  void theCauseIsAwaited() {
    begin(SPEC.withShape("slot=3"));
    RankFailure victim = failed(0, "java.net.ConnectException: Connection refused");
    lose(WorldProblems.of(victim));
    lose(RootCauses.of(List.of(victim, failed(2, "java.lang.Error: no model"))));
    answerStop();
    assertThatThrownBy(() -> get(result))
        .hasMessageStartingWith("world train: proc train[2] exited with code 1: java.lang.Error")
        .hasMessageContaining("\n  then proc train[0] exited with code 1: java.net.Connect");
  }

  @Test
  @DisplayName("SA-22: a creation does not wait for another cause for long")
  void aLostPeerIsACause() {
    begin(SPEC);
    lose(WorldProblems.of(failed(0, "java.net.ConnectException: Connection refused")));
    time.timePasses(Duration.ofSeconds(1));
    answerStop();
    assertThatThrownBy(() -> get(result))
        .hasMessageStartingWith("world train: proc train[0] exited with code 1: java.net.Connect");
  }

  private void lose(WorldProblems causes) {
    RankFailure first = causes.first().orElseThrow();
    controlPlane.publish(new WorldEvent.ProcLost(first.proc(), first.health()));
    controlPlane.publish(new WorldEvent.CausesChanged(TRAIN, causes));
  }

  private static RankFailure failed(int rank, String error) {
    List<String> output = List.of(error, "\tat shop.Main.main(Main.java:5)");
    ProcHealth health = new ProcHealth.Exited(new ProcExit(new ProcExit.Outcome.Exited(1), output));
    return RankFailure.ofProc(TRAIN.proc(rank), health, Instant.EPOCH, "", 0);
  }

  @Test
  @DisplayName(
      "SA-3: the creator of a world that stops with it renews its subscription, beyond any outage, until the world terminates")
  void theCreatorKeepsItsSubscription() {
    request(SPEC.withStopOnCreatorExit());
    create();
    controlPlane.failsOver();
    accept();
    controlPlane.publish(new WorldEvent.Live(TRAIN));
    controlPlane.isSilent(true);
    for (int minute = 0; minute < 30; minute++) {
      time.timePasses(Duration.ofMinutes(1));
    }
    assertThat(get(result).state().end()).containsInstanceOf(TerminationCause.Unobservable.class);

    controlPlane.failsOver();
    controlPlane.isSilent(false);
    time.timePasses(Duration.ofSeconds(5));
    assertThat(controlPlane.client.owned()).containsExactly(requested());
    controlPlane.publish(new WorldEvent.Stopped(TRAIN));

    var subscriber = controlPlane.next(SystemMessage.Unsubscribe.class).subscriber();
    assertThat(upsert.request().creator())
        .contains(
            new ProcAddress(ActorRefResolver.get(kit.system()).toSerializationFormat(subscriber)));
    assertThat(controlPlane.client.owned()).isEmpty();
  }

  @Test
  @DisplayName("a world is created whose programs fail before the others run")
  void failedProgramsAreAResult() {
    begin(SPEC.withShape("slot=2").withProgram("false"));
    List.of(
            Events.joined(0),
            LOST,
            Events.joined(1),
            Events.lost(1, Events.KILLED),
            new WorldEvent.Failed(TRAIN, Events.causes("proc train[0] exited with code 1")))
        .forEach(controlPlane::publish);

    assertThat(get(result).state().summary().status()).isEqualTo(new WorldStatus.Failed());
  }

  @Test
  @DisplayName("SA-19: a program that has exited during a takeover has started")
  void aProgramMayExitUnseen() {
    begin(SPEC.withShape("slot=2").withProgram("false"));

    lose(Events.causes(0, LOST.health()));
    controlPlane.publish(Events.joined(1));

    assertThat(result).isCompleted();
  }

  @Test
  @DisplayName("a world can't be created with a program that can't be started")
  void aProgramMustRun() {
    begin(SPEC.withShape("slot=2").withProgram("flase"));
    controlPlane.publish(Events.joined(1));
    ProcExit exit = new ProcExit(new ProcExit.Outcome.NotStarted("no such program"), List.of());
    lose(Events.causes(0, new ProcHealth.Exited(exit)));
    answerStop();

    assertThatThrownBy(() -> get(result))
        .hasMessage("world train: proc train[0] could not be started: no such program");
  }

  private WorldRef requested() {
    return new WorldRef(TRAIN, upsert.request().uid());
  }

  private void answerStop() {
    controlPlane
        .next(SystemMessage.Stop.class)
        .replyTo()
        .tell(
            new StopReply.Stopped(
                new ShutdownReport(
                    List.of(TRAIN), List.of(), List.of(), List.of(), List.of(), List.of())));
  }

  private void assertThatItStopsOnlyItsOwnWorld() {
    assertThat(controlPlane.next(SystemMessage.Stop.class).scope())
        .isEqualTo(new StopScope.Worlds(List.of(requested())));
  }
}
