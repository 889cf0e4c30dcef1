package io.rankmesh.internal.compute.checkpoint;

import com.sun.management.UnixOperatingSystemMXBean;
import io.rankmesh.compute.Checkpoint;
import io.rankmesh.compute.CheckpointException;
import io.rankmesh.compute.CheckpointOption;
import io.rankmesh.internal.compute.checkpoint.Manifest.Entry;
import io.rankmesh.internal.compute.checkpoint.Manifest.Sink;
import io.rankmesh.internal.compute.graph.GraphCodec;
import java.io.IOException;
import java.lang.management.ManagementFactory;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.InvalidPathException;
import java.nio.file.Path;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A checkpoint that is read from outside its job, while the job may delete it at any time. Opens
 * all files at the start, or as many as the spare file descriptors allow, because an open file
 * stays readable after it is deleted.
 */
public final class PinnedCheckpoint extends StoredCheckpoint {
  private static final Logger LOG = LoggerFactory.getLogger(PinnedCheckpoint.class);

  private final Map<String, FileChannel> channels = new HashMap<>();
  private volatile boolean isClosed;

  private PinnedCheckpoint(Path path, long number, GraphCodec codec) {
    super(path, number, codec);
    List<Entry> files =
        manifest().entries().stream()
            .filter(entry -> !entry.isDirectory())
            .sorted(Comparator.comparing(entry -> entry.name().startsWith(Manifest.FILES)))
            .limit(spareDescriptors())
            .toList();
    for (Entry entry : files) {
      try {
        channels.put(entry.name(), FileChannel.open(path.resolve(entry.name())));
      } catch (InvalidPathException e) {
        close();
        throw new CheckpointException(
            path + " has a file whose name is invalid in this locale; set LC_ALL=C.UTF-8", e);
      } catch (IOException e) {
        close();
        throw unreadable(path.resolve(entry.name()), e);
      }
    }
  }

  /** Returns half of the file descriptors that this process has left. */
  private static long spareDescriptors() {
    return ManagementFactory.getOperatingSystemMXBean() instanceof UnixOperatingSystemMXBean unix
        ? Math.max(0, unix.getMaxFileDescriptorCount() - unix.getOpenFileDescriptorCount()) / 2
        : Long.MAX_VALUE;
  }

  /**
   * Implements {@link Checkpoint#latest}.
   *
   * @param caller a class whose loader has the classes of the states
   */
  public static Optional<Checkpoint> latest(
      Path directory, List<CheckpointOption> options, Class<?> caller) {
    Copies.deleteAbandoned();
    if (Files.notExists(directory)) {
      return Optional.empty();
    }
    CheckpointDirectory files =
        new CheckpointDirectory(CheckpointLocation.of(directory, options, List.of()).create());
    if (Files.exists(directory.resolve(Manifest.NAME))
        && Files.exists(directory.resolve(Manifest.stateOf(0)))) {
      throw new CheckpointException(
          directory + " is a single checkpoint; pass the directory that contains it");
    }
    GraphCodec codec = GraphCodec.withoutSystem(caller);
    return files.openLast(number -> new PinnedCheckpoint(files.path(number), number, codec));
  }

  @Override
  Entry scan(String name, Sink sink) throws IOException {
    requireOpen();
    FileChannel open = channels.get(name);
    return open == null ? super.scan(name, sink) : Entry.scan(name, open, sink);
  }

  private void requireOpen() {
    if (isClosed) {
      throw new IllegalStateException(path() + " has been closed; open it with Checkpoint.latest");
    }
  }

  @Override
  synchronized Path locate(List<Entry> parts) {
    requireOpen();
    return super.locate(parts);
  }

  @Override
  public synchronized void close() {
    isClosed = true;
    for (FileChannel channel : channels.values()) {
      try {
        channel.close();
      } catch (IOException e) {
        LOG.debug("cannot close a file of {}", path(), e);
      }
    }
    deleteCopies();
  }
}
