package io.rankmesh.it.cli;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.rankmesh.it.program.Program;
import java.nio.file.Path;
import java.util.List;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The complete demo with real files and real processes. */
@Tag("ecosystem")
class DemoIT {
  /** {@code rank pid files words}. */
  private static final Pattern ROW =
      Pattern.compile("^ *(\\d+) +(\\d+) +(\\d+) +([\\d,]+)$", Pattern.MULTILINE);

  @TempDir Path directory;

  @Test
  void countsOddFilesOnTwoHostsAndLeavesNone() throws Exception {
    OddCorpus corpus = OddCorpus.in(directory);
    int ranks = 4;

    try (Program demo = Program.mesh("demo", directory.toString())) {
      assertThat(demo.awaitExit()).isZero();

      assertThat(demo.left()).isEmpty();
      assertThat(demo.stdout().text().replace(",", ""))
          .containsPattern("all +%d +%d\n".formatted(corpus.files(), corpus.words()))
          .contains("not in UTF-8: 1\n", "of %d different words".formatted(corpus.distinct()));
      assertRanksWereProcesses(demo, corpus, ranks);
    }
  }

  private static void assertRanksWereProcesses(Program demo, OddCorpus corpus, int ranks)
      throws Exception {
    List<MatchResult> rows = ROW.matcher(demo.stdout().text()).results().toList();
    assertThat(rows).hasSize(ranks);
    for (int rank = 0; rank < ranks; rank++) {
      assertThat(rows.get(rank).group(1)).isEqualTo(Integer.toString(rank));
    }
    assertThat(rows.stream().map(row -> row.group(2)).distinct()).as("one JVM per host").hasSize(2);
    assertThat(rows.stream().mapToLong(row -> Long.parseLong(row.group(3))).sum())
        .isEqualTo(corpus.files());
    assertThat(rows.stream().mapToLong(row -> Long.parseLong(row.group(4).replace(",", ""))).sum())
        .isEqualTo(corpus.words());
  }

  @Test
  @Tag("nightly")
  void printsOneJsonObjectAndRunsLocalProcsInTheirHost() throws Exception {
    OddCorpus corpus = OddCorpus.in(directory);

    try (Program demo =
        Program.mesh(
            "demo",
            "--json",
            "--procs",
            "local",
            "--hosts",
            "1",
            "--slots",
            "3",
            directory.toString())) {
      assertThat(demo.awaitExit()).isZero();

      assertThat(demo.left()).isEmpty();
      assertThat(demo.stdout().lines()).hasSize(1);
      JsonNode json = new ObjectMapper().readTree(demo.stdout().text());
      assertThat(json.get("words").asLong()).isEqualTo(corpus.words());
      assertThat(json.get("distinct").asLong()).isEqualTo(corpus.distinct());
      assertThat(json.get("ranks").asInt()).isEqualTo(3);
      assertThat(json.get("hosts").asInt()).isEqualTo(1);
      assertThat(json.get("files").asLong()).isEqualTo(corpus.files());
      assertThat(json.get("procs")).hasSize(3);
      assertThat(json.get("procs").findValuesAsText("pid").stream().distinct()).hasSize(1);
    }
  }
}
