package io.rankmesh.admin;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Test;

class EnvironmentTest {
  @Test
  @DisplayName("SA-20: arguments that do not fit in a message are refused")
  void refusesArgumentsThatDoNotFitInAMessage() {
    String half = "x".repeat(Environment.MAX_ARGUMENT_BYTES / 2 - 1);
    assertThat(new Environment.Exec("echo", List.of(half, half)).arguments()).hasSize(2);

    assertThatIllegalArgumentException()
        .isThrownBy(() -> new Environment.Exec("echo", List.of(half, half, "")))
        .withMessage(
            "the arguments of a proc have 131073 bytes, but the limit is 131072;"
                + " use a file instead");
    assertThatIllegalArgumentException()
        .isThrownBy(() -> new Environment.Exec("echo", List.of(half)).withVariable("A", half))
        .withMessageStartingWith("the arguments and variables of a proc have 131074 bytes");
  }

  @Test
  @DisplayName("neither the text of a program nor an error shows the value of a variable")
  void hidesTheValuesOfVariables() {
    Environment.Exec program = new Environment.Exec("echo", List.of());

    assertThat(program.withVariable("TOKEN", "secret").toString())
        .contains("TOKEN")
        .doesNotContain("secret");
    assertThat(
            new Environment.Jvm(
                    List.of(), List.of(), Optional.empty(), Map.of("TOKEN", "secret"), List.of(), 2)
                .toString())
        .contains("TOKEN")
        .doesNotContain("secret");
    assertThatIllegalArgumentException()
        .isThrownBy(() -> program.withVariable("TOKEN", "secret\0"))
        .withMessageNotContaining("secret");
  }

  @Test
  void refusesJvmOptionsThatDoNotFitInAMessage() {
    List<String> options = List.of("x".repeat(Environment.MAX_ARGUMENT_BYTES));

    assertThatIllegalArgumentException().isThrownBy(() -> new Environment.Jvm(options));
  }

  @Test
  @DisplayName("the digest of a jar can't name a file outside the code cache")
  void refusesAPathAsADigest() {
    for (String path : List.of("../" + "a".repeat(61), "../" + "a".repeat(64))) {
      assertThatIllegalArgumentException().isThrownBy(() -> new CodeJar("a.jar", path, 1));
    }
  }
}
