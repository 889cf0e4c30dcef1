package io.rankmesh.cli.world;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class WorldCreateCommandTest {
  @ParameterizedTest
  @CsvSource({"1, '1'", "2, '1,2'", "8, '2,4,6,8'", "10, '3,5,8,10'"})
  void reportsTheCreationOfAWorldAtEachQuarter(int size, String reported) {
    StringBuilder text = new StringBuilder();
    for (int joined = 1; joined <= size; joined++) {
      text.append(WorldCreateCommand.isProgress(joined, size) ? "," + joined : "");
    }
    assertThat(text.substring(1)).isEqualTo(reported);
  }
}
