package io.rankmesh.internal.view;

import static org.assertj.core.api.Assertions.assertThat;

import io.rankmesh.admin.RankOutput;
import io.rankmesh.internal.settings.Durations;
import java.time.Duration;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class WordsTest {
  @ParameterizedTest
  @CsvSource({
    "PT0.9S, 0s",
    "PT59S, 59s",
    "PT2M3S, 2m 3s",
    "PT1H, 1h 0m",
    "PT23H59M59S, 23h 59m",
    "P3DT2H59M, 3d 2h"
  })
  void formatsATimeInItsTwoLargestUnits(Duration time, String text) {
    assertThat(Durations.format(time)).isEqualTo(text);
  }

  @Test
  void replacesControlCharactersExceptLineEndsAndTabs() {
    assertThat(Words.printable("a\u001b[31m\tb\r\nc")).isEqualTo("a?[31m\tb?\nc");
    assertThat(Words.printable("\tat x\u0007")).isEqualTo("\tat x?");
    assertThat(JsonWriter.line(LogLine.of(Scenes.TRAIN.proc(0), RankOutput.Stream.STDERR, "bye")))
        .isEqualTo("{\"proc\":\"train[0]\",\"stream\":\"stderr\",\"text\":\"bye\"}");
    assertThat(new Table("A", "B").row("x\ty\nz", 1).text()).isEqualTo("A      B\nx y z  1");
  }
}
