package io.rankmesh.internal.controlplane.core.service;

import static io.rankmesh.internal.controlplane.core.Scene.TRAIN;
import static io.rankmesh.internal.controlplane.core.service.ServiceHosts.VERSION_1;
import static org.assertj.core.api.Assertions.assertThat;

import io.rankmesh.internal.controlplane.core.Scene;
import io.rankmesh.internal.controlplane.core.state.Effect;
import io.rankmesh.internal.controlplane.core.state.Effect.Deadline;
import io.rankmesh.internal.protocol.WorldRecord;
import io.rankmesh.topology.Shape;
import io.rankmesh.topology.WorldId;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Hosts a and b each run a replica of both shards, and the host "spare" only has their files. */
class DeletionsTest {
  private static final Map<WorldId, Shape> SERVICES =
      Map.of(TRAIN, Shape.parse("replica=2,shard=2"));

  private final Scene scene = new Scene();
  private final ServiceHosts hosts = new ServiceHosts(scene);
  private final Set<Integer> files = hosts.shardsOnDisk("spare");

  @BeforeEach
  void start() {
    hosts.rankBytes = (node, service) -> 1;
    hosts.capacityBytes = node -> node.equals("spare") ? 0 : 2;
    hosts.nodesJoin(SERVICES, VERSION_1, "a", "b", "spare");
  }

  private void spareReportsItsFiles() {
    files.addAll(Set.of(0, 1));
    hosts.nodeDeclares("spare", SERVICES);
  }

  private void planOneRound() {
    scene.forgetEffects();
    scene.deadlineExpires(new Deadline.Planning(WorldId.SYSTEM));
  }

  /** Goes on until the next round could permit the first deletion. */
  private void allHostsConfirm() {
    spareReportsItsFiles();
    planOneRound();
    hosts.followPlans();
  }

  private List<Set<Integer>> plannedDeletions() {
    return scene.effects(Effect.PlanServices.class).stream()
        .flatMap(plan -> plan.obsolete().values().stream())
        .toList();
  }

  @ParameterizedTest
  @ValueSource(strings = {"a", "b"})
  @DisplayName("SA-45: no shard is deleted while the host of one of its replicas is silent")
  void aDeletionWaitsForTheHostsOfAllReplicas(String silent) {
    hosts.isSilent = silent::equals;
    spareReportsItsFiles();
    hosts.runUntilIdle();
    assertThat(files).containsExactly(0, 1);

    hosts.endSilence();
    assertThat(files).isEmpty();
  }

  @Test
  @DisplayName("SA-45: each deletion has a confirmation of its own")
  void theConfirmationOfOneShardDoesNotCountForTheNext() {
    allHostsConfirm();
    hosts.isSilent = "a"::equals;

    hosts.runUntilIdle();

    assertThat(files).containsExactly(1);
  }

  @Test
  @DisplayName("SA-45: a plan that arrives late deletes nothing, and is made up for")
  void aLatePlanDeletesNothing() {
    allHostsConfirm();
    planOneRound();
    assertThat(plannedDeletions()).containsExactly(Set.of(0));

    scene.timePasses(Scene.LIMITS.slowWrite().multipliedBy(2));
    hosts.runUntilIdle();
    assertThat(files).containsExactly(0, 1);

    scene.timePasses(Scene.LIMITS.slowWrite().multipliedBy(3));
    scene.deadlineExpires(new Deadline.Confirmations(WorldId.SYSTEM));
    hosts.runUntilIdle();
    assertThat(files).isEmpty();
  }

  @Test
  void aLossAfterTheConfirmationPreventsTheDeletion() {
    allHostsConfirm();
    scene.nodeBecomesUnreachable("b");

    planOneRound();

    assertThat(plannedDeletions()).isEmpty();
  }

  @Test
  void aHostThatIsStillDeletingCausesNoWrites() {
    hosts.isDeleting = "spare"::equals;
    List<WorldRecord> before = scene.storedRecords();
    spareReportsItsFiles();

    hosts.runUntilIdle();

    assertThat(files).containsExactly(0, 1);
    assertThat(scene.storedRecords()).isEqualTo(before);
  }

  @Test
  void aHostOfAnOlderVersionAlsoDeletesAfterAConfirmation() {
    hosts.letDeletionsExpire = false;
    hosts.isSilent = "a"::equals;
    spareReportsItsFiles();
    hosts.runUntilIdle();
    assertThat(files).containsExactly(0, 1);

    hosts.endSilence();
    assertThat(files).isEmpty();
  }
}
