package io.rankmesh.internal.os;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

/** The open files of a host whose limit is 256 (HA-36). */
class OpenFilesTest {
  private long open = 92;
  private final OpenFiles files = new OpenFiles(() -> 256, () -> open);

  @Test
  void aRefusalGivesTheFigures() {
    assertThat(files.reserve(100, 300).orElseThrow())
        .contains("100 processes", "300", "100 left", "256");
  }

  @Test
  void filesThatAreNotOpenYetCount() {
    assertThat(files.reserve(20, 60)).isEmpty();
    assertThat(files.reserve(20, 60)).isPresent();

    files.release(60);
    assertThat(files.reserve(20, 60)).isEmpty();
  }

  @Test
  void aProcessOfAFullHostCanRestart() {
    assertThat(files.reserve(25, 100)).isEmpty();
    open += 96;
    files.release(4);

    assertThat(files.reserve(1, 4)).isEmpty();
  }

  @Test
  void theFilesOfTheApplicationCount() {
    assertThat(files.reserve(1, 3)).isEmpty();
    open = 250;

    assertThat(files.reserve(1, 3)).isPresent();
  }
}
