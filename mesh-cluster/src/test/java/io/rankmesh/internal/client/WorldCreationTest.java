package io.rankmesh.internal.client;

import static io.rankmesh.testing.Waiting.get;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import akka.actor.testkit.typed.javadsl.ActorTestKit;
import akka.actor.testkit.typed.javadsl.FishingOutcomes;
import akka.actor.testkit.typed.javadsl.ManualTime;
import akka.actor.testkit.typed.javadsl.TestProbe;
import akka.actor.typed.ActorRef;
import akka.actor.typed.ActorRefResolver;
import io.rankmesh.WorldSpec;
import io.rankmesh.admin.ProcExit;
import io.rankmesh.admin.ProcHealth;
import io.rankmesh.admin.RankFailure;
import io.rankmesh.admin.ShutdownReport;
import io.rankmesh.admin.SnapshotFilter;
import io.rankmesh.admin.SystemSnapshot;
import io.rankmesh.admin.WorldEvent;
import io.rankmesh.admin.WorldProblems;
import io.rankmesh.admin.WorldSnapshot;
import io.rankmesh.admin.WorldStatus;
import io.rankmesh.internal.SynchronousKits;
import io.rankmesh.internal.rootcause.RootCauses;
import io.rankmesh.protocol.ProtocolMessage.Refusal;
import io.rankmesh.protocol.system.SystemMessage;
import io.rankmesh.protocol.system.SystemMessage.StopReply;
import io.rankmesh.protocol.system.SystemMessage.StopScope;
import io.rankmesh.protocol.system.SystemMessage.UpsertWorldReply;
import io.rankmesh.protocol.system.WorldRequest.Recovery;
import io.rankmesh.testing.Waiting;
import io.rankmesh.topology.Labels;
import io.rankmesh.topology.ProcId;
import io.rankmesh.topology.ProcId.ProcAddress;
import io.rankmesh.topology.Shape;
import io.rankmesh.topology.WorldId;
import io.rankmesh.topology.WorldId.WorldRef;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Predicate;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Test;

/** The creation of a world. Probes act as the control plane. */
class WorldCreationTest {
  private static final WorldId TRAIN = new WorldId("train");
  private static final ProcId FIRST = TRAIN.proc(0);
  private static final WorldEvent.ProcLost LOST =
      new WorldEvent.ProcLost(
          FIRST, new ProcHealth.Exited(new ProcExit(new ProcExit.Outcome.Exited(1), List.of())));

  private static final WorldSpec SPEC =
      WorldSpec.named("train").withShape("slot=1").withTimeout(Waiting.LIMIT);

  @AutoClose("shutdownTestKit")
  private static final ActorTestKit KIT = SynchronousKits.create();

  private static final ManualTime TIME = ManualTime.get(KIT.system());

  private TestProbe<SystemMessage> controlPlane;
  private final CompletableFuture<WorldSnapshot> result = new CompletableFuture<>();
  private SystemMessage.Subscribe subscription;
  private SystemMessage.UpsertWorld upsert;
  private ActorRef<?> creation;

  @BeforeEach
  void begin() {
    begin(SPEC);
  }

  @AfterEach
  void end() {
    KIT.stop(creation);
  }

  private void begin(WorldSpec spec) {
    if (creation != null) {
      KIT.stop(creation);
    }
    controlPlane = KIT.createTestProbe(SystemMessage.class);
    creation =
        KIT.spawn(
            new WorldCreator(new ControlPlaneClient(KIT.system(), controlPlane.ref()))
                .creation(spec, result, taken -> {}));
    subscription = controlPlane.expectMessageClass(SystemMessage.Subscribe.class);
    upsert = next(SystemMessage.UpsertWorld.class, any -> true);
  }

  @Test
  @DisplayName("SA-5: a refused creation withdraws its repetitions, and leaves the existing world")
  void theExistingWorldIsNotStopped() {
    subscription.subscriber().tell(LOST);
    upsert
        .replyTo()
        .tell(new UpsertWorldReply.Refused(new Refusal("world train", "it exists", "stop it")));

    assertThatThrownBy(() -> get(result)).hasMessage("world train: it exists; stop it");
    assertThatItStopsOnlyItsOwnWorld();
  }

  @Test
  @DisplayName("events that arrive before the reply are not lost")
  void earlyEventsCount() {
    subscription.subscriber().tell(new WorldEvent.Live(TRAIN));
    upsert.replyTo().tell(new UpsertWorldReply.Accepted(TRAIN));
    WorldSnapshot live = world(new WorldStatus.Live());
    answerSnapshot(live);

    assertThat(get(result)).isEqualTo(live);
  }

  @Test
  @DisplayName("SA-12: a creation waits for an unreachable proc, and fails when a proc has exited")
  void onlyALostProcEndsIt() {
    upsert.replyTo().tell(new UpsertWorldReply.Accepted(TRAIN));
    subscription
        .subscriber()
        .tell(new WorldEvent.ProcUnreachable(FIRST, new ProcHealth.Unreachable()));
    lose(Events.causes(0, LOST.health()));
    answerStop();
    assertThatThrownBy(() -> get(result))
        .hasMessage("world train: proc train[0] exited with code 1");
  }

  @Test
  @DisplayName("SA-22: a creation without a reply fails in time and stops no other world")
  void noAnswerStopsNothing() {
    begin(SPEC.withTimeout(Duration.ofMillis(300)));
    TIME.timePasses(Duration.ofMillis(300));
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
    begin(SPEC.withTimeout(Duration.ofMillis(300)));
    TIME.timePasses(Duration.ofMillis(300));
    assertThatThrownBy(() -> get(result)).hasMessageContaining("did not reply to the request");
    upsert.replyTo().tell(new UpsertWorldReply.Accepted(TRAIN));
    assertThat(next(SystemMessage.Stop.class, any -> true).scope())
        .isEqualTo(new StopScope.Worlds(List.of(requested())));
  }

  @Test
  @DisplayName(
      "SA-22: a world that is not LIVE in time is stopped, and the error contains the state"
          + " of each missing rank")
  void aLateWorldReportsItsMissingRanks() {
    begin(SPEC.withTimeout(Duration.ofMillis(300)));
    upsert.replyTo().tell(new UpsertWorldReply.Accepted(TRAIN));
    var waiting = new WorldSnapshot.PendingRanks(FIRST, 1, "waiting for a host");

    TIME.timePasses(Duration.ofMillis(300));
    answerSnapshot(
        world(new WorldStatus.Unhealthy(Instant.EPOCH))
            .with(List.of(), List.of(), List.of(waiting)));
    answerStop();

    assertThatThrownBy(() -> get(result))
        .hasMessageStartingWith("world train: not live after 300 ms\n")
        .hasMessageEndingWith("  train[0]: waiting for a host");
  }

  @Test
  @DisplayName("a world that is LIVE at the timeout is not stopped, even if no event said so")
  void aLiveWorldIsNotStopped() {
    begin(SPEC.withTimeout(Duration.ofMillis(300)));
    upsert.replyTo().tell(new UpsertWorldReply.Accepted(TRAIN));

    TIME.timePasses(Duration.ofMillis(300));
    answerSnapshot(world(new WorldStatus.Live()));

    assertThatItStoppedNothing();
    assertThat(get(result).status()).isEqualTo(new WorldStatus.Live());
  }

  @Test
  @DisplayName(
      "SA-19: an unanswered request is repeated with its id, and a second reply has no effect")
  void anUnansweredRequestIsRepeated() {
    TIME.timePasses(Duration.ofSeconds(2));
    SystemMessage.UpsertWorld again = next(SystemMessage.UpsertWorld.class, any -> true);
    assertThat(again.request()).isEqualTo(upsert.request());
    again.replyTo().tell(new UpsertWorldReply.Accepted(TRAIN));
    again.replyTo().tell(new UpsertWorldReply.Accepted(TRAIN));
    subscription.subscriber().tell(new WorldEvent.Live(TRAIN));
    answerSnapshot(world(new WorldStatus.Live()));
    assertThat(get(result).status()).isEqualTo(new WorldStatus.Live());
  }

  @Test
  @DisplayName(
      "SA-19: after a takeover, a creation waits until the next control plane reports the "
          + "world as LIVE")
  void theStateOfTheNextControlPlaneCounts() {
    upsert.replyTo().tell(new UpsertWorldReply.Accepted(TRAIN));
    WorldSnapshot live = world(new WorldStatus.Live());
    subscription.subscriber().tell(new WorldEvent.Current(snapshot(live)));
    answerSnapshot(world(new WorldStatus.Unhealthy(Instant.EPOCH)));
    subscription.subscriber().tell(new WorldEvent.Live(TRAIN));
    answerSnapshot(live);
    assertThat(get(result)).isEqualTo(live);
  }

  @Test
  @DisplayName(
      "SA-5: a creation subscribes to its own world, and not to an earlier one of the name")
  void anEarlierWorldIsAnother() {
    assertThat(subscription.filter()).isEqualTo(SnapshotFilter.world(requested()));
  }

  @Test
  @DisplayName(
      "SA-14, SA-22: a creation waits for restarted ranks, and its error has the causes of the termination")
  void restartedRanksAreAwaited() {
    begin(SPEC.withRespawn(2, Duration.ofMinutes(1)));
    assertThat(upsert.request().recovery())
        .isEqualTo(new Recovery.Respawn(2, Duration.ofMinutes(1), false));
    upsert.replyTo().tell(new UpsertWorldReply.Accepted(TRAIN));
    subscription.subscriber().tell(LOST);
    subscription.subscriber().tell(LOST);

    subscription
        .subscriber()
        .tell(new WorldEvent.Evicted(TRAIN, Events.causes("proc train[0] is out")));
    answerStop();
    assertThatThrownBy(() -> get(result))
        .hasMessage(
            """
            world train: it was evicted before it was live
              proc train[0] is out""");
  }

  @Test
  @DisplayName("SA-22: the error of a creation starts with the cause, which is reported late")
  void theCauseIsAwaited() {
    begin(SPEC.withShape("slot=3"));
    upsert.replyTo().tell(new UpsertWorldReply.Accepted(TRAIN));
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
    upsert.replyTo().tell(new UpsertWorldReply.Accepted(TRAIN));
    lose(WorldProblems.of(failed(0, "java.net.ConnectException: Connection refused")));
    TIME.timePasses(Duration.ofSeconds(1));
    answerStop();
    assertThatThrownBy(() -> get(result))
        .hasMessageStartingWith("world train: proc train[0] exited with code 1: java.net.Connect");
  }

  private void lose(WorldProblems causes) {
    RankFailure first = causes.first().orElseThrow();
    subscription.subscriber().tell(new WorldEvent.ProcLost(first.proc(), first.health()));
    subscription.subscriber().tell(new WorldEvent.CausesChanged(TRAIN, causes));
  }

  private static RankFailure failed(int rank, String error) {
    List<String> output = List.of(error, "\tat shop.Main.main(Main.java:5)");
    ProcHealth health = new ProcHealth.Exited(new ProcExit(new ProcExit.Outcome.Exited(1), output));
    return RankFailure.ofProc(TRAIN.proc(rank), health, Instant.EPOCH, "", 0);
  }

  @Test
  @DisplayName(
      "SA-3: the creator of a world that stops with it renews its subscription until the world terminates")
  void theCreatorKeepsItsSubscription() {
    begin(SPEC.withStopOnCreatorExit());
    String subscriber =
        ActorRefResolver.get(KIT.system()).toSerializationFormat(subscription.subscriber());
    assertThat(upsert.request().owner()).contains(new ProcAddress(subscriber));
    upsert.replyTo().tell(new UpsertWorldReply.Accepted(TRAIN));
    subscription.subscriber().tell(new WorldEvent.Live(TRAIN));
    answerSnapshot(world(new WorldStatus.Live()));
    get(result);
    asked();
    TIME.timePasses(Duration.ofSeconds(5));

    assertThat(next(SystemMessage.Subscribe.class, any -> true)).isEqualTo(subscription);
    subscription.subscriber().tell(new WorldEvent.Stopped(TRAIN));
    controlPlane.expectTerminated(creation);
  }

  @Test
  @DisplayName("a world is created whose programs fail before the others run")
  void failedProgramsAreAResult() {
    begin(SPEC.withShape("slot=2").withProgram("false"));
    upsert.replyTo().tell(new UpsertWorldReply.Accepted(TRAIN));
    List.of(
            Events.joined(0),
            LOST,
            Events.joined(1),
            Events.lost(1, Events.KILLED),
            new WorldEvent.Failed(TRAIN, Events.causes("proc train[0] exited with code 1")))
        .forEach(subscription.subscriber()::tell);
    answerSnapshot(world(new WorldStatus.Failed()));

    assertThat(get(result).status()).isEqualTo(new WorldStatus.Failed());
  }

  @Test
  @DisplayName("a world can't be created with a program that can't be started")
  void aProgramMustRun() {
    begin(SPEC.withShape("slot=2").withProgram("flase"));
    upsert.replyTo().tell(new UpsertWorldReply.Accepted(TRAIN));
    subscription.subscriber().tell(Events.joined(1));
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
    next(SystemMessage.Stop.class, stop -> true)
        .replyTo()
        .tell(
            new StopReply.Stopped(
                new ShutdownReport(
                    List.of(TRAIN), List.of(), List.of(), List.of(), List.of(), List.of())));
  }

  private void answerSnapshot(WorldSnapshot world) {
    SnapshotFilter filter = SnapshotFilter.world(requested());
    next(SystemMessage.Snapshot.class, question -> question.filter().equals(filter))
        .replyTo()
        .tell(snapshot(world));
  }

  private void assertThatItStopsOnlyItsOwnWorld() {
    assertThat(next(SystemMessage.Stop.class, any -> true).scope())
        .isEqualTo(new StopScope.Worlds(List.of(requested())));
  }

  private void assertThatItStoppedNothing() {
    controlPlane.expectTerminated(creation);
    assertThat(asked()).noneMatch(SystemMessage.Stop.class::isInstance);
  }

  /** Returns the next message of this type that matches, and skips renewals. */
  private <T extends SystemMessage> T next(Class<T> type, Predicate<T> like) {
    return type.cast(
        controlPlane
            .fishForMessage(
                Waiting.LIMIT,
                message ->
                    type.isInstance(message) && like.test(type.cast(message))
                        ? FishingOutcomes.complete()
                        : FishingOutcomes.continueAndIgnore())
            .get(0));
  }

  /** Returns all requests received so far. */
  private List<SystemMessage> asked() {
    SystemMessage mark =
        new SystemMessage.Snapshot(
            SnapshotFilter.all(), KIT.<SystemSnapshot>createTestProbe().ref());
    controlPlane.ref().tell(mark);
    return controlPlane.fishForMessage(
        Waiting.LIMIT,
        message ->
            message == mark ? FishingOutcomes.complete() : FishingOutcomes.continueAndCollect());
  }

  private static SystemSnapshot snapshot(WorldSnapshot world) {
    return new SystemSnapshot(List.of(world), List.of(), "run-1", 1);
  }

  private static WorldSnapshot world(WorldStatus status) {
    return new WorldSnapshot(
        TRAIN, Shape.of(1), status, Labels.none(), List.of(), List.of(), List.of());
  }
}
