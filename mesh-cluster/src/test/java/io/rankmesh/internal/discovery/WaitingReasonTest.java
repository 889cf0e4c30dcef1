package io.rankmesh.internal.discovery;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Test;

class WaitingReasonTest {
  private static final List<String> ALL = List.of("a", "b", "c");
  private static final Optional<String> SILENT = Optional.of("c, where nothing listens yet");
  private static final DiscoverySettings DNS =
      settings(Optional.of(AddressSource.parse("dns:mesh")), List.of());
  private static final DiscoverySettings SEEDS = settings(Optional.empty(), ALL);

  private final WaitingReason discovering = new WaitingReason("a", true, false, DNS);

  private static DiscoverySettings settings(Optional<AddressSource> source, List<String> seeds) {
    return new DiscoverySettings(source, seeds, 3, 1000, Duration.ZERO);
  }

  @Test
  @DisplayName("SY-8: a control plane node names the nodes that do not reply")
  void namesTheSilentNodes() {
    String waits = "waiting for a cluster, or for all control plane nodes (3) to create one; ";

    assertThat(discovering.fault(ALL, SILENT))
        .hasValue(waits + "dns:mesh lists c, where nothing listens yet");
    assertThat(new WaitingReason("a", true, false, SEEDS).fault(ALL, SILENT))
        .hasValue(waits + "no reply from c, where nothing listens yet");
  }

  @Test
  @DisplayName("SY-8: a restarted node also names the recovery from a lost node")
  void namesTheRecovery() {
    assertThat(new WaitingReason("a", true, true, SEEDS).fault(ALL, SILENT).orElseThrow())
        .contains("a majority", "mesh restore");
  }

  @Test
  @DisplayName("SY-8: a node reports a list that is too short, or does not contain it")
  void reportsAWrongList() {
    assertThat(discovering.fault(List.of("a"), Optional.empty()).orElseThrow())
        .contains("dns:mesh lists only a", "--nodes 1");
    assertThat(discovering.fault(List.of("a", "b"), Optional.empty()).orElseThrow())
        .endsWith("dns:mesh lists only a, b");
    assertThat(discovering.fault(List.of("b", "c"), SILENT).orElseThrow())
        .contains("lists b, c, but not this node, a", "--bind");
    assertThat(discovering.lookupFailed("dns:mesh lists no addresses"))
        .endsWith("; dns:mesh lists no addresses");
  }

  @Test
  @DisplayName("SY-8: a host reports that it waits for the control plane")
  void aHostWaitsForTheControlPlane() {
    assertThat(new WaitingReason("h", false, false, DNS).fault(ALL, SILENT))
        .hasValue("waiting for the control plane; dns:mesh lists c, where nothing listens yet");
    assertThat(new WaitingReason("h", false, false, SEEDS).fault(ALL, SILENT))
        .hasValue("waiting for c, where nothing listens yet");
  }

  @Test
  @DisplayName("SY-8: if all nodes reply, the reason names the remaining causes")
  void namesTheRemainingCauses() {
    assertThat(discovering.fault(ALL, Optional.empty())).isEmpty();
    assertThat(discovering.noCluster()).contains("management ports (their ports plus 1000)");
    assertThat(new WaitingReason("d", true, false, SEEDS).noCluster()).contains("including itself");
    assertThat(
            new WaitingReason("a", true, false, settings(Optional.empty(), List.of()))
                .notAdmitted(List.of()))
        .contains("all 3", "--seed");
    assertThat(discovering.notAdmitted(List.of("h2"))).contains("h2").doesNotContain("majority");
  }
}
