package io.rankmesh.internal.launch;

import static io.rankmesh.internal.launch.OtherMeshes.Verdict.DISMISS;
import static io.rankmesh.internal.launch.OtherMeshes.Verdict.GIVE_WAY;
import static io.rankmesh.internal.launch.OtherMeshes.Verdict.IGNORE;
import static org.assertj.core.api.Assertions.assertThat;

import io.rankmesh.internal.downing.WaitingNode;
import io.rankmesh.internal.launch.OtherMeshes.Stance;
import io.rankmesh.internal.launch.OtherMeshes.Verdict;
import io.rankmesh.internal.protocol.StoredData.Bucket;
import io.rankmesh.internal.protocol.WorldRecord;
import io.rankmesh.internal.store.Records;
import io.rankmesh.internal.store.core.Restoration;
import io.rankmesh.protocol.Epoch;
import io.rankmesh.protocol.Epoch.RecordVersion;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Test;

class OtherMeshesTest {
  private static final WaitingNode BUSY = host("other", /* hasRanks= */ true);
  private static final WaitingNode IDLE = host("other", /* hasRanks= */ false);
  private static final WaitingNode OF_OLDER_VERSION =
      new WaitingNode("host", Optional.empty(), Optional.empty());
  private static final WorldRecord RUNNING = Records.world("train", /* hosts= */ 2);
  private static final WorldRecord WAITING = Records.waitingForHosts("train");

  @Test
  @DisplayName("SY-8: an empty mesh gives way to every node of another mesh")
  void anEmptyMeshGivesWayToEveryNodeOfAnotherMesh() {
    assertThat(verdicts(node(Stance.DEFAULT, "own"), BUSY, IDLE, OF_OLDER_VERSION))
        .containsOnly(GIVE_WAY);
  }

  @Test
  @DisplayName("SY-8: a world that a client has created meanwhile ends no rank of another mesh")
  void aWorldThatAClientHasCreatedMeanwhileEndsNoRankOfAnotherMesh() {
    assertThat(verdicts(node(Stance.DEFAULT, "own", WAITING), BUSY)).containsOnly(GIVE_WAY);
    assertThat(verdicts(node(Stance.DEFAULT, "own", RUNNING), BUSY)).containsOnly(IGNORE);
  }

  @Test
  void aMeshWithWorldsDismissesAnIdleHostThatHasJoinedAWrongStart() {
    assertThat(verdicts(node(Stance.DEFAULT, "own", WAITING), IDLE)).containsOnly(DISMISS);
  }

  @Test
  void dismissesItsOwnFormerHostsAndThoseOfAClusterThatNeverHadAMesh() {
    OtherMeshes node = node(Stance.DEFAULT, "own");
    WaitingNode unserved = new WaitingNode("host", Optional.empty(), Optional.of(false));

    assertThat(verdicts(node, host("own", /* hasRanks= */ true), unserved)).containsOnly(DISMISS);
    assertThat(node.judge(OF_OLDER_VERSION, /* wasRemoved= */ true)).isEqualTo(DISMISS);
    assertThat(verdicts(node(Stance.DEFAULT, "own", RUNNING), OF_OLDER_VERSION))
        .containsOnly(DISMISS);
  }

  @Test
  @DisplayName("SY-8: an explicit step ends the other mesh")
  void anExplicitStepEndsTheOtherMesh() {
    String restored = Restoration.meshId(new UUID(1, 2), /* source= */ "other", new Epoch(1));

    assertThat(verdicts(node(Stance.REPLACES, "own"), BUSY, IDLE)).containsOnly(DISMISS);
    assertThat(verdicts(node(Stance.DEFAULT, restored), BUSY, IDLE)).containsOnly(DISMISS);
  }

  @Test
  void aRestoredMeshEndsOnlyTheMeshThatItWasRestoredFrom() {
    String first = Restoration.meshId(new UUID(1, 2), /* source= */ "staging", new Epoch(1));
    String second = Restoration.meshId(new UUID(3, 4), /* source= */ first, new Epoch(2));

    assertThat(verdicts(node(Stance.DEFAULT, first), BUSY, IDLE)).containsOnly(GIVE_WAY);
    assertThat(verdicts(node(Stance.DEFAULT, second), host(first, /* hasRanks= */ true)))
        .containsOnly(DISMISS);
    assertThat(verdicts(node(Stance.DEFAULT, first), host(second, /* hasRanks= */ true)))
        .containsOnly(GIVE_WAY);
  }

  @Test
  void ofTwoRestoresOfOneBackupTheLaterEndsTheEarlier() {
    String earlier = Restoration.meshId(new UUID(1, 2), /* source= */ "lost", new Epoch(9));
    String later = Restoration.meshId(new UUID(3, 4), /* source= */ "lost", new Epoch(10));

    assertThat(verdicts(node(Stance.DEFAULT, later), host(earlier, /* hasRanks= */ true)))
        .containsOnly(DISMISS);
    assertThat(verdicts(node(Stance.DEFAULT, earlier), host(later, /* hasRanks= */ true)))
        .containsOnly(GIVE_WAY);
  }

  @Test
  void theOwnMeshOfAProgramLeavesOtherMeshesAlone() {
    assertThat(verdicts(node(Stance.GUEST, "own", RUNNING), BUSY, IDLE, OF_OLDER_VERSION))
        .containsOnly(IGNORE);
  }

  @Test
  void aRecentCallKeepsEmptyStoresFromCreatingAMesh() {
    OtherMeshes node = new OtherMeshes(Stance.DEFAULT);
    node.onEarlyCall(BUSY, /* nowNs= */ 0);

    assertThat(node.earlyRival(Optional.empty(), List.of(), /* nowNs= */ 1)).contains(BUSY);
    assertThat(node.earlyRival(Optional.empty(), List.of(), Duration.ofMinutes(1).toNanos()))
        .as("the host has stopped calling")
        .isEmpty();
    assertThat(node.earlyRival(Optional.of("other"), List.of(), /* nowNs= */ 1))
        .as("the node replaces one of three, and the others have the state")
        .isEmpty();
  }

  @Test
  void aCallerWhoseClusterTheNodeHasJoinedIsNoRival() {
    OtherMeshes node = node(Stance.DEFAULT, "own");
    node.onEarlyCall(OF_OLDER_VERSION, /* nowNs= */ 0);

    assertThat(node.earlyRival(Optional.of("own"), List.of("host"), /* nowNs= */ 1)).isEmpty();
  }

  private static List<Verdict> verdicts(OtherMeshes node, WaitingNode... callers) {
    return List.of(callers).stream().map(it -> node.judge(it, /* wasRemoved= */ false)).toList();
  }

  private static OtherMeshes node(Stance stance, String mesh, WorldRecord... worlds) {
    OtherMeshes node = new OtherMeshes(stance);
    node.onBucket(new Bucket(mesh, 0, new RecordVersion(new Epoch(1), 0), List.of(worlds)));
    return node;
  }

  private static WaitingNode host(String mesh, boolean hasRanks) {
    return new WaitingNode("host", Optional.of(mesh), Optional.of(hasRanks));
  }
}
