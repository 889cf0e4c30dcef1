package io.rankmesh.internal.cast;

import static java.util.stream.Collectors.toCollection;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import io.rankmesh.internal.cast.ReductionTree.Block;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Random;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Test;

class ReductionTreeTest {
  @Test
  @DisplayName("AM-20: ranks are grouped as a binary tree, without those that have no value")
  void groupsByRank() {
    assertThat(treeOf(List.of(6, 5, 4, 3, 2, 1, 0)).result()).hasValue("(((0 1) (2 3)) ((4 5) 6))");
    assertThat(treeOf(List.of(1, 2, 3, 4, 7, 9)).result()).hasValue("(((1 (2 3)) (4 7)) 9)");
    assertThat(treeOf(List.of()).result()).isEmpty();
  }

  @Test
  @DisplayName("AM-20: the grouping depends neither on the order of arrival nor on the placement")
  void groupsIndependentlyOfTimingAndPlacement() {
    for (long seed = 0; seed < 200; seed++) {
      Random random = new Random(seed);
      List<Integer> ranks =
          IntStream.range(0, 1 + random.nextInt(100))
              .filter(rank -> random.nextInt(10) > 0)
              .boxed()
              .collect(toCollection(ArrayList::new));
      ReductionTree<String> inOrder = treeOf(ranks);

      Collections.shuffle(ranks, random);
      List<ReductionTree<String>> nodes = Stream.generate(this::tree).limit(3).toList();
      ranks.forEach(rank -> nodes.get(random.nextInt(3)).add(rank, rank + 1, rank.toString()));
      List<Block<String>> sent = new ArrayList<>(nodes.get(0).blocks());
      sent.addAll(nodes.get(1).blocks());
      sent.addAll(nodes.get(2).blocks());
      Collections.shuffle(sent, random);
      ReductionTree<String> caller = tree();
      sent.forEach(block -> caller.add(block.start(), block.end(), block.value()));

      assertThat(caller.result()).as("seed %s", seed).isEqualTo(inOrder.result());
    }
  }

  @Test
  @DisplayName("AM-4: a value that also arrives within a larger block counts once")
  void countsARepeatedValueOnce() {
    ReductionTree<String> tree = tree();
    tree.add(1, 2, "b");
    tree.add(0, 4, "abcd");
    tree.add(2, 4, "cd");
    tree.add(4, 5, "e");
    tree.add(4, 5, "e");

    assertThat(tree.result()).hasValue("(abcd e)");
  }

  @Test
  @DisplayName("AM-20: a range that is not a subtree is refused")
  void refusesARangeThatIsNotABlock() {
    assertThatIllegalArgumentException().isThrownBy(() -> tree().add(1, 3, "bc"));
    assertThatIllegalArgumentException().isThrownBy(() -> tree().add(0, 3, "abc"));
  }

  private ReductionTree<String> tree() {
    return new ReductionTree<>((left, right) -> "(" + left + " " + right + ")");
  }

  private ReductionTree<String> treeOf(List<Integer> ranks) {
    ReductionTree<String> tree = tree();
    ranks.forEach(rank -> tree.add(rank, rank + 1, rank.toString()));
    return tree;
  }
}
