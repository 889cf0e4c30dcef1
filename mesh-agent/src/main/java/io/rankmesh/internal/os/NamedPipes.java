package io.rankmesh.internal.os;

import java.io.Closeable;
import java.io.File;
import java.io.FileInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.RandomAccessFile;
import java.nio.charset.Charset;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/**
 * Pipes for the stdout and stderr of one process. The JDK closes its own pipes when the process
 * exits, even if descendants still write to them. These end only when no process has them open.
 *
 * <p>Call {@link #close} as soon as the process has started, or has failed to. Not thread-safe.
 */
public final class NamedPipes implements Closeable {
  static final String DIRECTORY_PREFIX = "rankmesh-pipes-";

  private final Path directory;
  private final File stdout;
  private final File stderr;
  private final List<Closeable> writers = new ArrayList<>();

  /** Creates the pipes, and redirects the output of a process to them. */
  public NamedPipes(ProcessBuilder process) throws IOException {
    directory = privateDirectory();
    stdout = directory.resolve("stdout").toFile();
    stderr = directory.resolve("stderr").toFile();
    try {
      Process mkfifo =
          Processes.start(new ProcessBuilder("mkfifo", stdout.getPath(), stderr.getPath()));
      String error = new String(mkfifo.getErrorStream().readAllBytes(), Charset.defaultCharset());
      if (Processes.await(mkfifo) != 0) {
        throw new IOException(error.strip());
      }
    } catch (IOException e) {
      close();
      throw new IOException("can't create pipes for the output: " + e.getMessage(), e);
    }
    process.redirectOutput(stdout).redirectError(stderr);
  }

  /**
   * Creates the directory for the pipes, if possible in memory, where a full or read-only disk does
   * not matter.
   */
  private static Path privateDirectory() throws IOException {
    try {
      return Files.createTempDirectory(Path.of("/dev/shm"), DIRECTORY_PREFIX);
    } catch (IOException notLinux) {
      return TemporaryFiles.newDirectory(DIRECTORY_PREFIX);
    }
  }

  /** Opens stdout for reading. The caller must close the stream. */
  public InputStream openStdout() throws IOException {
    return open(stdout);
  }

  /** Opens stderr for reading. The caller must close the stream. */
  public InputStream openStderr() throws IOException {
    return open(stderr);
  }

  private InputStream open(File pipe) throws IOException {
    // Opening a named pipe for reading blocks until it has a writer.
    writers.add(new RandomAccessFile(pipe, "rw"));
    return new FileInputStream(pipe);
  }

  /**
   * Deletes the files of the pipes, and closes this JVM's write ends. The process keeps its own.
   */
  @Override
  public void close() {
    List.of(stdout, stderr, directory.toFile()).forEach(File::delete);
    for (Closeable writer : writers) {
      try {
        writer.close();
      } catch (IOException e) {
        // Nothing was written, so nothing is lost.
      }
    }
  }
}
