package io.rankmesh;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.rankmesh.admin.Environment;
import java.time.Duration;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class WorldSpecTest {
  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      value = {"slot=1|1", "slot=4|4", "host=2,slot=2|2", "zone=2,host=3,gpu=4|12", "3,2|2"})
  @DisplayName("By default a host receives all ranks of one position in the first dimension")
  void spreadsOverTheFirstDimension(String shape, int procsPerHost) {
    assertThat(WorldSpec.named("train").withShape(shape).procsPerHost()).isEqualTo(procsPerHost);
  }

  @Test
  void procsPerHostCanBeSet() {
    assertThat(WorldSpec.named("train").withShape("slot=31").withProcsPerHost(8).procsPerHost())
        .isEqualTo(8);
  }

  @Test
  void changesReturnANewSpec() {
    WorldSpec local = WorldSpec.named("train");
    WorldSpec jvm = local.withJvmProcs("-Xmx1g").withLabel("team", "a");
    assertThat(local.environment()).isEqualTo(new Environment.Local());
    assertThat(local.labels().entries()).isEmpty();
    assertThat(jvm.environment()).isInstanceOf(Environment.Jvm.class);
    assertThat(jvm.labels().entries()).containsEntry("team", "a");
  }

  @Test
  @DisplayName(
      "SA-14: lost ranks are not restarted by default, and the restart limit can be configured")
  void restartsAsConfigured() {
    Restarts defaults = new Restarts(3, Duration.ofMinutes(5));
    WorldSpec spec = WorldSpec.named("train").withShape("slot=2");
    assertThat(spec.restarts(defaults)).isEmpty();
    assertThat(
            spec.withRespawn()
                .withTimeout(Duration.ofSeconds(1))
                .withLabel("a", "b")
                .restarts(defaults))
        .contains(defaults);
    assertThat(spec.withRespawn(1, Duration.ofSeconds(7)).restarts(defaults))
        .contains(new Restarts(1, Duration.ofSeconds(7)));
    assertThatThrownBy(() -> spec.withRespawn(0, Duration.ofSeconds(7)))
        .isInstanceOf(IllegalArgumentException.class);
  }

  @Test
  void anInvalidNameIsRefusedWithThePosition() {
    assertThatThrownBy(() -> WorldSpec.named("1st"))
        .isInstanceOf(IllegalArgumentException.class)
        .hasMessageContaining("position 0");
  }
}
