package io.rankmesh.internal.discovery;

import static org.assertj.core.api.Assertions.assertThat;

import io.rankmesh.internal.downing.ProcessProbe.Answer;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

class ClusterReturnTest {
  private ClusterReturn decision = decision(FormerCluster.NONE, 1);

  private static ClusterReturn decision(FormerCluster former, int nodes) {
    return new ClusterReturn(
        former,
        List.of("holder"),
        new DiscoverySettings(
            Optional.empty(), List.of(), nodes, 1000, Duration.ofNanos(10), Duration.ofNanos(600)));
  }

  private List<String> survivors(Map<String, Answer> ports, long nowNs) {
    return decision.survivors(ports, node -> false, nowNs).nodes();
  }

  private Optional<String> reason(Map<String, Answer> ports) {
    return decision.survivors(ports, node -> false, 0).waitingReason();
  }

  @ParameterizedTest
  @DisplayName("SA-25: it gives up a host that may hold a lease only after the grace period")
  @EnumSource
  void waitsForLeases(Answer answer) {
    Map<String, Answer> host = Map.of("holder", answer);

    assertThat(survivors(host, 0)).containsExactly("holder");
    assertThat(survivors(host, 599)).containsExactly("holder");
    assertThat(survivors(host, 600)).isEmpty();
  }

  @Test
  @DisplayName("SA-25: a restarted control plane node contacts the members that may still run")
  void contactsTheSurvivors() {
    Map<String, Answer> ports = Map.of("h1", Answer.REFUSED, "h2", Answer.OPEN, "h3", Answer.NONE);

    assertThat(survivors(ports, 0)).containsExactly("h2", "h3");
  }

  @Test
  @DisplayName("SA-25: it waits for nobody if all known members have exited")
  void waitsForNobodyWhenAllHaveExited() {
    Map<String, Answer> ports = Map.of("h1", Answer.REFUSED, "holder", Answer.REFUSED);

    assertThat(decision.survivors(ports, "holder"::equals, 0))
        .isEqualTo(new ClusterReturn.Survivors(List.of(), Optional.empty()));
  }

  @Test
  @DisplayName("SA-25: it waits for an unreachable member until that has downed itself")
  void waitsForUnreachableMembers() {
    Map<String, Answer> ports = Map.of("h1", Answer.NONE, "h2", Answer.REFUSED);

    assertThat(survivors(ports, 0)).containsExactly("h1");
    assertThat(survivors(ports, 9)).containsExactly("h1");
    assertThat(survivors(ports, 10)).isEmpty();
  }

  @Test
  void aRefusalLastsUntilThePortOpens() {
    assertThat(survivors(Map.of("h1", Answer.REFUSED), 0)).isEmpty();
    assertThat(survivors(Map.of("h1", Answer.NONE), 1)).isEmpty();
    assertThat(survivors(Map.of("h1", Answer.OPEN), 2)).containsExactly("h1");
  }

  @Test
  @DisplayName("SA-25: it gives up a port at which no member replies")
  void givesUpAnotherProgram() {
    Map<String, Answer> other = Map.of("h1", Answer.OPEN);

    assertThat(survivors(other, 0)).containsExactly("h1");
    assertThat(survivors(other, 49)).containsExactly("h1");
    assertThat(survivors(other, 50)).isEmpty();
  }

  @Test
  @DisplayName("SA-25: a control plane that has grown beyond --nodes needs its former majority")
  void needsTheMajorityOfAGrownControlPlane() {
    decision = decision(new FormerCluster(List.of("s2", "s3"), List.of()), 1);
    Map<String, Answer> none = Map.of("s2", Answer.REFUSED, "s3", Answer.REFUSED);

    assertThat(reason(none).orElseThrow()).contains("no reply from s2, s3", "--force-new-cluster");
    assertThat(survivors(none, 1000)).containsExactly("s2", "s3");
    assertThat(survivors(Map.of("s2", Answer.OPEN, "s3", Answer.REFUSED), 1001))
        .containsExactly("s2");
  }

  @Test
  @DisplayName("SY-8: the reason names the unreachable members")
  void namesTheUnreachableMembers() {
    assertThat(reason(Map.of("h1", Answer.OPEN))).isEmpty();
    assertThat(reason(Map.of("h1", Answer.NONE)).orElseThrow()).contains("unreachable nodes h1");
    assertThat(reason(Map.of("holder", Answer.REFUSED)).orElseThrow())
        .contains("holder, whose ranks may still be running", "--force-new-cluster");
  }
}
