package io.rankmesh.internal.compute.checkpoint;

import static java.nio.file.StandardOpenOption.WRITE;

import io.rankmesh.compute.CheckpointException;
import io.rankmesh.internal.compute.checkpoint.Manifest.Entry;
import io.rankmesh.internal.os.ScratchDirectory;
import io.rankmesh.internal.os.TemporaryFiles;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Temporary copies of the files of one checkpoint. The user's code never gets a path into the
 * checkpoint itself, which it could damage, and which the job may delete. Thread-safe.
 */
final class Copies {
  private static final String PREFIX = "rankmesh-checkpoint-";

  private final Set<String> complete = new HashSet<>();
  private @Nullable ScratchDirectory directory; // null until the first copy

  /** Deletes the copies that killed processes have left. */
  static void deleteAbandoned() {
    ScratchDirectory.deleteAbandoned(PREFIX);
  }

  /** Copies the entries that have no copy yet, and returns the directory with all copies. */
  synchronized Path add(StoredCheckpoint checkpoint, List<Entry> parts) {
    try {
      if (directory == null || Files.notExists(directory.path())) {
        delete();
        directory = ScratchDirectory.create(PREFIX);
      }
      for (Entry entry : parts) {
        Path name = Path.of(entry.name());
        if (entry.isDirectory()) {
          directory.newDirectory(name);
        } else if (!complete.contains(entry.name())
            || Files.notExists(directory.path().resolve(name))) {
          complete.remove(entry.name());
          try (FileChannel out = FileChannel.open(directory.newFile(name), WRITE)) {
            checkpoint.read(entry, chunk -> write(chunk, out));
          }
          complete.add(entry.name());
        }
      }
      return directory.path();
    } catch (IOException | UncheckedIOException e) {
      throw new CheckpointException(
          "cannot copy the files of %s to %s: %s; set TMPDIR or -Djava.io.tmpdir to a directory with room for them"
              .formatted(checkpoint, TemporaryFiles.directory(), e),
          e);
    }
  }

  /** Throws an unchecked exception, so that a failed write is not reported as a failed read. */
  private static void write(ByteBuffer chunk, FileChannel out) {
    try {
      while (chunk.hasRemaining()) {
        out.write(chunk);
      }
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  synchronized void delete() {
    if (directory != null) {
      directory.close();
      directory = null;
    }
    complete.clear();
  }
}
