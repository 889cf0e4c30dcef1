package io.rankmesh.benchmarks;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.ByteArrayOutputStream;
import java.io.PrintStream;
import org.junit.jupiter.api.Test;

class ScaleBenchmarkTest {
  @Test
  void eachOperationHasItsEffectAndItsRow() throws Exception {
    ByteArrayOutputStream table = new ByteArrayOutputStream();

    ScaleBenchmark.run(new Results(new PrintStream(table, true, UTF_8), 2), 20);

    assertThat(table.toString(UTF_8))
        .hasLineCount(13)
        .containsPattern("\\| eviction \\| [0-9.]+ m?s \\|");
  }
}
