package io.rankmesh.internal.client;

import static io.rankmesh.internal.client.Events.ALIVE;
import static io.rankmesh.internal.client.Events.KILLED;
import static io.rankmesh.internal.client.Events.TRAIN;
import static io.rankmesh.internal.client.Events.rank;
import static io.rankmesh.testing.Waiting.get;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import akka.actor.testkit.typed.javadsl.ActorTestKit;
import akka.actor.testkit.typed.javadsl.TestProbe;
import io.rankmesh.MeshException;
import io.rankmesh.admin.ProcHealth;
import io.rankmesh.admin.SystemSnapshot;
import io.rankmesh.admin.WorldEvent;
import io.rankmesh.admin.WorldSnapshot;
import io.rankmesh.admin.WorldSnapshot.PendingRanks;
import io.rankmesh.admin.WorldStatus;
import io.rankmesh.internal.SynchronousKits;
import io.rankmesh.protocol.system.SystemMessage;
import java.time.Instant;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Test;

/** Lookups of worlds that are not LIVE. A probe acts as the control plane. */
class WorldLookupTest {
  @AutoClose("shutdownTestKit")
  private static final ActorTestKit KIT = SynchronousKits.create();

  private static final WorldStatus UNHEALTHY = new WorldStatus.Unhealthy(Instant.EPOCH);

  private final TestProbe<SystemMessage> system = KIT.createTestProbe(SystemMessage.class);

  @Test
  @DisplayName("a world whose procs are all alive is usable, even with a failed actor")
  void aWorldWithAFailedActorIsUsable() {
    assertThat(get(lookUp(train(UNHEALTHY, List.of(), ALIVE, ALIVE))).procs()).hasSize(2);
  }

  @Test
  @DisplayName("SA-22: a world with a lost proc is refused")
  void aWorldThatLacksAProcIsRefused() {
    WorldSnapshot train = train(UNHEALTHY, List.of(), ALIVE, KILLED);

    assertThatThrownBy(() -> get(lookUp(train)))
        .isInstanceOf(MeshException.class)
        .hasMessage(
            "world train: it is UNHEALTHY, not LIVE; wait for it, or stop it and create it again\n"
                + "  proc train[1] was killed by signal 9");
  }

  @Test
  @DisplayName("SA-4: a world that was not created is refused, even if procs have joined")
  void aWorldThatWasNotCreatedIsRefused() {
    WorldSnapshot train = train(new WorldStatus.AwaitingCreation(), List.of(), ALIVE);

    assertThatThrownBy(() -> get(lookUp(train)))
        .hasMessageStartingWith("world train: it is AWAITING_CREATION, not LIVE; ");
  }

  @Test
  @DisplayName("SA-22: the error lists only the selected ranks that have not joined")
  void namesTheChosenRanksThatHaveNotJoined() {
    WorldSnapshot train =
        train(UNHEALTHY, List.of(new PendingRanks(rank(1), 7, "waiting for a host")), ALIVE);

    assertThat(new Ranks(List.of(7, 0, 2)).missing(train))
        .containsExactly("train[2]: waiting for a host", "train[7]: waiting for a host");
    assertThatThrownBy(() -> new Ranks(List.of(8)).requireAllIn(train))
        .isInstanceOf(MeshException.class)
        .hasMessage("world train: there is no rank 8; its ranks are 0 to 7");
  }

  @Test
  @DisplayName("SA-26: a lookup waits for the ranks that a planned change is restarting")
  void waitsForAPlannedRestart() {
    WorldSnapshot updating =
        train(new WorldStatus.Updating(), List.of(new PendingRanks(rank(1), 1, "starting")), ALIVE);

    CompletableFuture<WorldSnapshot> world = lookUp(updating);
    var events = system.expectMessageClass(SystemMessage.Subscribe.class).subscriber();
    reply(updating);
    assertThat(world).isNotDone();

    events.tell(new WorldEvent.Live(TRAIN));
    reply(train(new WorldStatus.Live(), List.of(), ALIVE, ALIVE));

    assertThat(get(world).procs()).hasSize(2);
    assertThatThrownBy(() -> WorldLookup.requireRunning(updating))
        .hasMessageStartingWith("world train: it is UPDATING, not LIVE; try again when");
  }

  private CompletableFuture<WorldSnapshot> lookUp(WorldSnapshot answer) {
    CompletableFuture<WorldSnapshot> world =
        new WorldLookup(new ControlPlaneClient(KIT.system(), system.ref()))
            .live(TRAIN)
            .toCompletableFuture();
    reply(answer);
    return world;
  }

  private void reply(WorldSnapshot answer) {
    system
        .expectMessageClass(SystemMessage.Snapshot.class)
        .replyTo()
        .tell(new SystemSnapshot(List.of(answer), List.of(), "run", 1));
  }

  private static WorldSnapshot train(
      WorldStatus status, List<PendingRanks> pending, ProcHealth... healths) {
    WorldEvent.Current current = (WorldEvent.Current) Events.current(healths);
    WorldSnapshot live = current.snapshot().worlds().get(0);
    return new WorldSnapshot(
        TRAIN, live.shape(), status, live.labels(), live.hosts(), live.procs(), pending);
  }
}
