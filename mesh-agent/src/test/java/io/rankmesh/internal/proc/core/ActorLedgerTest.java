package io.rankmesh.internal.proc.core;

import static org.assertj.core.api.Assertions.assertThat;

import io.rankmesh.actor.Status;
import io.rankmesh.internal.proc.core.ActorLedger.Origin;
import io.rankmesh.internal.protocol.EndpointState;
import io.rankmesh.protocol.proc.ActorSupervisionEvent;
import io.rankmesh.protocol.proc.ActorSupervisionEvent.Cause;
import io.rankmesh.protocol.proc.ResourceMessage.ResourceName;
import io.rankmesh.protocol.proc.ResourceMessage.ResourceState;
import io.rankmesh.protocol.proc.ResourceMessage.ResourceState.ActorState;
import io.rankmesh.topology.ActorId;
import io.rankmesh.topology.ProcId;
import io.rankmesh.topology.Rank;
import io.rankmesh.topology.ValueOverlay;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Test;

class ActorLedgerTest {
  private static final Instant T0 = Instant.parse("2026-11-21T12:00:00Z");
  private static final Duration FIVE = Duration.ofSeconds(5);
  private static final ResourceName NAME = new ResourceName("a");
  private static final ActorId A = ActorId.parse("train[3].a[0]");
  private static final ActorId B = ActorId.parse("train[3].b[0]");
  private static final Rank RANK = new Rank(7);
  private static final Origin ACTOR = new Origin("worker", Optional.of("me"), RANK, false);
  private static final Origin RESOURCE = new Origin("worker", Optional.empty(), RANK, true);
  private static final Optional<String> ANYONE = Optional.empty();

  private final SupervisionEvents events = new SupervisionEvents();
  private final ActorLedger ledger = new ActorLedger(ProcId.parse("train[3]"), 2, events);

  @Test
  @DisplayName("CO-14: only the members of its own spawn learn how an actor has ended")
  void tellsWhyAMemberIsAbsent() {
    ledger.start("a", ACTOR, T0);
    ledger.began(A, T0);
    ledger.terminated(A, true, "broken", T0);

    assertThat(ledger.absence(A, Optional.of("me")))
        .isEqualTo(new EndpointState.Gone("train[3].a[0] has failed: broken", true));
    assertThat(ledger.absence(A, Optional.of("other"))).isEqualTo(new EndpointState.NotSpawned());
  }

  @Test
  @DisplayName("PA-3: a name is in use until its actor has ended")
  void aNameIsInUseUntilItsActorHasEnded() {
    assertThat(ledger.start("a", ACTOR, T0)).isEmpty();

    assertThat(ledger.start("a", ACTOR, T0)).contains("the name is in use; choose another");
    assertThat(ledger.start("proc_agent", ACTOR, T0)).isPresent();
    assertThat(ledger.running()).containsExactly(A);

    ledger.terminated(A, false, "stopped", T0);
    assertThat(ledger.start("a", ACTOR, T0)).isEmpty();
  }

  @Test
  @DisplayName("PA-6, PA-7: the name of a resource stays in use permanently")
  void theNameOfAResourceStaysInUse() {
    running("a", RESOURCE);
    ledger.terminated(A, true, "boom", T0);

    assertThat(ledger.start("a", ACTOR, T0)).isPresent();
    assertThat(ledger.isInUse("a")).isTrue();
  }

  @Test
  @DisplayName("PA-18: the oldest ended actors are forgotten, but no resources")
  void theOldestEndedActorsAreForgotten() {
    running("a", RESOURCE);
    ledger.terminated(A, false, "stopped", T0);
    for (String name : List.of("x", "y", "z")) {
      running(name, ACTOR);
      ledger.terminated(A.owner().actor(name, 0), false, "stopped", T0);
    }

    assertThat(Stream.of("a", "x", "y", "z").map(ResourceName::new))
        .extracting(name -> ledger.state(name, T0).status())
        .containsExactly(
            new Status.Stopped(),
            new Status.NotExist(),
            new Status.Stopped(),
            new Status.Stopped());
  }

  @Test
  void anActorThatDoesNotStopInTimeIsTimeoutUntilItHasTerminated() {
    running("a", ACTOR);
    assertThat(status()).isEqualTo(new Status.Running());

    ledger.stop(A, "a test", T0);
    assertThat(status()).isEqualTo(new Status.Stopping());

    ledger.interrupted(A, FIVE, T0);
    ledger.stop(A, "again", T0);
    assertThat(status()).isEqualTo(new Status.Timeout(FIVE));

    ledger.terminated(A, false, "stopped", T0);
    assertThat(status()).isEqualTo(new Status.Stopped());

    ledger.start("a", ACTOR, T0);
    assertThat(status()).isEqualTo(new Status.Initializing());
  }

  @Test
  void anActorThatDoesNotStopWithItsProcIsTimeout() {
    running("a", RESOURCE);

    ledger.stopAll("a test", T0);
    assertThat(status()).isEqualTo(new Status.Stopping());

    ledger.abortAll(FIVE, T0);
    assertThat(status()).isEqualTo(new Status.Timeout(FIVE));
  }

  @Test
  @DisplayName("PA-6: a resource that cannot be started is Failed with the reason and has no actor")
  void aResourceThatCannotBeStartedIsFailed() {
    ledger.refused("a", RESOURCE, "no such type", T0);

    Status failed = new Status.Failed("no such type");
    assertThat(ledger.state(NAME, T0.plusSeconds(9)))
        .isEqualTo(new ResourceState(NAME, failed, Optional.empty(), T0));
    assertThat(ledger.rankStatus(NAME).overlay()).isEqualTo(ValueOverlay.of(7, failed));

    ledger.stop(A, "a test", T0);
    assertThat(status()).isEqualTo(failed);
  }

  @Test
  @DisplayName("PA-7: a stop marks a failed actor as stopped and has no effect on an unknown actor")
  void aStopOfAFailedActorMarksItStopped() {
    running("a", ACTOR);
    ledger.terminated(A, true, "boom", T0);

    ledger.stop(A, "a test", T0);
    ledger.stop(B, "a test", T0);

    assertThat(status()).isEqualTo(new Status.Stopped());
  }

  @Test
  @DisplayName("PA-7: an actor that throws after a stop request has stopped")
  void anActorThatThrowsWhileItStopsHasStopped() {
    running("a", ACTOR);
    ledger.stop(A, "a test", T0);
    ledger.terminated(A, true, "boom", T0);

    assertThat(status()).isEqualTo(new Status.Stopped());
  }

  @Test
  @DisplayName(
      "PA-9, PA-10: a Failed status contains the events of this actor, not those of an earlier "
          + "one")
  void aFailureShowsWithItsEvents() {
    events.record(new ActorSupervisionEvent(A, new Cause.Failed("old"), T0.minusSeconds(1)));
    running("a", ACTOR);
    ActorSupervisionEvent event = new ActorSupervisionEvent(A, new Cause.Failed("boom"), T0);
    events.record(event);
    ledger.terminated(A, true, "boom", T0);

    Status failed = new Status.Failed("boom");
    assertThat(ledger.state(NAME, T0))
        .isEqualTo(
            new ResourceState(
                NAME, failed, Optional.of(new ActorState(A, RANK, List.of(event))), T0));
    assertThat(ledger.rankStatus(NAME).overlay()).isEqualTo(ValueOverlay.of(7, failed));
  }

  @Test
  @DisplayName("PA-9, PA-10: an unknown name is NotExist and has no rank status")
  void anUnknownNameIsNotExist() {
    assertThat(status()).isEqualTo(new Status.NotExist());
    assertThat(ledger.rankStatus(NAME).overlay().isEmpty()).isTrue();
  }

  @Test
  @DisplayName("AM-6: only requests with the actor's owner or without an owner reach an actor")
  void onlyItsOwnerReachesAnActor() {
    running("a", ACTOR);

    assertThat(ledger.isRunning(A, Optional.of("somebody else"))).isFalse();
    assertThat(ledger.isRunning(A, Optional.of("me"))).isTrue();
    assertThat(ledger.isRunning(A, ANYONE)).isTrue();
  }

  @Test
  @DisplayName(
      "PA-5: actors that end within the stop timeout of their proc have stopped; later ones "
          + "are aborted")
  void actorsThatEndDuringTheStopHaveStopped() {
    running("a", ACTOR);
    running("b", ACTOR);
    running("c", ACTOR);
    ledger.terminated(A.owner().actor("c", 0), false, "stopped", T0);

    ledger.stopAll("a test", T0);
    ledger.terminated(B, false, "stopped", T0);
    assertThat(ledger.isStopped()).isFalse();
    ledger.abortAll(FIVE, T0);
    ledger.terminated(A, false, "interrupted", T0);

    assertThat(ledger.isStopped()).isTrue();
    assertThat(ledger.stopped()).containsExactly(B);
    assertThat(ledger.aborted()).containsExactly(A);
    assertThat(ledger.start("d", ACTOR, T0)).contains("the proc is stopping");
  }

  private void running(String name, Origin origin) {
    ledger.start(name, origin, T0);
    ledger.began(A.owner().actor(name, 0), T0);
  }

  private Status status() {
    return ledger.state(NAME, T0).status();
  }
}
