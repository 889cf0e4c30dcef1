package io.rankmesh.internal.downing;

import static org.assertj.core.api.Assertions.assertThat;

import io.rankmesh.internal.downing.PartitionDecision.Unreachable;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.Set;
import java.util.TreeSet;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class PartitionDecisionTest {
  private static final Set<String> THREE = Set.of("s1", "s2", "s3");
  private static final Set<String> HOSTS = Set.of("a", "b", "c", "d");

  @ParameterizedTest(name = "{0}: {1} lost")
  @CsvSource({
    "nothing is lost, '', ''",
    "a host has died, s1>a s2>a s3>a b>a, a",
    "two hosts die and the second had lost the first, s1>a s2>a s1>b s2>b s3>b b>a, a b",
    "a host loses much and is not lost to others, a>s1 a>b, a",
    "a host and a node of the control plane have lost each other, a>s1 s1>a, a",
    "two hosts have lost only each other, a>b b>a, b",
    "a node of the control plane has died that had lost another, s1>s2 s2>s1 s3>s1, s1",
    "two of the control plane have lost only each other, s1>s2 s2>s1, s2",
    "one of them has also lost a host, s1>s2 s2>s1 s1>a, s1",
    "a dead host that only another one watches, c>a, a",
    "two hosts have lost a node of the control plane, a>s1 b>s1, a b",
    "one node of the control plane can't reach the hosts, s1>a s1>b s1>c a>s1 b>s1, s1",
    "the majority needs that node, s1>s3 s2>s3 s1>a s1>b s1>c, a b c s3",
    "a link to a dead host does not count against a host, s1>a b>a b>c c>b, a c",
    "a host has lost several that do not watch it, d>a d>b d>c, d"
  })
  @DisplayName(
      "SY-3: lost nodes are determined from the observations, those of the control plane first")
  void lostNodesAreDeterminedFromObservations(String what, String losses, String lost) {
    assertThat(lost(THREE, HOSTS, losses(losses))).as(what).isEqualTo(words(lost));
  }

  @Test
  @DisplayName("SY-3: both sides of a partition reach the same decision, regardless of node names")
  void bothSidesAgree() {
    List<Unreachable> here = losses("s2>s1 s2>a s3>s1 s3>a b>s1 b>a");
    List<Unreachable> there = losses("s1>s2 s1>s3 s1>b a>s2 a>s3 a>b");
    Set<String> hosts = Set.of("a", "b");

    for (List<Unreachable> seen : List.of(here, there)) {
      assertThat(lost(THREE, hosts, seen)).containsExactly("a", "s1");
    }
  }

  @Test
  @DisplayName("SY-3: the remaining nodes can reach each other")
  void noBrokenLinkRemains() {
    for (long seed = 0; seed < 3_000; seed++) {
      Random random = new Random(seed);
      List<String> all = List.of("s1", "s2", "s3", "s4", "s5", "a", "b", "c", "d", "e");
      List<Unreachable> losses = new ArrayList<>();
      for (int i = random.nextInt(25); i > 0; i--) {
        losses.add(new Unreachable(all.get(random.nextInt(10)), all.get(random.nextInt(10))));
      }
      losses.removeIf(loss -> loss.observer().equals(loss.subject()));
      Set<String> lost =
          lost(Set.copyOf(all.subList(0, 5)), Set.copyOf(all.subList(5, 10)), losses);

      assertThat(losses)
          .as("seed %d", seed)
          .allMatch(it -> lost.contains(it.observer()) || lost.contains(it.subject()));
    }
  }

  @Test
  @DisplayName(
      "SY-3: among many control plane nodes, the one that the others have lost is left out")
  void manyControlPlaneNodes() {
    Set<String> nodes = words("a b c d e f g h i j k");

    assertThat(lost(nodes, Set.of(), losses("b>a c>a"))).containsExactly("a");
  }

  private static Set<String> lost(
      Set<String> controlPlane, Set<String> others, List<Unreachable> losses) {
    Set<String> all = new TreeSet<>(controlPlane);
    all.addAll(others);
    all.removeAll(PartitionDecision.together(all, controlPlane, 1, losses));
    return all;
  }

  static List<Unreachable> losses(String text) {
    return words(text).stream()
        .map(word -> word.split(">"))
        .map(pair -> new Unreachable(pair[0], pair[1]))
        .toList();
  }

  static TreeSet<String> words(String text) {
    TreeSet<String> words = new TreeSet<>(List.of(text.trim().split(" ")));
    words.remove("");
    return words;
  }
}
