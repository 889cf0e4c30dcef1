package io.rankmesh.internal.view;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

class TableTest {
  @Test
  void alignsNumbersToTheRightAndTextToTheLeftWithoutSpacesAtTheEnd() {
    assertThat(new Table("NAME", "PID", "DOES").row("a", 4711, "b").row("long name", 2, "").text())
        .isEqualTo(
            """
            NAME        PID  DOES
            a          4711  b
            long name     2\
            """);
  }

  @Test
  void consistsOfItsHeadersWithoutRows() {
    assertThat(new Table("NAME", "PID").text()).isEqualTo("NAME  PID");
  }

  @Test
  void replacesControlCharactersAndLineEnds() {
    assertThat(new Table("X").row("a\u001b[2J\nb").text()).isEqualTo("X\na?[2J b");
  }
}
