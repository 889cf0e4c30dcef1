package io.rankmesh.internal.settings;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import io.rankmesh.topology.Shape;
import io.rankmesh.topology.Slice;
import io.rankmesh.topology.SliceName;
import java.time.Duration;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Settings and the strings of the API, as people type them. */
class TypedValuesTest {
  private static Config config(String value) {
    return ConfigFactory.parseMap(Map.of("mesh.key", value));
  }

  private static Settings setting(String value) {
    return Settings.at(config(value), "mesh");
  }

  @ParameterizedTest
  @CsvSource({
    "5min, PT5M",
    "1h30m, PT1H30M",
    "1.5H, PT1H30M",
    "2m 3s, PT2M3S",
    "' 10 Secs ', PT10S",
    "1d 2hr, PT26H",
    "0, PT0S"
  })
  void aDurationMayHaveSeveralUnitsInAnyCase(String text, Duration expected) {
    assertThat(setting(text).duration("key")).isEqualTo(expected);
  }

  @ParameterizedTest
  @ValueSource(strings = {"1e3ms", "7 nanos", "3us", ".5 seconds", "1.5 minutes", "2 days", "0.0"})
  void aDurationOfHoconKeepsItsMeaning(String text) {
    assertThat(setting(text).duration("key")).isEqualTo(config(text).getDuration("mesh.key"));
  }

  @ParameterizedTest
  @ValueSource(
      strings = {"", "1h30", "1,5h", "1:30", "1.5.5h", "1h -5m", "5 months", "1e99d", "1e999999s"})
  void anUnclearDurationIsRefusedByName(String text) {
    assertThatIllegalArgumentException()
        .isThrownBy(() -> setting(text).duration("key"))
        .withMessageStartingWith("mesh.key");
  }

  @ParameterizedTest
  @CsvSource({
    "512mb, 512 MB",
    "2 gib, 2 GiB",
    "10KB, 10 kB",
    "1.5G, 1.5G",
    "3 m, 3 m",
    "4Ki, 4Ki",
    "2 Kibibytes, 2 kibibytes",
    "1 terabyte, 1 terabyte",
    "1E, 1E",
    "9 bytes, 9 bytes",
    "0, 0"
  })
  void aSizeInAnyCaseHasTheMeaningThatHoconGivesIt(String text, String hocon) {
    assertThat(setting(text).bytes("key", /* min= */ 0, Long.MAX_VALUE))
        .isEqualTo(config(hocon).getBytes("mesh.key"));
  }

  @ParameterizedTest
  @ValueSource(strings = {"1,5G", "1G 512M", "8 Gbit", "-1M", "9E", "1e99 MiB"})
  void anUnclearSizeIsRefusedByName(String text) {
    assertThatIllegalArgumentException()
        .isThrownBy(() -> setting(text).bytes("key", /* min= */ 0, Long.MAX_VALUE))
        .withMessageStartingWith("mesh.key");
  }

  @ParameterizedTest
  @CsvSource({"ON, true", "True, true", "'yes ', true", "Off, false", "FALSE, false"})
  void aFlagMayHaveAnyCase(String text, boolean expected) {
    assertThat(setting(text).flag("key")).isEqualTo(expected);
  }

  @Test
  void autoMayHaveAnyCase() {
    assertThat(setting("AUTO").positiveDurationOrAuto("key", Duration.ofSeconds(7))).hasSeconds(7);
  }

  @Test
  void aFractionIsNotRoundedToAnInteger() {
    assertThatIllegalArgumentException()
        .isThrownBy(() -> setting("2.5").integer("key", /* min= */ 1, /* max= */ 9))
        .withMessage("mesh.key must be a whole number, was 2.5");
  }

  @Test
  void blanksDoNotChangeAShapeOrSlice() {
    Shape shape = Shape.parse("host=2,slot=4");

    assertThat(Shape.parse(" host = 2, slot=4 ")).isEqualTo(shape);
    assertThat(Shape.parse("[2, 4]")).isEqualTo(Shape.of(2, 4));
    assertThat(Slice.parse(shape, "host = 1, slot=0..2"))
        .isEqualTo(Slice.parse(shape, "host=1,slot=0..2"));
    assertThat(SliceName.parse("w[ host=1, slot=0 ]")).hasToString("w[host=1,slot=0]");
    assertThat(SliceName.parse("w[ 3 ]").rank()).hasValue(3);
    assertThatIllegalArgumentException().isThrownBy(() -> SliceName.parse("w[1 2]"));
  }

  @Test
  void aThousandsSeparatorMakesNoSecondDimension() {
    assertThatIllegalArgumentException()
        .isThrownBy(() -> Shape.parse("slot=1,024"))
        .withMessageContaining("a comma separates dimensions");
  }
}
