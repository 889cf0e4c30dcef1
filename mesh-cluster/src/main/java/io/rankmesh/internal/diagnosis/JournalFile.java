package io.rankmesh.internal.diagnosis;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.rankmesh.internal.os.PrivateDirectory;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;

/**
 * A file to which lines are appended, and its predecessors {@code FILE.1} (the newest), {@code
 * FILE.2} and so on. Not thread-safe.
 *
 * <p>Lines are not synced to disk: they survive a crash of this process, but the last ones may be
 * lost when the machine fails.
 */
final class JournalFile implements AutoCloseable {
  private final Path path;
  private final long maxBytes;
  private final int maxFiles;
  private FileChannel channel;
  private boolean endsInsideLine;
  private long firstBytes; // of the first line since the file was opened

  /**
   * @param maxBytes size at which the file {@link #isFull}
   * @param maxFiles maximum number of files, at least 1
   */
  JournalFile(Path path, long maxBytes, int maxFiles) {
    this.path = path;
    this.maxBytes = maxBytes;
    this.maxFiles = maxFiles;
  }

  /**
   * Appends a line. Creates the file if it does not exist.
   *
   * @throws IOException if the line could not be written completely. A part of it may be in the
   *     file; later lines begin after it.
   */
  void append(String line) throws IOException {
    if (channel == null || Files.notExists(path)) {
      open();
    }
    ByteBuffer bytes = UTF_8.encode((endsInsideLine ? "\n" : "") + line + "\n");
    firstBytes = firstBytes == 0 ? bytes.remaining() : firstBytes;
    endsInsideLine = true;
    while (bytes.hasRemaining()) {
      channel.write(bytes);
    }
    endsInsideLine = false;
  }

  private void open() throws IOException {
    close();
    Path directory = path.toAbsolutePath().getParent();
    if (Files.notExists(directory)) {
      PrivateDirectory.create(directory);
    }
    channel = PrivateDirectory.open(path);
    long size = channel.size();
    ByteBuffer last = ByteBuffer.allocate(1);
    endsInsideLine = size > 0 && (channel.read(last, size - 1) < 1 || last.get(0) != '\n');
    channel.position(size);
    firstBytes = 0;
  }

  /**
   * Returns whether the file has reached its maximum size. A file that begins with the state of a
   * large mesh may grow to twice the size of its first line.
   */
  boolean isFull() throws IOException {
    return channel != null && channel.size() >= Math.max(maxBytes, 2 * firstBytes);
  }

  /** Starts a new file, and deletes the oldest one if there are too many. */
  void rotate() throws IOException {
    close();
    if (maxFiles == 1) {
      Files.deleteIfExists(path);
    }
    for (int age = maxFiles - 1; age > 0; age--) {
      Path newer = age == 1 ? path : older(age - 1);
      if (Files.exists(newer)) {
        Files.move(newer, older(age), StandardCopyOption.REPLACE_EXISTING);
      }
    }
  }

  private Path older(int age) {
    return path.resolveSibling(path.getFileName() + "." + age);
  }

  @Override
  public void close() throws IOException {
    if (channel != null) {
      channel.close();
      channel = null;
    }
  }
}
