package io.rankmesh.internal.controlplane.core.service;

import static io.rankmesh.internal.controlplane.core.Scene.EVAL;
import static io.rankmesh.internal.controlplane.core.Scene.TRAIN;
import static io.rankmesh.internal.controlplane.core.service.ServiceHosts.VERSION_1;
import static io.rankmesh.internal.controlplane.core.service.ServiceHosts.VERSION_2;
import static org.assertj.core.api.Assertions.assertThat;

import io.rankmesh.admin.WorldStatus;
import io.rankmesh.internal.controlplane.core.Scene;
import io.rankmesh.internal.protocol.WorldRecord;
import io.rankmesh.internal.protocol.service.ServiceLayout;
import io.rankmesh.protocol.system.WorldRequest;
import io.rankmesh.topology.Shape;
import io.rankmesh.topology.WorldId;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A service that an earlier Rankmesh declares with the replicas as a dimension of its shape. */
class ForeignReplicasTest {
  private static final Shape FOREIGN_SHAPE = Shape.parse("shard=3,replica=2");
  private static final Map<WorldId, Shape> INDEX = Map.of(TRAIN, Shape.parse("replica=2,shard=3"));

  private final Scene scene = new Scene();
  private final ServiceHosts hosts = new ServiceHosts(scene);

  private void hostsDeclareTheForeignShapeWithReplicas() {
    hosts.declaration =
        (node, shape) ->
            shape.equals(FOREIGN_SHAPE)
                ? new Declaration(
                    new ServiceLayout(shape, Optional.of("replica")), Optional.empty())
                : Declaration.of(shape);
  }

  /** Starts a control plane with the record of a service that runs on the nodes a and b. */
  private void takeOverFromTheEarlierVersion() {
    hosts.nodesJoin(Map.of(TRAIN, FOREIGN_SHAPE), VERSION_1, "a", "b");
    WorldRecord.Created record = scene.storedRecordOf(TRAIN);
    WorldRequest request = record.request();
    scene.storeRevertsTo(
        new WorldRecord.Created(
            record.version(),
            request.withShape(FOREIGN_SHAPE, request.labels().with("mesh-replicas", "replica")),
            record.newestStoppedIncarnation(),
            record.restarts(),
            record.changes(),
            record.status(),
            record.hasBeenLive(),
            record.hosts(),
            record.ranks(),
            record.group(),
            record.deaths(),
            record.failures(),
            record.absences(),
            /* replicas= */ Optional.empty(),
            record.evictionAt(),
            record.ending()));
    scene.newControlPlaneTakesOver();
  }

  @Test
  void itsDeclarationIsRefusedOnceWithTheRemedyAndOtherServicesRun() {
    hostsDeclareTheForeignShapeWithReplicas();

    hosts.nodesJoin(Map.of(TRAIN, FOREIGN_SHAPE, EVAL, Shape.of(2)), VERSION_1, "a", "b");

    assertThat(scene.storedRecords()).map(WorldRecord::world).containsExactly(EVAL);
    assertThat(scene.status(EVAL)).isEqualTo(new WorldStatus.Live());
    assertThat(hosts.log)
        .singleElement()
        .matches(line -> line.text().contains(ServiceLayout.FOREIGN_REPLICAS));
  }

  @Test
  void aNewControlPlaneLeavesItsMembersAloneAndGivesANewNodeNoRanks() {
    takeOverFromTheEarlierVersion();
    hostsDeclareTheForeignShapeWithReplicas();
    hosts.allReportToNewControlPlane();
    hosts.memberStarts = 0;

    hosts.nodesJoin(INDEX, VERSION_2, "x");

    assertThat(hosts.ranksOn("a") + hosts.ranksOn("b")).isEqualTo(6);
    assertThat(hosts.memberStarts).isZero();
    assertThat(hosts.isReady("x", TRAIN)).isFalse();
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void whenAllItsNodesHaveStoppedNewOnesReplaceItsRecordAndUseItsFiles(boolean areNewNodesFirst) {
    hosts.hasPreparation = true;
    takeOverFromTheEarlierVersion();
    ServiceHosts next = new ServiceHosts(scene);
    next.hasPreparation = true;
    next.skipsRebalanceDelay = false;
    List.of("x", "y").forEach(node -> next.shardsOnDisk(node).addAll(Set.of(0, 1, 2)));

    if (areNewNodesFirst) {
      next.nodesJoin(INDEX, VERSION_2, "x", "y");
      List.of("a", "b").forEach(next::nodeIsRemoved);
    } else {
      List.of("a", "b").forEach(next::nodeIsRemoved);
      next.nodesJoin(INDEX, VERSION_2, "x", "y");
    }
    next.rebalanceDelayPasses();

    assertThat(scene.snapshot(TRAIN).shape()).isEqualTo(INDEX.get(TRAIN));
    assertThat(scene.snapshot(TRAIN).status()).isEqualTo(new WorldStatus.Live());
    assertThat(next.loads).hasSize(6).noneMatch(ServiceHosts.Load::isCold);
  }
}
