package io.rankmesh.internal.subprocess.pipes;

import io.rankmesh.internal.os.PrivateDirectory;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** What the spools of one host share: the directory of their files, and a counter. Thread-safe. */
public final class SpoolDirectory {
  private static final Logger LOG = LoggerFactory.getLogger(SpoolDirectory.class);

  private final Path path;
  private final long spoolBytes;
  private final Runnable onChange;
  private final AtomicLong places = new AtomicLong();
  private final AtomicBoolean hasFailed = new AtomicBoolean();

  /**
   * @param spoolBytes maximum size of a spool
   * @param onChange called when a spool has new bytes or was closed; must not block
   */
  public SpoolDirectory(Path path, long spoolBytes, Runnable onChange) {
    this.path = path;
    this.spoolBytes = spoolBytes;
    this.onChange = onChange;
  }

  /**
   * Creates a spool, which has no file yet.
   *
   * @param isHeld whether bytes are kept until they are released
   */
  public Spool newSpool(boolean isHeld) {
    return new Spool(this, spoolBytes, isHeld);
  }

  /**
   * Opens a new private file and removes its name, so that not even a killed host leaves it behind.
   * Unlike a channel, it survives the interrupt of a thread.
   */
  RandomAccessFile newFile() throws IOException {
    Path file = Files.createTempFile(PrivateDirectory.createUnlessTaken(path), "mesh-output-", "");
    try {
      return new RandomAccessFile(file.toFile(), "rw");
    } finally {
      Files.delete(file);
    }
  }

  /** Returns the next number in the order in which output arrives on this host. */
  long nextPlace() {
    return places.incrementAndGet();
  }

  void changed() {
    onChange.run();
  }

  /** Returns the cause of a failure with its remedy. Logs the first one. */
  String failed(IOException failure) {
    String why =
        "it can't use its spool directory %s (%s); free space there, or set mesh.host.output.directory"
            .formatted(path, failure);
    if (!hasFailed.getAndSet(true)) {
      LOG.warn("this host keeps only the latest output of its processes, because {}", why);
    }
    return why;
  }
}
