package io.rankmesh.internal.proc;

import static org.assertj.core.api.Assertions.assertThat;

import akka.actor.testkit.typed.javadsl.ActorTestKit;
import akka.actor.testkit.typed.javadsl.TestProbe;
import akka.actor.typed.ActorRef;
import akka.actor.typed.javadsl.Behaviors;
import io.rankmesh.actor.Status;
import io.rankmesh.protocol.proc.ActorSupervisionEvent;
import io.rankmesh.protocol.proc.ActorSupervisionEvent.Cause;
import io.rankmesh.protocol.proc.RankStatus;
import io.rankmesh.protocol.proc.ResourceMessage;
import io.rankmesh.protocol.proc.ResourceName;
import io.rankmesh.protocol.proc.ResourceState;
import io.rankmesh.testing.TestKits;
import io.rankmesh.topology.ValueOverlay;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.LongStream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Test;

/** Keepalives, waits and streams of resources. */
class ResourcesOverTimeTest {
  private static final ResourceName NAME = new ResourceName("trainer");
  private static final ResourceName OTHER = new ResourceName("logger");
  private static final Duration MINUTE = Duration.ofSeconds(60);

  private static ActorTestKit kit;

  private TestProc proc;
  private TestResources resources;

  @BeforeAll
  static void startKit() {
    kit = TestKits.create(TestProc.config());
  }

  @AfterAll
  static void stopKit() {
    kit.shutdownTestKit();
  }

  @BeforeEach
  void startProc() {
    proc = new TestProc(kit);
    resources = new TestResources(proc);
  }

  @AfterEach
  void endProc() {
    proc.close();
  }

  @Test
  @DisplayName(
      "PA-12: a resource without further keepalives is stopped at the next check; others keep "
          + "running")
  void aResourceWithoutKeepalivesIsStopped() {
    resources.create(NAME, "worker");
    resources.create(OTHER, "worker");
    resources.awaitStatus(NAME, new Status.Running());
    resources.awaitStatus(OTHER, new Status.Running());
    resources.keepAlive(NAME, Duration.ofSeconds(90));

    proc.timePasses(MINUTE);
    assertThat(resources.state(NAME).status()).isEqualTo(new Status.Running());
    proc.timePasses(MINUTE);

    resources.awaitStatus(NAME, new Status.Stopped());
    assertThat(resources.state(OTHER).status()).isEqualTo(new Status.Running());
  }

  @Test
  @DisplayName("PA-12: a Failed resource whose actor still runs is stopped without keepalives too")
  void aFailedResourceIsStoppedToo() {
    resources.create(NAME, "worker");
    resources.awaitStatus(NAME, new Status.Running());
    resources.keepAlive(NAME, Duration.ofSeconds(1));
    Cause cause = new Cause.Failed("a reported failure", "");
    proc.agent.tell(new ActorSupervisionEvent(TestProc.actor(NAME.value()), cause, Instant.EPOCH));
    assertThat(resources.state(NAME).status()).isInstanceOf(Status.Failed.class);

    proc.timePasses(MINUTE.dividedBy(2)); // until the first check, which stops the actor

    resources.awaitStatus(NAME, new Status.Stopped());
    proc.awaitActors();
  }

  @Test
  @DisplayName("PA-11: each keepalive renews the lease of a resource from its arrival")
  void eachKeepaliveRenewsTheLease() {
    resources.create(NAME, "worker");
    resources.awaitStatus(NAME, new Status.Running());
    for (int i = 0; i < 5; i++) {
      assertThat(resources.keepAlive(NAME, Duration.ofSeconds(90)).status())
          .isEqualTo(new Status.Running());
      proc.timePasses(MINUTE);
    }
    assertThat(resources.state(NAME).status()).isEqualTo(new Status.Running());
    assertThat(resources.keepAlive(OTHER, MINUTE).status()).isEqualTo(new Status.NotExist());
  }

  @Test
  @DisplayName(
      "PA-15: a wait gets a reply when its status is reached, even if the"
          + " resource is created later")
  void aWaitIsAnsweredWhenItsStatusIsReached() {
    TestProbe<RankStatus> running = resources.await(NAME, new Status.Running());
    TestProbe<RankStatus> stopped = resources.await(NAME, new Status.Stopped());
    TestProbe<RankStatus> never = resources.await(NAME, new Status.Unknown());
    running.expectNoMessage(Duration.ZERO);

    resources.create(NAME, "worker");
    running.expectMessage(new RankStatus(ValueOverlay.of(7, new Status.Running())));
    stopped.expectNoMessage(Duration.ZERO);
    resources.stop(NAME);

    stopped.expectMessage(new RankStatus(ValueOverlay.of(7, new Status.Stopped())));
    resources
        .await(NAME, new Status.Running())
        .expectMessage(new RankStatus(ValueOverlay.of(7, new Status.Stopped())));
    never.expectNoMessage(Duration.ZERO);
  }

  @Test
  @DisplayName(
      "PA-24: a stream contains the current state, then each change in order of generations")
  void aStreamHasEachChange() {
    TestProbe<ResourceState> stream = resources.stream(NAME);
    assertThat(stream.receiveMessage().status()).isEqualTo(new Status.NotExist());
    resources.create(NAME, "worker");
    resources.awaitStatus(NAME, new Status.Running());
    proc.agent.tell(new ResourceMessage.StopAll("a test"));
    proc.awaitEnd();

    List<Long> generations = new ArrayList<>();
    List<Status> statuses = new ArrayList<>();
    for (int i = 0; i < 4; i++) {
      ResourceState state = stream.receiveMessage();
      generations.add(state.generation());
      statuses.add(state.status());
    }

    assertThat(generations).isEqualTo(LongStream.rangeClosed(1, 4).boxed().toList());
    assertThat(statuses)
        .containsExactly(
            new Status.Initializing(),
            new Status.Running(),
            new Status.Stopping(),
            new Status.Stopped());
    stream.expectNoMessage(Duration.ZERO);
  }

  @Test
  @DisplayName("PA-24: a resource whose actor does not stop with its proc is Timeout")
  void aResourceThatDoesNotStopWithItsProcIsTimeout() {
    resources.create(NAME, "worker");
    resources.awaitStatus(NAME, new Status.Running());
    proc.wedgeStubbornly("trainer");
    TestProbe<ResourceState> stream = resources.stream(NAME);
    proc.agent.tell(new ResourceMessage.StopAll("a test"));

    proc.timePasses(TestProc.SETTINGS.stopActorTimeout());

    assertThat(
            TestResources.statuses(
                stream, new Status.Timeout(TestProc.SETTINGS.stopActorTimeout())))
        .containsSubsequence(new Status.Running(), new Status.Stopping());
  }

  @Test
  @DisplayName("PA-24: a terminated subscriber is removed, and the others stay subscribed")
  void anEndedSubscriberIsRemoved() {
    // It stops first, so that the agent's watch reports the termination before the next request.
    ActorRef<ResourceState> gone = kit.spawn(Behaviors.empty());
    kit.stop(gone);
    TestProbe<ResourceState> stays = resources.stream(NAME);
    assertThat(stays.receiveMessage().generation()).isZero();
    proc.agent.tell(new ResourceMessage.StreamState(NAME, gone));
    proc.awaitForgotten();
    var deadLetters = kit.createDeadLetterProbe();

    resources.create(NAME, "worker");

    assertThat(stays.receiveMessage().generation()).isEqualTo(1);
    deadLetters.expectNoMessage(Duration.ZERO);
  }
}
