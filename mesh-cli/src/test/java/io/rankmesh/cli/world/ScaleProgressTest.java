package io.rankmesh.cli.world;

import static org.assertj.core.api.Assertions.assertThat;

import io.rankmesh.admin.ProcHealth;
import io.rankmesh.admin.ProcInfo;
import io.rankmesh.admin.WorldCause;
import io.rankmesh.admin.WorldProblems;
import io.rankmesh.admin.WorldSnapshot;
import io.rankmesh.admin.WorldStatus;
import io.rankmesh.internal.protocol.service.PerShard;
import io.rankmesh.internal.protocol.service.ReplicaTable;
import io.rankmesh.internal.protocol.service.ServiceLayout;
import io.rankmesh.topology.Incarnation;
import io.rankmesh.topology.Labels;
import io.rankmesh.topology.ProcAddress;
import io.rankmesh.topology.Shape;
import io.rankmesh.topology.WorldId;
import io.rankmesh.topology.WorldUid;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;

class ScaleProgressTest {
  private static final WorldId INDEX = new WorldId("index");
  private static final String NODE = "akka://mesh@10.0.0.1:25520";

  /** Returns the progress of a shard that should have one replica, and whose second one fails. */
  private static ScaleProgress shrinking(WorldCause... causes) {
    ServiceLayout layout = ServiceLayout.of(Shape.parse("shard=1"));
    ReplicaTable table =
        ReplicaTable.of(layout, PerShard.all(2)).withNumbers(PerShard.all(2), PerShard.all(1));
    return ScaleProgress.of(
        new WorldSnapshot(
            INDEX,
            WorldUid.NONE,
            layout.worldShape(table.ranks()),
            new WorldStatus.Live(),
            layout.worldLabels(table.ranks()),
            /* hosts= */ List.of(),
            /* nodes= */ List.of(),
            List.of(proc(0, Optional.empty()), proc(1, Optional.of("it ignores its interrupt"))),
            /* pending= */ List.of(),
            WorldProblems.none().with(List.of(causes)),
            /* restartsLostRanks= */ true,
            Duration.ZERO,
            Map.of(),
            /* isStopping= */ false,
            Optional.of(table)),
        /* selected= */ Optional.empty());
  }

  private static ProcInfo proc(int rank, Optional<String> failure) {
    return new ProcInfo(
        INDEX.proc(rank),
        new Incarnation(1, 1),
        NODE,
        1,
        new ProcAddress(NODE + "/system/proc"),
        Labels.none(),
        new ProcHealth.Alive(),
        failure,
        List.of());
  }

  @Test
  void theCommandWaitsUntilASurplusReplicaHasGone() {
    assertThat(shrinking().isUnderWay()).isTrue();
  }

  @Test
  void aSurplusMemberThatCannotStopEndsTheWaitWithItsReason() {
    ScaleProgress progress =
        shrinking(new WorldCause.CannotStop(NODE, INDEX.proc(1), "in a handler"));

    assertThat(progress.isUnderWay()).isFalse();
    assertThat(progress.obstacles())
        .singleElement()
        .asString()
        .contains("replica 1 of shard 0", "ignores its interrupt");
  }
}
