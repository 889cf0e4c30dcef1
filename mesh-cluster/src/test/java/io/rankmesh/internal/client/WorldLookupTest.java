package io.rankmesh.internal.client;

import static io.rankmesh.internal.client.Events.ALIVE;
import static io.rankmesh.internal.client.Events.KILLED;
import static io.rankmesh.internal.client.Events.TRAIN;
import static io.rankmesh.internal.client.Events.rank;
import static io.rankmesh.testing.Waiting.get;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import akka.actor.testkit.typed.javadsl.ActorTestKit;
import io.rankmesh.MeshException;
import io.rankmesh.admin.PendingRanks;
import io.rankmesh.admin.ProcHealth;
import io.rankmesh.admin.WorldSnapshot;
import io.rankmesh.admin.WorldStatus;
import io.rankmesh.internal.SynchronousKits;
import io.rankmesh.topology.Shape;
import java.time.Instant;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Test;

/** Lookups of worlds that are not LIVE. */
class WorldLookupTest {
  @AutoClose("shutdownTestKit")
  private static final ActorTestKit KIT = SynchronousKits.create();

  private static final WorldStatus UNHEALTHY = new WorldStatus.Unhealthy(Instant.EPOCH);

  private final ScriptedControlPlane controlPlane = new ScriptedControlPlane(KIT);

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
    assertThat(world).isNotDone();

    controlPlane.publish(Events.joined(1));

    assertThat(get(world).procs()).hasSize(2);
    assertThatThrownBy(() -> WorldLookup.requireRunning(updating))
        .hasMessageStartingWith("world train: it is UPDATING, not LIVE; try again when");
  }

  private CompletableFuture<WorldSnapshot> lookUp(WorldSnapshot answer) {
    controlPlane.has(answer);
    return new WorldLookup(controlPlane.client)
        .live(TRAIN)
        .thenApply(watch -> watch.state().toSnapshot());
  }

  private static WorldSnapshot train(
      WorldStatus status, List<PendingRanks> pending, ProcHealth... healths) {
    WorldSnapshot live = Events.world(healths);
    int size = healths.length + pending.stream().mapToInt(PendingRanks::count).sum();
    return new WorldSnapshot(
        TRAIN, Shape.of(size), status, live.labels(), live.hosts(), live.procs(), pending);
  }
}
