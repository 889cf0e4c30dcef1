package io.rankmesh.internal.discovery;

import static io.rankmesh.internal.downing.ProcessProbe.Result.NONE;
import static io.rankmesh.internal.downing.ProcessProbe.Result.OPEN;
import static io.rankmesh.internal.downing.ProcessProbe.Result.REFUSED;
import static org.assertj.core.api.Assertions.assertThat;

import io.rankmesh.internal.discovery.Formation.Plan;
import io.rankmesh.internal.downing.ProcessProbe.Result;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Test;

/** The nodes a, b and c are the control plane, and h is a host. The tolerated silence is 75 s. */
class FormationTest {
  private static final List<String> THREE = List.of("a", "b", "c");
  private static final Plan ALONE = new Plan(List.of(), true, Optional.empty());

  private List<String> listed = THREE;
  private Optional<AddressSource> source = Optional.empty();
  private Formation formation;

  private void start(String self, boolean isReturning, String... former) {
    DiscoverySettings settings =
        new DiscoverySettings(
            source, listed, Math.max(1, listed.size()), 1000, Duration.ofSeconds(75));
    formation = new Formation(self, isReturning, List.of(former), settings);
  }

  private void startSoleNode() {
    listed = List.of();
    start("a", true, "h");
  }

  private Plan at(int second, Map<String, Result> ports) {
    return formation.at(listed, ports, Duration.ofSeconds(second).toNanos());
  }

  @Test
  @DisplayName(
      "SY-8: a new mesh needs all nodes, however long that takes, and the first creates it")
  void aNewMeshNeedsAllNodes() {
    start("a", false);
    assertThat(at(0, Map.of("b", OPEN, "c", REFUSED)).mayCreate()).isFalse();
    assertThat(at(9999, Map.of("b", OPEN, "c", REFUSED)).mayCreate()).isFalse();
    assertThat(at(9999, Map.of("b", OPEN, "c", OPEN)))
        .isEqualTo(new Plan(List.of("b", "c"), true, Optional.empty()));

    start("b", false);
    at(0, Map.of("a", OPEN, "c", OPEN));
    assertThat(at(9999, Map.of("a", OPEN, "c", OPEN)).mayCreate()).isFalse();
  }

  @Test
  @DisplayName("SY-8: a majority of returning nodes creates a cluster, and a minority never does")
  void aMajorityReturns() {
    start("b", true);
    at(0, Map.of("a", REFUSED, "c", REFUSED));
    assertThat(at(999, Map.of("a", REFUSED, "c", REFUSED)))
        .isEqualTo(new Plan(List.of("a", "c"), false, Optional.empty()));

    assertThat(at(1000, Map.of("a", REFUSED, "c", OPEN)).mayCreate()).isFalse();
    assertThat(at(1005, Map.of("a", REFUSED, "c", OPEN)))
        .isEqualTo(new Plan(List.of("c"), true, Optional.empty()));
  }

  @Test
  @DisplayName("SY-8: returning nodes take turns, in case a lower one has an empty store")
  void nodesTakeTurns() {
    start("c", true);
    Map<String, Result> all = Map.of("a", OPEN, "b", OPEN);
    at(0, all);

    assertThat(at(9, all).mayCreate()).isFalse();
    assertThat(at(10, all).mayCreate()).isTrue();
  }

  @Test
  @DisplayName(
      "SY-8: with discovery, a node that is not listed, or sees too few, creates no cluster")
  void aShortListIsNoMajority() {
    source = Optional.of(AddressSource.parse("dns:mesh"));
    start("a", true);
    for (List<String> found : List.of(List.<String>of(), List.of("a"), List.of("b", "c"))) {
      listed = found;
      at(0, Map.of("b", OPEN, "c", OPEN));
      assertThat(at(99, Map.of("b", OPEN, "c", OPEN)).mayCreate()).isFalse();
    }

    listed = List.of("a", "b");
    at(100, Map.of("b", OPEN));
    assertThat(at(105, Map.of("b", OPEN)).mayCreate()).isTrue();
  }

  @Test
  @DisplayName("SY-8: a restarted node asks the former members that run, and no others")
  void asksTheSurvivors() {
    startSoleNode();

    assertThat(at(0, Map.of("h", REFUSED))).isEqualTo(ALONE);
    assertThat(at(1, Map.of("h", NONE))).as("while the probe connects again").isEqualTo(ALONE);
    assertThat(at(2, Map.of("h", OPEN)).nodes()).containsExactly("h");
  }

  @Test
  @DisplayName("SY-8: it waits for a silent member for the tolerated silence, and names it")
  void waitsForSilentMembers() {
    startSoleNode();

    assertThat(at(0, Map.of("h", NONE)).waitingReason().orElseThrow()).contains("75 s for h");
    assertThat(at(74, Map.of("h", NONE)).mayCreate()).isFalse();
    assertThat(at(75, Map.of("h", NONE))).isEqualTo(ALONE);
  }

  @Test
  @DisplayName("SY-8: it gives up a port at which no member replies")
  void givesUpAnotherProgram() {
    startSoleNode();
    at(0, Map.of("h", OPEN));

    assertThat(at(374, Map.of("h", OPEN)).nodes()).containsExactly("h");
    assertThat(at(375, Map.of("h", OPEN))).isEqualTo(ALONE);

    listed = THREE;
    start("a", true);
    at(0, Map.of("b", OPEN, "c", OPEN));
    assertThat(at(375, Map.of("b", OPEN, "c", OPEN))).isEqualTo(ALONE);
  }

  @Test
  @DisplayName("SY-8: at another address, it waits for calls of its former members, but asks none")
  void aMovedNodeWaitsForCalls() {
    startSoleNode();

    Plan plan = at(0, Map.of());

    assertThat(plan.nodes()).isEmpty();
    assertThat(plan.mayCreate()).isFalse();
    assertThat(plan.waitingReason().orElseThrow()).contains("--seed");
    assertThat(at(75, Map.of())).isEqualTo(ALONE);
  }

  @Test
  @DisplayName("SY-8: a member that answers and then falls silent gets the whole tolerated silence")
  void countsSilenceFromItsStart() {
    startSoleNode();
    at(0, Map.of("h", OPEN));
    at(100, Map.of("h", NONE));

    assertThat(at(174, Map.of("h", NONE)).mayCreate()).isFalse();
    assertThat(at(175, Map.of("h", NONE))).isEqualTo(ALONE);
  }

  @Test
  @DisplayName("SY-8: a node with an empty store never stops asking the nodes that run")
  void aNewNodeKeepsAsking() {
    start("a", false);
    at(0, Map.of("b", OPEN, "c", OPEN));

    assertThat(at(9999, Map.of("b", OPEN, "c", OPEN)).nodes()).containsExactly("b", "c");
  }
}
