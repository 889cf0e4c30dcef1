package io.rankmesh.internal.compute.checkpoint;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class StoredResultsTest {
  @Test
  void allocatesNothingForADamagedLength(@TempDir Path directory) throws IOException {
    StoredResults written = new StoredResults(directory);
    written.add(0, 7, new byte[1]);
    written.close();
    try (var file = new RandomAccessFile(directory.toFile().listFiles()[0], "rw")) {
      file.seek(2 * Long.BYTES);
      file.writeInt(Integer.MAX_VALUE); // no array is that long
      file.setLength(3L << 30); // sparse
    }

    StoredResults read = new StoredResults(directory);
    assertThat(read.find(0, 7)).isEmpty();
    read.close();
  }
}
