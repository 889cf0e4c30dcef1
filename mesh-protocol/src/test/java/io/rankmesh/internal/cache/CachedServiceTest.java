package io.rankmesh.internal.cache;

import static org.assertj.core.api.Assertions.assertThat;

import io.rankmesh.admin.ProcHealth;
import io.rankmesh.admin.ProcInfo;
import io.rankmesh.admin.WorldEvent;
import io.rankmesh.admin.WorldProblems;
import io.rankmesh.admin.WorldSnapshot;
import io.rankmesh.admin.WorldStatus;
import io.rankmesh.internal.protocol.WorldUpdate;
import io.rankmesh.internal.protocol.service.PerShard;
import io.rankmesh.internal.protocol.service.ReplicaTable;
import io.rankmesh.internal.protocol.service.ServiceLayout;
import io.rankmesh.service.ServiceStatus;
import io.rankmesh.topology.Incarnation;
import io.rankmesh.topology.Labels;
import io.rankmesh.topology.ProcAddress;
import io.rankmesh.topology.RankSet;
import io.rankmesh.topology.Shape;
import io.rankmesh.topology.WorldId;
import io.rankmesh.topology.WorldUid;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;

/** The copy of a service of two shards, whose ranks leave gaps in its shape. */
class CachedServiceTest {
  private static final WorldId INDEX = new WorldId("index");
  private static final ServiceLayout LAYOUT = ServiceLayout.of(Shape.parse("shard=2"));

  private final WorldCache cache = new WorldCache();

  /** Publishes the ranks that the service has, and those that have joined since the last time. */
  private WorldDiff publish(List<Integer> ranks, List<Integer> joined) {
    RankSet all = RankSet.of(ranks);
    WorldSnapshot status =
        new WorldSnapshot(
            INDEX,
            new WorldUid("1"),
            LAYOUT.worldShape(all),
            new WorldStatus.Live(),
            LAYOUT.worldLabels(all),
            /* hosts= */ List.of(),
            /* nodes= */ List.of(),
            /* procs= */ List.of(),
            /* pending= */ List.of(),
            WorldProblems.none(),
            /* restartsLostRanks= */ true,
            /* gracePeriod= */ Duration.ZERO,
            /* inputs= */ Map.of(),
            /* isStopping= */ false,
            Optional.of(
                new ReplicaTable(all, RankSet.none(), PerShard.all(1), ReplicaTable.NO_REQUESTS)));
    List<ProcInfo> procs = joined.stream().map(CachedServiceTest::alive).toList();
    return cache
        .apply(new WorldUpdate.Changed(status.ref(), procs, List.of(), Optional.of(status)))
        .diffs()
        .getFirst();
  }

  private static ProcInfo alive(int rank) {
    return new ProcInfo(
        INDEX.proc(rank),
        new Incarnation(/* number= */ 1, /* nodeUid= */ 1),
        "akka://shop@10.0.0.1:2551",
        /* pid= */ 1,
        new ProcAddress("akka://shop@10.0.0.1:2551/system/proc"),
        Labels.none(),
        new ProcHealth.Alive(),
        /* failure= */ Optional.empty(),
        /* failedActors= */ List.of());
  }

  @Test
  void aGapIsNoPendingRank() {
    CachedWorld loading = publish(List.of(0, 1, 3, 5), /* joined= */ List.of(0, 1, 5)).after();
    CachedWorld complete = publish(List.of(0, 1, 3, 5), /* joined= */ List.of(3)).after();

    assertThat(loading.haveAllStarted()).isFalse();
    assertThat(loading.toSnapshot().pending())
        .singleElement()
        .matches(run -> run.first().equals(INDEX.proc(3)) && run.count() == 1);
    assertThat(complete.haveAllStarted()).isTrue();
    assertThat(complete.toSnapshot().size()).hasValue(4);
    assertThat(complete.shards()).isEqualTo(loading.shards());
  }

  @Test
  void aReplicaThatIsGivenUpIsForgottenWithAnEvent() {
    publish(List.of(0, 1, 2, 3), /* joined= */ List.of(0, 1, 2, 3));

    WorldDiff change = publish(List.of(1, 2), /* joined= */ List.of());

    assertThat(change.events())
        .containsExactly(
            new WorldEvent.ProcRemoved(INDEX.proc(0)), new WorldEvent.ProcRemoved(INDEX.proc(3)));
    assertThat(change.after().haveAllStarted()).isTrue();
    assertThat(change.after().toSnapshot().procs()).containsExactly(alive(1), alive(2));
    assertThat(change.after().toSnapshot().service().orElseThrow().shards())
        .flatMap(ServiceStatus.Shard::replicas)
        .map(ServiceStatus.Replica::number)
        .containsExactly(1, 0);
  }
}
