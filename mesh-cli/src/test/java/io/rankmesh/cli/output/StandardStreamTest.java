package io.rankmesh.cli.output;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.ByteArrayOutputStream;
import java.io.PrintStream;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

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
}
