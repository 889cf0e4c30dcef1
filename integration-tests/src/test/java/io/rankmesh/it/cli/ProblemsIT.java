package io.rankmesh.it.cli;

import static org.assertj.core.api.Assertions.assertThat;

import io.rankmesh.it.program.DependentRanks;
import io.rankmesh.it.program.Program;
import java.util.List;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Processes that fail because one of them has failed. */
@Tag("faults")
class ProblemsIT {
  private static final String CLASS_PATH = System.getProperty("java.class.path");
  private static final String CAUSE = "java.lang.IllegalStateException: bad record 4711";
  private static final String PLACE = "io.rankmesh.it.program.DependentRanks.load";

  @Test
  @DisplayName("mesh run names the rank that failed first, and where in its code")
  void aRunNamesTheCause() {
    try (Program run =
        Program.mesh(
            "run",
            "--shape=host=2,slot=3",
            "--env=CLASSPATH=" + CLASS_PATH,
            "--",
            "java",
            DependentRanks.class.getName())) {
      assertThat(run.awaitExit()).isEqualTo(1);

      List<String> stderr = run.stderr().lines();
      int report = stderr.indexOf("mesh run: 6 of 6 ranks have failed");
      assertThat(report).as("report in %s", stderr).isNotNegative();
      assertThat(stderr.get(report + 1))
          .startsWith("FIRST FAILURE")
          .contains("java[3] (host=1,slot=0) on 127.0.0.1:");
      assertThat(stderr.get(report + 2)).contains(CAUSE + " at " + PLACE);
      assertThat(stderr).anyMatch(line -> line.startsWith("  then 5 more ranks within "));
    }
  }
}
