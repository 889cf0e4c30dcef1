package io.rankmesh.internal.client;

import static io.rankmesh.internal.client.Events.ALIVE;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import akka.Done;
import akka.actor.testkit.typed.javadsl.ActorTestKit;
import akka.actor.testkit.typed.javadsl.LoggingTestKit;
import akka.actor.testkit.typed.javadsl.ManualTime;
import akka.actor.typed.ActorRef;
import akka.actor.typed.javadsl.Behaviors;
import io.rankmesh.admin.SnapshotFilter;
import io.rankmesh.admin.SystemSnapshot;
import io.rankmesh.admin.WorldEvent;
import io.rankmesh.admin.WorldSnapshot;
import io.rankmesh.internal.SynchronousKits;
import io.rankmesh.internal.protocol.Notification.Unavailable;
import io.rankmesh.internal.protocol.WorldUpdate;
import io.rankmesh.protocol.system.SystemMessage;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Test;

/** A client of a running world whose control plane falls silent, with a manual clock. */
class OutageTest {
  private static final Duration TOLERATED_OUTAGE = Duration.ofMinutes(10);
  private static final Duration STEP = Duration.ofSeconds(5);
  private static final WorldSnapshot TRAIN = Events.world(List.of(Events.proc(0, 1, ALIVE)));
  private static final SystemSnapshot STATE =
      new SystemSnapshot(List.of(TRAIN), List.of(), "run", 1);

  @AutoClose("shutdownTestKit")
  private final ActorTestKit kit = SynchronousKits.create();

  private final ActorRef<SystemMessage> controlPlane =
      kit.spawn(
          Behaviors.receiveMessage(message -> {
            answer(message);
            return Behaviors.same();
          }));
  private final ControlPlaneClient client = new ControlPlaneClient(kit.system(), controlPlane);
  private final WorldClient world = new WorldClient(client.watch(TRAIN.ref()));
  private final List<WorldEvent> events = new ArrayList<>();
  private boolean isSilent;
  private boolean isStale;

  private void answer(SystemMessage message) {
    if (isStale && message instanceof SystemMessage.Subscribe subscribe) {
      subscribe.subscriber().unsafeUpcast().tell(new Unavailable("its disk is full"));
    } else if (!isSilent && message instanceof SystemMessage.Subscribe subscribe) {
      WorldUpdate.Version version = new WorldUpdate.Version(1, 0);
      subscribe.subscriber().tell(new WorldUpdate.State(version, STATE, false));
      subscribe.subscriber().tell(new WorldUpdate.Bookmark(version, subscribe.request()));
    } else if (!isSilent && message instanceof SystemMessage.Snapshot snapshot) {
      snapshot.replyTo().tell(STATE);
    } else if (!isSilent && message instanceof SystemMessage.Stop stop) {
      stop.replyTo().unsafeUpcast().tell(new Unavailable("its disk is full"));
    }
  }

  /** Starts all that a job waits for, and then the outage. */
  private List<CompletableFuture<?>> waitsOfAJob() {
    CompletableFuture<Done> subscription = new CompletableFuture<>();
    new EventStream(SnapshotFilter.all(), events::add, subscription).start(client);
    CompletableFuture<?> exits = world.exits();
    CompletableFuture<?> running = world.whenRunning(new Ranks(List.of(0)));
    assertThat(running).isCompleted();
    isSilent = true;
    return List.of(subscription, exits, world.whenRunning(Ranks.ALL), client.stop(TRAIN.ref()));
  }

  private void passes(Duration time) {
    for (long i = 0; i < time.dividedBy(STEP); i++) {
      ManualTime.get(kit.system()).timePasses(STEP);
    }
  }

  @Test
  @DisplayName("SA-18: a client waits for as long as the hosts keep their ranks, and warns once")
  void waitsOutlastTheToleratedOutage() {
    List<CompletableFuture<?>> waits = waitsOfAJob();

    LoggingTestKit.warn("the control plane does not respond")
        .expect(
            kit.system(),
            () -> {
              passes(TOLERATED_OUTAGE);
              return null;
            });

    assertThat(waits).noneMatch(CompletableFuture::isDone);
    assertThat(world.watch().state().end()).isEmpty();
  }

  @Test
  void aClientWarnsLongBeforeARequestTimesOut() {
    waitsOfAJob();

    LoggingTestKit.warn("the control plane does not respond")
        .expect(
            kit.system(),
            () -> {
              passes(Duration.ofSeconds(20));
              return null;
            });
  }

  @Test
  @DisplayName("SA-18: a stop that waits for the store fails with that reason, and is no outage")
  void aWaitingStopIsNoOutage() {
    CompletableFuture<?> stop = client.stop(TRAIN.ref());

    passes(TOLERATED_OUTAGE);
    assertThat(stop).isNotDone();
    passes(client.settings().controlPlaneTimeout().multipliedBy(2));

    assertThatThrownBy(() -> stop.getNow(null)).hasMessageContaining("its disk is full");
  }

  @Test
  @DisplayName("SA-18: a client warns once that its copies are stale, with the reason, and waits")
  void aStaleCopyIsReported() {
    CompletableFuture<Done> subscription = new CompletableFuture<>();
    new EventStream(SnapshotFilter.all(), events::add, subscription).start(client);
    isStale = true;

    LoggingTestKit.warn("its disk is full")
        .expect(
            kit.system(),
            () -> {
              passes(TOLERATED_OUTAGE.multipliedBy(2));
              return null;
            });

    assertThat(subscription).isNotDone();
  }

  @Test
  @DisplayName("SA-18: each outage may last for the whole tolerated outage")
  void theNextOutageStartsAnew() {
    CompletableFuture<Done> subscription = new CompletableFuture<>();
    new EventStream(SnapshotFilter.all(), events::add, subscription).start(client);

    for (int outage = 0; outage < 2; outage++) {
      isSilent = true;
      passes(TOLERATED_OUTAGE);
      isSilent = false;
      passes(STEP);
    }

    assertThat(subscription).isNotDone();
    assertThat(events).containsExactly(new WorldEvent.Current(STATE));
  }

  @Test
  @DisplayName(
      "SA-18: after the tolerated outage, all waits fail with the cause, and later ones fail soon")
  void waitsEndAfterTheToleratedOutage() {
    List<CompletableFuture<?>> waits = new ArrayList<>(waitsOfAJob());

    passes(TOLERATED_OUTAGE.plus(client.settings().controlPlaneTimeout().multipliedBy(2)));
    waits.add(client.stop(TRAIN.ref()));
    passes(client.settings().controlPlaneTimeout().plus(STEP));

    assertThat(waits)
        .allSatisfy(wait ->
            assertThatThrownBy(() -> wait.getNow(null))
                .hasMessageContaining("the control plane has not responded for more than 600 s")
                .hasMessageContaining("mesh.tolerated-outage"));
    assertThat(world.watch().state().end()).as("ends the asks of the world").isPresent();
  }
}
