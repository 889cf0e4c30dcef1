package io.rankmesh.cli.run;

import io.rankmesh.Mesh;
import io.rankmesh.MeshException;
import io.rankmesh.ProcInput;
import io.rankmesh.admin.SnapshotFilter;
import io.rankmesh.cli.client.Await;
import io.rankmesh.internal.concurrent.Background;
import io.rankmesh.topology.ProcId;
import java.io.FileDescriptor;
import java.io.FileInputStream;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.ReadableByteChannel;
import java.time.Duration;
import java.util.Arrays;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;

/**
 * Forwards this command's standard input to a program, until end of file or the program's exit.
 *
 * @param run completes when the run is over; this class fails it if the input can't be read, so
 *     that the program does not mistake a part for the whole
 */
record RankInput(Mesh mesh, SnapshotFilter world, ProcId proc, CompletableFuture<?> run) {
  private static final int BUFFER_BYTES = 64 * 1024;
  private static final Executor RETRY_DELAY = Background.after(Duration.ofMillis(20));

  /** Starts reading on a daemon thread, which may block until this JVM exits. */
  void start() {
    Thread thread = new Thread(this::copy, "standard input");
    thread.setDaemon(true);
    thread.start();
  }

  private void copy() {
    while (!run.isDone()) {
      try {
        copyTo(Await.value(mesh.admin().input(world, proc)));
        return;
      } catch (MeshException e) { // the program has not been started yet
        pause();
      }
    }
  }

  private void copyTo(ProcInput input) {
    ReadableByteChannel stdin = new FileInputStream(FileDescriptor.in).getChannel();
    ByteBuffer buffer = ByteBuffer.allocate(BUFFER_BYTES);
    try {
      while (read(stdin, buffer.clear())) {
        Await.value(input.write(Arrays.copyOf(buffer.array(), buffer.position())));
      }
      input.close();
    } catch (MeshException e) {
      // The program has closed its input.
    } catch (IOException e) {
      run.completeExceptionally(new MeshException("can't read standard input: " + e.getMessage()));
    }
  }

  /**
   * Reads at least one byte, also from a non-blocking descriptor. While this command runs in the
   * background of a shell, waits instead of reading, because a read from the terminal would suspend
   * it.
   *
   * @return false at the end of the input
   */
  private static boolean read(ReadableByteChannel stdin, ByteBuffer buffer) throws IOException {
    while (true) {
      int count = StandardInput.isInBackground() ? 0 : stdin.read(buffer);
      if (count != 0) {
        return count > 0;
      }
      pause();
    }
  }

  private static void pause() {
    CompletableFuture.runAsync(() -> {}, RETRY_DELAY).join();
  }
}
