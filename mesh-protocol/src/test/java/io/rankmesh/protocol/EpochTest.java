package io.rankmesh.protocol;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.rankmesh.protocol.host.HostMessage;
import java.util.Arrays;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Test;

class EpochTest {
  @Test
  void laterTakeOversHaveLargerEpochs() {
    assertThat(new Epoch(9)).isLessThan(new Epoch(10));
    assertThat(new Epoch(Long.MAX_VALUE)).isGreaterThan(new Epoch(0));
    assertThat(new Epoch(7)).isEqualByComparingTo(new Epoch(7)).hasToString("7");
  }

  @Test
  void isNeverNegative() {
    assertThatThrownBy(() -> new Epoch(-1))
        .isInstanceOf(IllegalArgumentException.class)
        .hasMessage("epoch must be >= 0, was -1");
  }

  @Test
  @DisplayName("SA-19: each command of the control plane is marked for the host's epoch check")
  void fencesEachCommandToAHost() {
    assertThat(HostMessage.class.getPermittedSubclasses())
        .filteredOn(type -> type != HostMessage.ProcReady.class) // sent by a proc
        .filteredOn(type ->
            Arrays.stream(type.getRecordComponents())
                .anyMatch(field -> field.getType() == Epoch.class))
        .isNotEmpty()
        .allMatch(OfEpoch.class::isAssignableFrom);
  }
}
