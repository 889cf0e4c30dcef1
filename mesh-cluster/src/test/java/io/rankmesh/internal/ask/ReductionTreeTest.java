package io.rankmesh.internal.ask;

import static java.util.stream.Collectors.toCollection;
import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Random;
import java.util.stream.IntStream;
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
  @DisplayName("AM-20: the grouping does not depend on the order of arrival")
  void groupsIndependentlyOfTiming() {
    for (long seed = 0; seed < 200; seed++) {
      Random random = new Random(seed);
      List<Integer> ranks =
          IntStream.range(0, 1 + random.nextInt(100))
              .filter(rank -> random.nextInt(10) > 0)
              .boxed()
              .collect(toCollection(ArrayList::new));
      ReductionTree<String> inOrder = treeOf(ranks);

      Collections.shuffle(ranks, random);

      assertThat(treeOf(ranks).result()).as("seed %s", seed).isEqualTo(inOrder.result());
    }
  }

  private ReductionTree<String> treeOf(List<Integer> ranks) {
    ReductionTree<String> tree =
        new ReductionTree<>((left, right) -> "(" + left + " " + right + ")");
    ranks.forEach(rank -> tree.add(rank, rank.toString()));
    return tree;
  }
}
