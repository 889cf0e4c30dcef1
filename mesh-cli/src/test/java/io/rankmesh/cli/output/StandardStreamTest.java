package io.rankmesh.cli.output;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.PrintStream;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;

class StandardStreamTest {
  @Test
  void writesALineAtOnceAndStaysOpen() {
    List<String> writes = new ArrayList<>();
    PrintStream descriptor =
        new PrintStream(
            new ByteArrayOutputStream() {
              @Override
              public synchronized void write(byte[] bytes, int from, int count) {
                writes.add(new String(bytes, from, count, UTF_8));
              }
            });

    try (PrintStream ofDriver = StandardStream.STDOUT.unclosable(descriptor)) {
      ofDriver.println("saved");
    }
    descriptor.println("of a rank");

    assertThat(writes).containsExactly("saved\n", "of a rank\n");
  }

  @Test
  @EnabledOnOs(OS.LINUX)
  void reportsAFullDisk() throws IOException {
    try (PrintStream full = new PrintStream("/dev/full", UTF_8)) {
      PrintStream ofDriver = StandardStream.STDOUT.unclosable(full);
      assertThat(ofDriver.checkError()).isFalse();

      ofDriver.print("the result");

      assertThat(ofDriver.checkError()).isTrue();
    }
  }
}
