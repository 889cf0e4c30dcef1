package io.rankmesh.protocol;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Test;

class RefusalTest {
  @Test
  @DisplayName("SA-20: a refusal contains the subject, the reason and the next step in one line")
  void isOneLine() {
    assertThat(new Refusal("world train", "exists already", "choose another name"))
        .hasToString("world train: exists already; choose another name");
  }
}
