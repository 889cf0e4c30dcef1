package io.rankmesh.internal.messaging;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.entry;

import io.rankmesh.topology.Labels;
import java.util.OptionalInt;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The label is read by nodes of other versions, so its text must never change. */
class SessionHeaderTest {
  private static final SessionHeader HEADER =
      new SessionHeader(
          /* priority= */ -3,
          /* seed= */ 17,
          /* phase= */ 1,
          /* age= */ 250,
          /* reserve= */ 0,
          OptionalInt.of(-9));

  @Test
  void isWrittenBesideOtherLabels() {
    assertThat(HEADER.addTo(Labels.of("traceparent", "00")).entries())
        .containsOnly(entry("traceparent", "00"), entry("mesh-session", "-3,17,1,250,0,-9"));
  }

  @ParameterizedTest
  @ValueSource(strings = {"-3,17,1,250,0,-9", "-3,17,1,250,0,-9,of a later version"})
  void isRead(String text) {
    assertThat(SessionHeader.of(Labels.of("mesh-session", text), "ask")).isEqualTo(HEADER);
  }
}
