package io.rankmesh.admin;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import java.util.List;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Test;

class EnvironmentTest {
  @Test
  @DisplayName("SA-20: arguments that do not fit in a message are refused")
  void refusesArgumentsThatDoNotFitInAMessage() {
    String half = "x".repeat(Environment.MAX_ARGUMENT_BYTES / 2);
    assertThat(new Environment.Exec("echo", List.of(half, half)).arguments()).hasSize(2);

    assertThatIllegalArgumentException()
        .isThrownBy(() -> new Environment.Exec("echo", List.of(half, half, "x")))
        .withMessage(
            "the arguments of a proc have 131073 bytes, but the limit is 131072;"
                + " use a file instead");
  }
}
