package io.rankmesh.internal.discovery;

import static org.assertj.core.api.Assertions.assertThat;

import io.rankmesh.internal.downing.ProcessProbe.Result;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Test;

class ClusterReturnTest {
  private ClusterReturn decision = decision(FormerCluster.NONE, 1);

  private static ClusterReturn decision(FormerCluster former, int nodes) {
    return new ClusterReturn(
        former,
        new DiscoverySettings(Optional.empty(), List.of(), nodes, 1000, Duration.ofNanos(10)));
  }

  private List<String> survivors(Map<String, Result> ports, long nowNs) {
    return decision.survivors(ports, nowNs).nodes();
  }

  private Optional<String> reason(Map<String, Result> ports) {
    return decision.survivors(ports, 0).waitingReason();
  }

  @Test
  @DisplayName("SY-8: a restarted control plane node contacts the members that may still run")
  void contactsTheSurvivors() {
    Map<String, Result> ports = Map.of("h1", Result.REFUSED, "h2", Result.OPEN, "h3", Result.NONE);

    assertThat(survivors(ports, 0)).containsExactly("h2", "h3");
  }

  @Test
  @DisplayName("SY-8: it waits for nobody if all known members have exited")
  void waitsForNobodyWhenAllHaveExited() {
    Map<String, Result> ports = Map.of("h1", Result.REFUSED, "h2", Result.REFUSED);

    assertThat(decision.survivors(ports, 0))
        .isEqualTo(new ClusterReturn.Survivors(List.of(), Optional.empty()));
  }

  @Test
  @DisplayName("SY-8: it waits for an unreachable member for the tolerated silence")
  void waitsForUnreachableMembers() {
    Map<String, Result> ports = Map.of("h1", Result.NONE, "h2", Result.REFUSED);

    assertThat(survivors(ports, 0)).containsExactly("h1");
    assertThat(survivors(ports, 9)).containsExactly("h1");
    assertThat(survivors(ports, 10)).isEmpty();
  }

  @Test
  void aRefusalLastsUntilThePortOpens() {
    assertThat(survivors(Map.of("h1", Result.REFUSED), 0)).isEmpty();
    assertThat(survivors(Map.of("h1", Result.NONE), 1)).isEmpty();
    assertThat(survivors(Map.of("h1", Result.OPEN), 2)).containsExactly("h1");
  }

  @Test
  @DisplayName("SY-8: it gives up a port at which no member replies")
  void givesUpAnotherProgram() {
    Map<String, Result> other = Map.of("h1", Result.OPEN);

    assertThat(survivors(other, 0)).containsExactly("h1");
    assertThat(survivors(other, 49)).containsExactly("h1");
    assertThat(survivors(other, 50)).isEmpty();
  }

  @Test
  @DisplayName("SY-8: a control plane that has grown beyond --nodes needs its former majority")
  void needsTheMajorityOfAGrownControlPlane() {
    decision = decision(new FormerCluster(List.of("s2", "s3"), List.of(), List.of()), 1);
    Map<String, Result> none = Map.of("s2", Result.REFUSED, "s3", Result.REFUSED);

    assertThat(reason(none).orElseThrow()).contains("no reply from s2, s3", "--force-new-cluster");
    assertThat(survivors(none, 1000)).containsExactly("s2", "s3");
    assertThat(survivors(Map.of("s2", Result.OPEN, "s3", Result.REFUSED), 1001))
        .containsExactly("s2");
  }

  @Test
  @DisplayName("SY-8: the reason names the unreachable members")
  void namesTheUnreachableMembers() {
    assertThat(reason(Map.of("h1", Result.OPEN))).isEmpty();
    assertThat(reason(Map.of("h1", Result.NONE)).orElseThrow()).contains("unreachable nodes h1");
  }
}
