package io.rankmesh.internal.proc.lifecycle;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.util.stream.IntStream;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class UserCodeTest {
  @ParameterizedTest
  @ValueSource(ints = {1, 30, 500})
  @DisplayName("the report of an actor's exception has its innermost cause at any depth")
  void keepsTheInnermostCause(int depth) {
    Throwable root = thrownIn("Disk", depth, new IOException("disk full"));
    Throwable middle = thrownIn("Store", depth, new IllegalStateException("no save", root));
    Throwable outer = thrownIn("Trainer", depth, new RuntimeException("step 7", middle));

    var failed = UserCode.failed(outer);

    assertThat(failed.thrown())
        .hasToString(
            "java.lang.RuntimeException: step 7, caused by java.io.IOException: disk full"
                + " at shop.Disk.run(Disk.java:1)");
  }

  private static Throwable thrownIn(String type, int depth, Throwable failure) {
    failure.setStackTrace(
        IntStream.rangeClosed(1, depth)
            .mapToObj(line -> new StackTraceElement("shop." + type, "run", type + ".java", line))
            .toArray(StackTraceElement[]::new));
    return failure;
  }
}
