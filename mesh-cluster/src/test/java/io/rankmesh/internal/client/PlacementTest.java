package io.rankmesh.internal.client;

import static io.rankmesh.internal.client.Events.ALIVE;
import static io.rankmesh.internal.client.Events.TRAIN;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import io.rankmesh.admin.WorldSnapshot;
import io.rankmesh.admin.WorldSnapshot.ProcInfo;
import io.rankmesh.admin.WorldStatus;
import io.rankmesh.internal.link.core.Target;
import io.rankmesh.internal.messaging.Receivers;
import io.rankmesh.internal.messaging.Route;
import io.rankmesh.topology.Labels;
import io.rankmesh.topology.ProcId.Incarnation;
import io.rankmesh.topology.ProcId.ProcAddress;
import io.rankmesh.topology.Selection;
import io.rankmesh.topology.Shape;
import io.rankmesh.topology.Slice;
import java.util.List;
import java.util.Optional;
import java.util.stream.IntStream;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Test;

class PlacementTest {
  private static final Shape SHAPE = Shape.parse("node=10,slot=2");
  private static final Slice ALL = Slice.all(SHAPE);

  @Test
  @DisplayName("AM-3: the members on one node share a route")
  void membersOnANodeShareARoute() {
    Receivers group = placement().group("a", ALL);

    assertThat(group.byRoute()).hasSize(10);
    assertThat(group.byRoute().get(new Route.ToNode("n1")))
        .containsExactly(
            new Target(group.member(2).inbox(), 7), new Target(group.member(3).inbox(), 7));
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
    return new Placement(snapshot);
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
