package io.rankmesh.cli.node;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

class LogPropertiesTest {
  private static final String PROPERTY = "log-properties-test";

  @AfterEach
  void clear() {
    System.clearProperty(PROPERTY);
  }

  @Test
  void akkasNameOfALevelIsNotTakenForDebug() {
    System.setProperty(PROPERTY, "warning");

    assertThat(LogProperties.level(PROPERTY)).contains("WARN");
  }

  @Test
  void anUnknownLevelIsRefused() {
    System.setProperty(PROPERTY, "quiet");

    assertThatIllegalArgumentException()
        .isThrownBy(() -> LogProperties.level(PROPERTY))
        .withMessageStartingWith("-D" + PROPERTY + " must be one of OFF, ERROR");
  }
}
