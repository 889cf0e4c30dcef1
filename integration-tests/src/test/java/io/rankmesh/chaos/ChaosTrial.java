package io.rankmesh.chaos;

import static org.assertj.core.api.Assertions.assertThat;

import io.rankmesh.testing.Prerequisites;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import picocli.CommandLine;

/** A run started by Maven, only in the profile {@code chaos} because it takes minutes. */
class ChaosTrial {
  @Test
  void guaranteesHoldUnderFaults() {
    List<String> arguments = new ArrayList<>();
    add(arguments, "--seed", System.getProperty("mesh.chaos.seed"));
    add(arguments, "--duration", System.getProperty("mesh.chaos.duration"));
    add(arguments, "--plant", System.getProperty("mesh.chaos.plant"));

    int exit =
        new CommandLine(new ChaosMain())
            .setCaseInsensitiveEnumValuesAllowed(true)
            .execute(arguments.toArray(String[]::new));

    if (exit == ChaosMain.SKIPPED) {
      throw Prerequisites.missing("the chaos run could not start: see its output");
    }
    assertThat(exit).as("exit code of the run").isZero();
  }

  private static void add(List<String> arguments, String option, String value) {
    if (value != null && !value.isBlank()) {
      arguments.addAll(List.of(option, value));
    }
  }
}
