package io.rankmesh.internal.settings;

import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import com.typesafe.config.ConfigFactory;
import org.junit.jupiter.api.Test;

class SettingsTest {
  /** An application's own reference.conf hides the default that shows a setting to have a unit. */
  @Test
  void aBareNumberIsNeverReadAsADurationOrSize() {
    Settings settings = Settings.at(ConfigFactory.parseString("mesh.limit = 30"), "mesh");
    String refusal = "mesh.limit = 30 needs a unit";

    assertThatIllegalArgumentException()
        .isThrownBy(() -> settings.duration("limit"))
        .withMessageContaining(refusal);
    assertThatIllegalArgumentException()
        .isThrownBy(() -> settings.positiveDuration("limit"))
        .withMessageContaining(refusal);
    assertThatIllegalArgumentException()
        .isThrownBy(() -> settings.bytesOrPercent("limit", /* whole= */ 100))
        .withMessageContaining(refusal);
  }
}
