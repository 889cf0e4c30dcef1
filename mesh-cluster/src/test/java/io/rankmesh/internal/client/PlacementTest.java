package io.rankmesh.internal.client;

import static io.rankmesh.internal.client.Events.ALIVE;
import static io.rankmesh.internal.client.Events.TRAIN;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import io.rankmesh.admin.WorldSnapshot;
import io.rankmesh.admin.WorldSnapshot.ProcInfo;
import io.rankmesh.admin.WorldStatus;
import io.rankmesh.internal.cast.Caster.Group;
import io.rankmesh.protocol.cast.Branch;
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
import java.util.stream.Stream;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Test;

class PlacementTest {
  private static final Shape SHAPE = Shape.parse("node=10,slot=2");
  private static final Slice ALL = Slice.all(SHAPE);

  @Test
  @DisplayName(
      "AM-3: adjacent members on one node are one run if their procs have the same incarnation")
  void membersOnANodeAreOneRun() {
    Group group = placement("elsewhere", 16).group("a", ALL);

    assertThat(group.tree()).isEmpty();
    assertThat(group.nodes()).hasSize(10);
    assertThat(group.nodes().get(1).members())
        .isEqualTo(new ValueOverlay<>(List.of(new Run<>(2, 4, 7L))));
  }

  @Test
  @DisplayName(
      "AM-3: above the cast width, other nodes forward a cast: each node once, and never to "
          + "the sender")
  void nodesForwardCastsAboveTheWidth() {
    List<Branch> tree = placement("n3", 2).group("a", ALL).tree();

    assertThat(tree).extracting(Branch::node).containsExactly("n0", "n1");
    assertThat(tree.get(0).below()).extracting(Branch::node).containsExactly("n2", "n4");
    assertThat(nodes(tree))
        .containsExactlyInAnyOrder("n0", "n1", "n2", "n4", "n5", "n6", "n7", "n8", "n9");
  }

  @Test
  @DisplayName(
      "AM-3: a cast takes the same route to a node for each slice, and skips nodes off the route")
  void theRouteIsTheSameForEachSlice() {
    Slice slice = ALL.select("node", Selection.list(9, 4));
    List<Branch> tree = placement("n3", 2).group("a", slice).tree();

    assertThat(nodes(tree)).containsExactly("n0", "n4", "n9");
    assertThat(tree.get(0).members().isEmpty()).isTrue();
  }

  @Test
  @DisplayName("AM-3: a cast to a slice of many pieces takes the same route")
  void theRouteIsTheSameForASliceInPieces() {
    Shape shape = Shape.parse("node=3,slot=100");
    Slice even = Slice.all(shape).select("slot", Selection.range(0, 100, 2));

    assertThat(nodes(placement(shape, "elsewhere", 2).group("a", even).tree()))
        .containsExactly("n0", "n2", "n1");
  }

  @Test
  @DisplayName("AM-3: the relays to a node are the nodes on its route")
  void findsTheRelays() {
    Placement placement = placement("n3", 2);

    assertThat(placement.relaysTo("n9")).containsExactly("n4", "n0");
    assertThat(placement.relaysTo("n1")).isEmpty();
    assertThat(placement.relaysTo("unknown")).isEmpty();
    assertThat(placement("n3", 16).relaysTo("n9")).isEmpty();
  }

  @Test
  @DisplayName("SA-8, SH-5: a slice contains the ranks whose procs have a label")
  void selectsRanksByLabel() {
    Placement placement = placement("n3", 2);
    Slice second = ALL.select("slot", Selection.at(1));

    assertThat(placement.withLabel(second, "zone", "b")).hasToString("node=5..10,slot=1");
    assertThatIllegalArgumentException()
        .isThrownBy(() -> placement.withLabel(second, "zone", "c"))
        .withMessage(
            "world train: no slice has exactly the procs with label zone=c: no rank is selected");
  }

  private static List<String> nodes(List<Branch> tree) {
    return tree.stream()
        .flatMap(branch -> Stream.concat(Stream.of(branch.node()), nodes(branch.below()).stream()))
        .toList();
  }

  /** Returns a placement with two procs on each of ten nodes. */
  private static Placement placement(String self, int width) {
    return placement(SHAPE, self, width);
  }

  private static Placement placement(Shape shape, String self, int width) {
    int perNode = shape.dimensions().get(1).size();
    List<ProcInfo> procs =
        IntStream.range(0, shape.size()).mapToObj(rank -> proc(rank, perNode)).toList();
    WorldSnapshot snapshot =
        new WorldSnapshot(
            TRAIN, shape, new WorldStatus.Live(), Labels.none(), List.of(), procs, List.of());
    return new Placement(snapshot, self, width);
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
