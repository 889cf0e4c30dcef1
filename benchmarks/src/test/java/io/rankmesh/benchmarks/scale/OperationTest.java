package io.rankmesh.benchmarks.scale;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.Arrays;
import java.util.List;
import java.util.OptionalDouble;
import org.junit.jupiter.api.Test;

class OperationTest {
  private static final List<Figure> FIGURES = figures(0.0312, 2.5, 1234.4);

  @Test
  void isOneLineOfAMarkdownTable() {
    Operation joins = new Operation("join all", "s", (procs, quick) -> Figure.of(procs));

    assertThat(joins.row(FIGURES)).isEqualTo("| join all, s | 0.031 | 2.500 | 1234 | 39564.1 |");
  }

  @Test
  void showsItsCpuTimeIfKnown() {
    assertThat(new Figure(4.2, OptionalDouble.of(0.5))).hasToString("4.200 (CPU 0.500)");
  }

  private static List<Figure> figures(double... values) {
    return Arrays.stream(values).mapToObj(Figure::of).toList();
  }
}
