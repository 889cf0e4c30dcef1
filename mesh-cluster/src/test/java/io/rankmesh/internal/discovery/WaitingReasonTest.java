package io.rankmesh.internal.discovery;

import static org.assertj.core.api.Assertions.assertThat;

import io.rankmesh.internal.discovery.FounderElection.Step;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Test;

class WaitingReasonTest {
  private static final DiscoverySettings SETTINGS =
      new DiscoverySettings(
          Optional.of(AddressSource.parse("dns:mesh")),
          List.of(),
          3,
          Duration.ZERO,
          Duration.ZERO,
          Duration.ZERO);

  private static String controlPlane(WaitingReason reason, Optional<String> silence) {
    return reason.text("a", true, SETTINGS, FormerCluster.NONE, List.of(), silence).orElseThrow();
  }

  private static WaitingReason reason(
      List<String> present, List<String> listed, List<String> silent) {
    return new WaitingReason(new Step.Wait(present), listed, Optional.empty(), silent);
  }

  @Test
  @DisplayName("SY-8: a node names those for whom it waits, and why they do not answer")
  void namesSilentNodes() {
    WaitingReason reason = reason(List.of("a"), List.of("a", "b"), List.of("b"));

    assertThat(controlPlane(reason, Optional.of("b, where nothing listens yet")))
        .isEqualTo(
            "waits for 1 more of 3 control plane nodes; dns:mesh lists b, where nothing listens yet");
    assertThat(controlPlane(reason, Optional.empty())).endsWith("lists b, which may be starting");
    assertThat(
            reason.text(
                "h",
                false,
                SETTINGS,
                FormerCluster.NONE,
                List.of(),
                Optional.of("b, where nothing listens yet")))
        .contains("waits for the control plane; dns:mesh lists b, where nothing listens yet");
  }

  @Test
  @DisplayName("SY-8: the only node of a list learns how to start alone")
  void namesTheOptionForFewerNodes() {
    assertThat(controlPlane(reason(List.of("a"), List.of("a"), List.of()), Optional.empty()))
        .endsWith(
            "dns:mesh lists only a. If the mesh has no other control plane nodes, start them with"
                + " --nodes 1");
  }

  @Test
  @DisplayName("SY-8: mistakes in the list have texts of their own")
  void namesMistakesInTheList() {
    assertThat(controlPlane(reason(List.of("a"), List.of("b"), List.of()), Optional.empty()))
        .contains("dns:mesh does not list this node, a, but b");
    assertThat(
            controlPlane(
                reason(List.of("a", "b", "c", "d"), List.of("a"), List.of()), Optional.empty()))
        .startsWith(
            "creates no cluster, because 4 control plane nodes answer instead of 3: a, b, c, d")
        .endsWith("--nodes 4");
    WaitingReason failed =
        new WaitingReason(
            new Step.Wait(List.of("a")), List.of(), Optional.of("dns:mesh lists no"), List.of());
    assertThat(controlPlane(failed, Optional.empty())).endsWith("nodes; dns:mesh lists no");
  }

  @Test
  @DisplayName("SY-7: a node that has found a cluster reports that it is not admitted yet")
  void namesTheClusterThatItJoins() {
    Step join = new Step.Join(List.of("b"));
    WaitingReason reason = new WaitingReason(join, List.of("b"), Optional.empty(), List.of());
    assertThat(
            reason
                .text("h", false, SETTINGS, FormerCluster.NONE, List.of(), Optional.empty())
                .orElseThrow())
        .startsWith("waits until the cluster of b admits it");
  }

  @Test
  @DisplayName("SY-8: complete control plane nodes are not advised to change the list")
  void doesNotDoubtACompleteList() {
    List<String> all = List.of("a", "b", "c");
    assertThat(controlPlane(reason(all, all, List.of()), Optional.empty()))
        .isEqualTo("waits until the control plane nodes have created a cluster; a, b, c answer");
  }
}
