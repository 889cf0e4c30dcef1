package io.rankmesh.internal.settings;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class LabelListTest {
  @ParameterizedTest
  @ValueSource(strings = {"zone=a rack = b", "zone=a; rack = b", "zone=a 2nd=b"})
  void aSecondLabelWithoutACommaIsRefused(String text) {
    assertThatIllegalArgumentException()
        .isThrownBy(() -> LabelList.parse(text))
        .withMessageContaining("commas between labels");
  }

  @Test
  void noBreakSpacesAreBlanks() {
    assertThat(LabelList.parse("zone=a,\u00a0rack=b\u00a0").entries())
        .isEqualTo(Map.of("zone", "a", "rack", "b"));
  }
}
