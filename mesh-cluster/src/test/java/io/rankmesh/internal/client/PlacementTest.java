package io.rankmesh.internal.client;

import static io.rankmesh.internal.client.Events.ALIVE;
import static io.rankmesh.internal.client.Events.TRAIN;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import io.rankmesh.admin.WorldSnapshot;
import io.rankmesh.admin.WorldSnapshot.ProcInfo;
import io.rankmesh.admin.WorldStatus;
import io.rankmesh.internal.cast.Caster.Group;
import io.rankmesh.topology.Incarnation;
import io.rankmesh.topology.Labels;
import io.rankmesh.topology.ProcAddress;
import io.rankmesh.topology.Run;
import io.rankmesh.topology.Selection;
import io.rankmesh.topology.Shape;
import io.rankmesh.topology.Slice;
import io.rankmesh.topology.ValueOverlay;
import java.util.List;
import java.util.Optional;
import java.util.stream.IntStream;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Test;

class PlacementTest {
  private static final Shape SHAPE = Shape.parse("node=10,slot=2");
  private static final Slice ALL = Slice.all(SHAPE);

  @Test
  @DisplayName(
      "AM-3: adjacent members on one node are one run if their procs have the same incarnation")
  void membersOnANodeAreOneRun() {
    Group group = placement().group("a", ALL);

    assertThat(group.nodes()).hasSize(10);
    assertThat(group.nodes().get(1).members())
        .isEqualTo(new ValueOverlay<>(List.of(new Run<>(2, 4, 7L))));
  }

  @Test
  @DisplayName("SA-8: a slice contains the ranks whose procs have a label")
  void selectsRanksByLabel() {
    Placement placement = placement();
    Slice second = ALL.select("slot", Selection.at(1));

    assertThat(placement.withLabel(second, "zone", "b")).hasToString("node=5..10,slot=1");
    assertThatIllegalArgumentException()
        .isThrownBy(() -> placement.withLabel(second, "zone", "c"))
        .withMessage(
            "world train: no slice has exactly the procs with label zone=c: no rank is selected");
  }

  /** Returns a placement with two procs on each of ten nodes. */
  private static Placement placement() {
    int perNode = SHAPE.dimensions().get(1).size();
    List<ProcInfo> procs =
        IntStream.range(0, SHAPE.size()).mapToObj(rank -> proc(rank, perNode)).toList();
    WorldSnapshot snapshot =
        new WorldSnapshot(
            TRAIN, SHAPE, new WorldStatus.Live(), Labels.none(), List.of(), procs, List.of());
    return new Placement(snapshot, "elsewhere");
  }

  private static ProcInfo proc(int rank, int perNode) {
    return new ProcInfo(
        TRAIN.proc(rank),
        new Incarnation(7, 1),
        "n" + rank / perNode,
        1,
        new ProcAddress("akka://n"),
        Labels.of("zone", rank / perNode < 5 ? "a" : "b"),
        ALIVE,
        Optional.empty(),
        List.of());
  }
}
