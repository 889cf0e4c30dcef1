package io.rankmesh.internal.proc.core;

import static org.assertj.core.api.Assertions.assertThat;

import io.rankmesh.topology.ProcId;
import java.util.Map;
import org.junit.jupiter.api.Test;

class CpuProfileTest {
  private static final ProcId FIRST = ProcId.parse("train[0]");
  private static final ProcId SECOND = ProcId.parse("train[1]");

  private final CpuProfile profile = new CpuProfile();

  @Test
  void dividesCpuTimeInProportionToTheObservations() {
    profile.add(FIRST, 100);
    profile.add(SECOND, 100);
    profile.add(FIRST, 200);
    assertThat(profile.divide(200)).isEqualTo(Map.of(FIRST, 150L, SECOND, 50L));
  }

  @Test
  void doesNotChargeABusyThreadToAProcThatWasSeenOnce() {
    profile.add(FIRST, 50);
    assertThat(profile.divide(2000)).isEqualTo(Map.of(FIRST, 100L));
  }
}
