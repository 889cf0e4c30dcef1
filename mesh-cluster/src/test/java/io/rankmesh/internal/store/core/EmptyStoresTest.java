package io.rankmesh.internal.store.core;

import static org.assertj.core.api.Assertions.assertThat;

import io.rankmesh.internal.store.core.SimulatedNodes.Node;
import java.time.Instant;
import java.util.List;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Test;

/** When nodes with empty stores conclude that no other node will bring them a mesh. */
class EmptyStoresTest {
  private final SimulatedNodes nodes = new SimulatedNodes(3);
  private final Node a = nodes.all.get(0);
  private final Node b = nodes.all.get(1);
  private final Node c = nodes.all.get(2);

  @Test
  void twoEmptyStoresWaitForTheThird() {
    nodes.settle(List.of(a, b));

    assertThat(nodes.all).noneMatch(node -> node.isUnopposed);
  }

  @Test
  @DisplayName("SY-8: all nodes learn that all stores are empty, even if the first one then exits")
  void theOthersLearnItFromTheFirstNodeBeforeThatExits() {
    firstNodeHearsFromAllAndExits();

    nodes.settle();

    assertThat(nodes.all).allMatch(node -> node.isUnopposed);
  }

  @Test
  void aNodeThatReturnsWithAMeshOpposesTheOthersAgain() {
    firstNodeHearsFromAllAndExits();
    a.disk.putAll(nodes.otherMesh("right", Instant.EPOCH));
    a.start();
    nodes.settle();
    nodes.all.forEach(node -> node.isUnopposed = false);

    nodes.settle();

    assertThat(List.of(b, c)).noneMatch(node -> node.isUnopposed);
  }

  private void firstNodeHearsFromAllAndExits() {
    nodes.all.forEach(node -> nodes.all.forEach(member -> node.members.add(member.id)));
    a.acceptor.onTick();
    nodes.deliverAll(nodes.all);
    a.crash();
  }
}
