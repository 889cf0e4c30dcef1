package io.rankmesh.internal.store;

import static io.rankmesh.testing.Waiting.get;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import akka.Done;
import akka.actor.testkit.typed.javadsl.TestProbe;
import akka.actor.typed.ActorSystem;
import akka.actor.typed.Props;
import akka.actor.typed.javadsl.Behaviors;
import io.rankmesh.MeshRoles;
import io.rankmesh.internal.controlplane.WorldStore.StoredState;
import io.rankmesh.internal.controlplane.WorldStore.Superseded;
import io.rankmesh.internal.membership.NodeActors;
import io.rankmesh.internal.protocol.WorldRecord;
import io.rankmesh.internal.wire.PayloadCodec;
import io.rankmesh.protocol.Epoch;
import io.rankmesh.protocol.host.HostMessage.KeptRecords;
import io.rankmesh.protocol.host.HostMessage.ReadRecords;
import io.rankmesh.protocol.host.HostMessage.RecordCopy;
import io.rankmesh.testing.Waiting;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletionStage;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Control-plane nodes in one JVM that store records. Their network can be cut. Each test uses its
 * own worlds.
 */
class DistributedWorldStoreTest {
  @AutoClose private static StoreNodes nodes;

  @BeforeAll
  static void start() {
    nodes = new StoreNodes(3);
  }

  @AfterEach
  void heal() {
    nodes.heal(0);
  }

  @Test
  @DisplayName("SA-19: a takeover with an empty store asks a silent host for its copies again")
  void anEmptyStoreWaitsForASlowHost() {
    WorldRecord train = Records.world("kept", 2);
    List<String> roles = List.of(MeshRoles.HOST);
    try (StoreNodes sole = new StoreNodes(1, node -> Map.of("akka.cluster.roles", roles))) {
      ActorSystem<?> system = sole.replicas(0).system();
      TestProbe<ReadRecords> host = TestProbe.create(system);
      system.systemActorOf(
          Behaviors.monitor(ReadRecords.class, host.ref(), Behaviors.ignore()),
          NodeActors.HOST_AGENT,
          Props.empty());
      var copy =
          new RecordCopy(train.world(), train.version(), new PayloadCodec(system).encode(train));

      CompletionStage<StoredState> takeover = sole.store(0).takeOver();
      host.receiveMessage(Waiting.LIMIT);
      host.receiveMessage(Waiting.LIMIT)
          .replyTo()
          .tell(
              new KeptRecords(
                  system.address().toString(), new Epoch(1), Optional.empty(), List.of(copy)));

      assertThat(get(takeover).worlds()).containsExactly(train);
    }
  }

  @Test
  @DisplayName(
      "SA-19: records survive the loss of the active control-plane node, and saves continue")
  void recordsSurviveTheLossOfANode() {
    WorldRecord train = Records.world("survivor", 2);
    WorldRecord eval = Records.world("survivor-too", 3);
    StoredState first = get(nodes.store(0).takeOver());
    get(nodes.store(0).save(first.epoch(), List.of(train)));

    nodes.cut(0);
    StoredState second = get(nodes.store(1).takeOver());
    get(nodes.store(1).save(second.epoch(), List.of(eval)));
    StoredState third = get(nodes.store(2).takeOver());

    assertThat(first.worlds()).doesNotContain(train);
    assertThat(second.worlds()).contains(train);
    assertThat(second.epoch()).isGreaterThan(first.epoch());
    assertThat(second.executionId()).isEqualTo(first.executionId());
    assertThat(third.worlds()).contains(train, eval);
  }

  @Test
  @DisplayName("SA-19: the epoch grows with each takeover, even if the wall clock goes back")
  void theEpochGrowsWithEveryTakeOver() {
    long now = get(nodes.store(0).takeOver()).epoch().value() + Duration.ofDays(1).toMillis();
    long hour = Duration.ofHours(1).toMillis();

    assertThat(takeOver(0, now)).isEqualTo(new Epoch(now));
    assertThat(takeOver(1, now - hour)).isEqualTo(new Epoch(now + 1));
    assertThat(takeOver(1, now - hour)).isEqualTo(new Epoch(now + 2));
    assertThat(takeOver(2, now + hour)).isEqualTo(new Epoch(now + hour));
  }

  @Test
  @DisplayName(
      "SA-19, SY-3: a minority can neither save nor take over until it has a majority again")
  void aMinorityCanDoNothing() {
    WorldRecord train = Records.world("kept", 2);
    WorldRecord eval = Records.world("unheard", 3);
    WorldRecord other = Records.world("newer", 2);
    Epoch old = get(nodes.store(0).takeOver()).epoch();
    get(nodes.store(0).save(old, List.of(train)));

    nodes.cut(0);
    CompletionStage<Done> save = nodes.store(0).save(old, List.of(eval));
    CompletionStage<StoredState> takeOver = nodes.store(0).takeOver();
    Epoch epoch = get(nodes.store(1).takeOver()).epoch();
    get(nodes.store(1).save(epoch, List.of(other)));
    assertThat(save.toCompletableFuture()).isNotDone();
    assertThat(takeOver.toCompletableFuture()).isNotDone();

    nodes.heal(0);
    assertThatThrownBy(() -> get(save)).isInstanceOf(Superseded.class);
    assertThat(get(takeOver).epoch()).isGreaterThan(epoch);
    assertThat(get(takeOver).worlds()).contains(train, other).doesNotContain(eval);
    assertThatThrownBy(() -> get(nodes.store(0).save(old, List.of(eval))))
        .isInstanceOf(Superseded.class);
  }

  @Test
  @DisplayName("SA-19: a late record of an older control plane is never restored")
  void aLateOldWriteLoses() {
    WorldRecord train = Records.world("punctual", 2);
    WorldRecord late = Records.world("late", 2);
    Epoch old = get(nodes.store(0).takeOver()).epoch();
    get(nodes.store(0).save(old, List.of(train)));
    get(nodes.store(1).takeOver());

    Bucket stale = new Bucket(old, 99, List.of(late));
    get(
        nodes
            .replicas(2)
            .write(Bucket.of(late.world()), Bucket.empty(), bucket -> bucket.merge(stale)));

    assertThat(get(nodes.store(2).takeOver()).worlds()).contains(train).doesNotContain(late);
  }

  @Test
  @Tag("faults")
  @DisplayName("SA-19: simultaneous takeovers have different epochs")
  void simultaneousTakeOversDiffer() {
    InstantSource clock = InstantSource.fixed(Instant.parse("2026-02-03T05:00:00Z"));
    for (int i = 0; i < 3; i++) {
      List<CompletionStage<StoredState>> all =
          IntStream.range(0, 3).mapToObj(node -> nodes.store(node, clock).takeOver()).toList();
      assertThat(all.stream().map(estate -> get(estate).epoch())).doesNotHaveDuplicates();
      assertThat(all.stream().map(estate -> get(estate).executionId()).distinct()).hasSize(1);
    }
  }

  @Test
  @Tag("slow")
  @DisplayName("SA-19: of overlapping saves of a world the last one wins")
  void theLastSaveCounts() {
    DistributedWorldStore store = nodes.store(0);
    Epoch epoch = get(store.takeOver()).epoch();
    // Few enough that their queue does not outlast the reply timeout on a busy machine.
    IntStream.rangeClosed(1, 10)
        .mapToObj(i -> store.save(epoch, List.of(Records.world("busy", i))))
        .toList()
        .forEach(save -> get(save));

    nodes.cut(0);
    assertThat(get(nodes.store(1).takeOver()).worlds())
        .filteredOn(record -> record.world().name().equals("busy"))
        .containsExactly(Records.world("busy", 10));
  }

  @Test
  @DisplayName("SA-19: a node that joins later can take over")
  void aNodeThatJoinsLaterCanTakeOver() {
    WorldRecord train = Records.world("older", 2);
    Epoch epoch = get(nodes.store(0).takeOver()).epoch();
    get(nodes.store(0).save(epoch, List.of(train)));

    int latest = nodes.add();

    assertThat(get(nodes.store(latest).takeOver()).worlds()).contains(train);
  }

  private static Epoch takeOver(int node, long clockMs) {
    return get(nodes.store(node, InstantSource.fixed(Instant.ofEpochMilli(clockMs))).takeOver())
        .epoch();
  }
}
