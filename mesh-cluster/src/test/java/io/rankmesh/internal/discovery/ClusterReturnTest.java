package io.rankmesh.internal.discovery;

import static org.assertj.core.api.Assertions.assertThat;

import io.rankmesh.internal.discovery.ClusterReturn.Step;
import io.rankmesh.internal.downing.ProcessProbe.Answer;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

class ClusterReturnTest {
  private final ClusterReturn decision =
      new ClusterReturn(Duration.ofNanos(10), List.of("holder"), Duration.ofNanos(600));

  @ParameterizedTest
  @DisplayName("SA-25: it gives up a host that may hold a lease only after the grace period")
  @EnumSource(names = {"NONE", "OPEN"})
  void waitsForLeases(Answer answer) {
    Map<String, Answer> host = Map.of("holder", answer);

    assertThat(decision.next(host, 0)).isNotEqualTo(new Step.Create());
    assertThat(decision.next(host, 599)).isNotEqualTo(new Step.Create());
    assertThat(decision.next(host, 600)).isEqualTo(new Step.Create());
  }

  @Test
  @DisplayName("SA-25: a control plane that is started again joins the surviving members")
  void joinsTheSurvivors() {
    Map<String, Answer> one = Map.of("h1", Answer.REFUSED, "h2", Answer.OPEN, "h3", Answer.NONE);

    assertThat(decision.next(one, 0)).isEqualTo(new Step.Join(List.of("h2")));
  }

  @Test
  @DisplayName("SA-25: it creates a new cluster at once if all known members have ended")
  void createsAClusterWhenNobodyIsLeft() {
    Map<String, Answer> none = Map.of("h1", Answer.REFUSED, "holder", Answer.REFUSED);

    assertThat(decision.next(none, 0)).isEqualTo(new Step.Create());
    assertThat(decision.next(Map.of(), 0)).isEqualTo(new Step.Create());
  }

  @Test
  @DisplayName("SA-25: it waits for a silent machine until the nodes there have ended themselves")
  void waitsForSilentMachines() {
    Map<String, Answer> silent = Map.of("h1", Answer.NONE, "h2", Answer.REFUSED);

    assertThat(decision.next(silent, 0)).isEqualTo(new Step.Wait(List.of("h1")));
    assertThat(decision.next(silent, 9)).isEqualTo(new Step.Wait(List.of("h1")));
    assertThat(decision.next(silent, 10)).isEqualTo(new Step.Create());
  }

  @Test
  @DisplayName("SA-25: it gives up a port at which no member answers")
  void givesUpAnotherProgram() {
    Map<String, Answer> other = Map.of("h1", Answer.OPEN);

    assertThat(decision.next(other, 0)).isEqualTo(new Step.Join(List.of("h1")));
    assertThat(decision.next(other, 49)).isEqualTo(new Step.Join(List.of("h1")));
    assertThat(decision.next(other, 50)).isEqualTo(new Step.Create());
  }
}
