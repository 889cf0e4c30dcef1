package io.rankmesh.internal.discovery;

import static org.assertj.core.api.Assertions.assertThat;

import io.rankmesh.internal.discovery.FounderElection.Step;
import io.rankmesh.internal.discovery.NodeStatus.Candidate;
import io.rankmesh.internal.discovery.NodeStatus.Stage;
import io.rankmesh.internal.downing.ProcessProbe.Answer;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

class FounderElectionTest {
  private static final int ANSWER = 10;
  private static final int SILENCE = 50;

  private final Map<String, Answer> machines = new HashMap<>();
  private long ids = 100;

  private FounderElection controlPlane(String self, int nodes) {
    FounderElection election =
        new FounderElection(
            self, 0, true, FormerCluster.NONE, List.of(), settings(nodes), () -> ids++);
    election.listed(List.of());
    return election;
  }

  private static DiscoverySettings settings(int nodes) {
    return new DiscoverySettings(
        Optional.of(AddressSource.parse("dns:mesh")),
        List.of(),
        nodes,
        Duration.ofNanos(ANSWER),
        Duration.ofNanos(SILENCE),
        Duration.ZERO);
  }

  private Step next(FounderElection election, long now) {
    return election.next(Stage.LOOKING, Set.of(), machines, now);
  }

  private static NodeStatus looking(String node, boolean isReady, Optional<Candidate> vote) {
    return new NodeStatus(node, 0, true, Stage.LOOKING, isReady, vote);
  }

  private static NodeStatus in(String node, Stage stage) {
    return new NodeStatus(node, 0, true, stage, false, Optional.empty());
  }

  @Test
  @DisplayName("SY-8: the only control plane node creates a cluster at once")
  void theOnlyNodeCreatesAClusterAtOnce() {
    machines.put("a", Answer.OPEN);

    assertThat(next(controlPlane("a", 1), 0)).isEqualTo(new Step.Create());
  }

  @Test
  @DisplayName("SY-8: no node creates a cluster before it knows the others")
  void waitsForTheList() {
    FounderElection a =
        new FounderElection("a", 0, true, FormerCluster.NONE, List.of(), settings(1), () -> 0);

    assertThat(next(a, 0)).isEqualTo(new Step.Wait(List.of("a")));
    a.listed(List.of());
    assertThat(next(a, 1)).isEqualTo(new Step.Create());
  }

  @Test
  @DisplayName("SY-8: a node that is started again returns to the hosts that it knew")
  void returnsToItsCluster() {
    FounderElection a =
        new FounderElection(
            "a",
            0,
            true,
            new FormerCluster(List.of("b"), List.of("h")),
            List.of(),
            settings(3),
            () -> 0);
    a.listed(List.of());
    machines.putAll(Map.of("b", Answer.OPEN, "h", Answer.OPEN));

    assertThat(next(a, 0)).isEqualTo(new Step.Wait(List.of("a")));
    a.heard(looking("b", true, Optional.empty()), 1);
    a.heard(new NodeStatus("h", 0, false, Stage.UP, false, Optional.empty()), 1);
    assertThat(next(a, 1)).isEqualTo(new Step.Join(List.of("h")));
    assertThat(a.status(Stage.LOOKING).stage()).isEqualTo(Stage.RETURNING);

    machines.put("h", Answer.REFUSED);
    assertThat(next(a, 2)).isEqualTo(new Step.Wait(List.of("a", "b")));
  }

  @Test
  @DisplayName("SY-8: a node does not return to hosts if the others have created a new cluster")
  void prefersTheNewCluster() {
    FounderElection a =
        new FounderElection(
            "a",
            0,
            true,
            new FormerCluster(List.of(), List.of("h")),
            List.of(),
            settings(3),
            () -> 0);
    a.listed(List.of("b"));
    machines.putAll(Map.of("b", Answer.OPEN, "h", Answer.OPEN));
    a.heard(new NodeStatus("h", 0, false, Stage.UP, false, Optional.empty()), 0);
    a.heard(in("b", Stage.JOINING), 0);

    assertThat(next(a, 0)).isEqualTo(new Step.Wait(List.of("a", "b")));
    a.heard(in("b", Stage.UP), 1);
    assertThat(next(a, 1)).isEqualTo(new Step.Join(List.of("b")));
  }

  @Test
  @DisplayName("SY-8: one of three control plane nodes waits for another one")
  void oneOfThreeNodesWaits() {
    FounderElection a = controlPlane("a", 3);
    machines.putAll(Map.of("a", Answer.OPEN, "b", Answer.REFUSED, "c", Answer.NONE));

    assertThat(next(a, 0)).isEqualTo(new Step.Wait(List.of("a")));
    assertThat(next(a, 1_000)).isEqualTo(new Step.Wait(List.of("a")));
    machines.put("b", Answer.OPEN);
    a.heard(looking("b", false, Optional.empty()), 1_000);
    assertThat(next(a, 1_000)).isEqualTo(new Step.Wait(List.of("a", "b")));
  }

  /** Returns node a of a mesh that has grown from one control plane node to a, b and c. */
  private static FounderElection ofGrownMesh() {
    DiscoverySettings seeds =
        new DiscoverySettings(
            Optional.empty(),
            List.of(),
            1,
            Duration.ofNanos(ANSWER),
            Duration.ofNanos(SILENCE),
            Duration.ZERO);
    FormerCluster former = new FormerCluster(List.of("b", "c"), List.of());
    FounderElection a = new FounderElection("a", 0, true, former, List.of(), seeds, () -> 0);
    a.listed(List.of());
    return a;
  }

  @ParameterizedTest
  @DisplayName("SA-25: only votes of its former control plane nodes let a node create a cluster")
  @EnumSource
  void needsAMajorityOfItsFormerCluster(Answer answer) {
    FounderElection a = ofGrownMesh();
    Optional<Candidate> vote = Optional.of(new Candidate("a", 0));
    machines.putAll(Map.of("b", answer, "c", answer));

    assertThat(next(a, 0)).isNotEqualTo(new Step.Create());
    a.heard(looking("stranger", true, vote), 1_000);
    assertThat(next(a, 1_000)).isInstanceOf(Step.Wait.class);
    assertThat(a.contacts()).contains("b", "c");

    machines.put("b", Answer.OPEN);
    a.heard(looking("b", true, vote), 1_001);
    assertThat(next(a, 1_001)).isEqualTo(new Step.Create());
  }

  @Test
  @DisplayName("SA-25: two restarted nodes do not take each other for their former cluster")
  void doesNotReturnToAReturningNode() {
    FounderElection a = ofGrownMesh();
    machines.putAll(Map.of("b", Answer.OPEN, "c", Answer.REFUSED));
    a.heard(in("b", Stage.RETURNING), 0);

    next(a, 0);

    assertThat(a.status(Stage.LOOKING).stage()).isEqualTo(Stage.LOOKING);
  }

  @Test
  @DisplayName("SY-8: a candidate creates the cluster with the votes of a majority")
  void aCandidateNeedsAMajority() {
    FounderElection a = controlPlane("a", 3);
    a.heard(looking("b", true, Optional.empty()), 0);
    next(a, 0);
    Candidate candidate = a.status(Stage.LOOKING).vote().orElseThrow();

    a.heard(looking("b", true, Optional.of(new Candidate("a", candidate.id() - 1))), 1);
    assertThat(next(a, 1)).isInstanceOf(Step.Wait.class);
    a.heard(looking("b", true, Optional.of(candidate)), 2);
    assertThat(next(a, 2)).isEqualTo(new Step.Create());
    assertThat(a.status(Stage.LOOKING).stage()).isEqualTo(Stage.JOINING);
  }

  @Test
  @DisplayName(
      "SY-8: a vote binds until the candidate has withdrawn, ended or been silent for long")
  void aVoteBinds() {
    Candidate c = new Candidate("c", 1);
    Candidate a = new Candidate("a", 2);
    FounderElection b = controlPlane("b", 3);
    b.heard(looking("c", true, Optional.of(c)), 0);
    next(b, 0);
    assertThat(b.status(Stage.LOOKING).vote()).contains(c);

    b.heard(looking("a", true, Optional.of(a)), SILENCE - 1);
    next(b, SILENCE - 1);
    assertThat(b.status(Stage.LOOKING).vote()).contains(c);

    b.heard(looking("c", true, Optional.of(a)), SILENCE - 1);
    next(b, SILENCE - 1);
    assertThat(b.status(Stage.LOOKING).vote()).contains(a);

    machines.put("a", Answer.REFUSED);
    next(b, SILENCE);
    assertThat(b.status(Stage.LOOKING).vote()).isNotEqualTo(Optional.of(a));
  }

  @Test
  @DisplayName("SY-8: a node that may be in a cluster has time to answer before an election")
  void waitsForTheAnswerOfEachListedNode() {
    FounderElection a = controlPlane("a", 3);
    machines.putAll(Map.of("b", Answer.OPEN, "c", Answer.OPEN));
    a.heard(looking("b", true, Optional.empty()), 0);

    next(a, 0);
    assertThat(a.status(Stage.LOOKING).isReady()).isFalse();
    a.heard(looking("b", true, Optional.empty()), ANSWER);
    next(a, ANSWER);
    assertThat(a.status(Stage.LOOKING).isReady()).isTrue();
  }

  @Test
  @DisplayName("SY-8: no cluster is created if more control plane nodes answer than are expected")
  void moreNodesThanExpectedCreateNoCluster() {
    FounderElection a = controlPlane("a", 2);
    List.of("b", "c").forEach(node -> a.heard(looking(node, true, Optional.empty()), 0));

    assertThat(next(a, 0)).isEqualTo(new Step.Wait(List.of("a", "b", "c")));
    assertThat(a.status(Stage.LOOKING).vote()).isEmpty();
  }

  @Test
  @DisplayName("SY-8: hosts join a cluster only when it works, control plane nodes before")
  void joinsAnExistingCluster() {
    FounderElection host =
        new FounderElection("h", 0, false, FormerCluster.NONE, List.of(), settings(3), () -> 0);
    FounderElection c = controlPlane("c", 3);
    for (FounderElection node : List.of(host, c)) {
      node.heard(in("a", Stage.JOINING), 0);
    }

    assertThat(next(host, 0)).isEqualTo(new Step.Wait(List.of("a")));
    assertThat(next(c, 0)).isEqualTo(new Step.Join(List.of("a")));
    host.heard(in("b", Stage.UP), 0);
    assertThat(next(host, 0)).isEqualTo(new Step.Join(List.of("b")));
  }

  @Test
  @DisplayName("SY-8: a node leaves a cluster without a majority when another one works")
  void startsAgainToJoinAWorkingCluster() {
    FounderElection a = controlPlane("a", 3);
    for (int now = 0; now <= ANSWER; now++) {
      a.heard(in("b", Stage.UP), now);
      a.heard(in("c", Stage.UP), now);
      Step ofTheSame = a.next(Stage.JOINING, Set.of("a", "b", "c"), machines, now);
      assertThat(ofTheSame).isInstanceOf(Step.Wait.class);
    }
    assertThat(a.next(Stage.JOINING, Set.of("a"), machines, ANSWER)).isInstanceOf(Step.Wait.class);
    a.heard(in("b", Stage.UP), 2 * ANSWER);
    assertThat(a.next(Stage.JOINING, Set.of("a"), machines, 2 * ANSWER))
        .isEqualTo(new Step.Restart());
  }

  @Test
  @DisplayName("SY-8: a node that has answered is the same one as long as it was not started again")
  void recognizesANodeThatWasStartedAgain() {
    FounderElection a = controlPlane("a", 3);
    a.heard(new NodeStatus("b", 7, true, Stage.UP, false, Optional.empty()), 0);

    assertThat(a.isPresent("b", 7, ANSWER - 1)).isTrue();
    assertThat(a.isPresent("b", 8, ANSWER - 1)).isFalse();
    assertThat(a.isPresent("b", 7, ANSWER)).isFalse();
  }

  @Test
  @DisplayName("SY-7: a host asks one control plane node, and the next if that does not help")
  void aHostAsksOneNodeAtATime() {
    FounderElection host =
        new FounderElection("h", 0, false, FormerCluster.NONE, List.of(), settings(3), () -> 0);
    machines.putAll(Map.of("a", Answer.OPEN, "b", Answer.OPEN, "c", Answer.REFUSED));

    assertThat(host.asks(machines, 0)).containsExactly("a");
    assertThat(host.asks(machines, ANSWER - 1)).containsExactly("a");
    assertThat(host.asks(machines, ANSWER)).as("after silence").containsExactly("b");

    for (int now = ANSWER; now < ANSWER + SILENCE; now++) {
      host.heard(looking("b", false, Optional.empty()), now);
      assertThat(host.asks(machines, now)).containsExactly("b");
    }
    assertThat(host.asks(machines, ANSWER + SILENCE)).as("not in a cluster").containsExactly("a");

    machines.put("a", Answer.REFUSED);
    assertThat(host.asks(machines, ANSWER + SILENCE)).containsExactly("b");
    assertThat(controlPlane("a", 3).asks(Map.of("b", Answer.OPEN, "c", Answer.OPEN), 0))
        .containsExactlyInAnyOrder("b", "c");
  }

  @Test
  @DisplayName("SY-7: a node does not begin to join again when more nodes of the cluster answer")
  void keepsToTheNodesThatItJoins() {
    FounderElection a = controlPlane("a", 3);
    a.heard(in("c", Stage.UP), 0);
    assertThat(next(a, 0)).isEqualTo(new Step.Join(List.of("c")));
    a.heard(in("b", Stage.UP), 1);
    assertThat(next(a, 1)).isEqualTo(new Step.Join(List.of("c")));

    machines.put("c", Answer.REFUSED);
    assertThat(next(a, 2)).isEqualTo(new Step.Join(List.of("b")));
  }
}
