package io.rankmesh.internal.settings;

import static org.assertj.core.api.Assertions.assertThat;

import io.rankmesh.topology.Labels;
import java.time.Duration;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** What the mesh prints can be pasted into an option or a setting. */
class PrintedValuesTest {
  @ParameterizedTest
  @ValueSource(strings = {"PT0S", "PT59S", "PT2M3S", "PT1H", "PT5H7M", "P3DT4H"})
  void aPrintedDurationParsesAgain(Duration time) {
    assertThat(Durations.parse(Durations.format(time), /* max= */ Duration.ofDays(10)))
        .isEqualTo(time);
  }

  @ParameterizedTest
  @ValueSource(longs = {0, 999, 1536, 512L << 20, 3L << 40})
  void aPrintedSizeParsesAgain(long bytes) {
    assertThat(Sizes.parse(Sizes.format((double) bytes), /* min= */ 0, Long.MAX_VALUE))
        .isEqualTo(bytes);
  }

  @ParameterizedTest
  @ValueSource(strings = {"", "two words", "0,1", "host=2,slot=4", "a b=c;d=e", "C:\\data"})
  void printedLabelsParseAgain(String value) {
    Labels labels = Labels.of("a", value).with("b", "last");

    assertThat(LabelList.parse(LabelList.format(labels))).isEqualTo(labels);
  }
}
