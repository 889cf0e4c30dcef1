package io.rankmesh.cli.run;

import io.rankmesh.Mesh;
import io.rankmesh.MeshException;
import io.rankmesh.ProcInput;
import io.rankmesh.cli.client.Await;
import io.rankmesh.topology.ProcId;
import java.io.IOException;
import java.util.Arrays;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;

/**
 * Forwards this command's standard input to a program, until end of file or the program's exit.
 *
 * @param run completes when the run is over
 */
record RankInput(Mesh mesh, ProcId proc, Future<?> run, Messages messages) {
  private static final int BUFFER_BYTES = 64 * 1024;
  private static final Executor RETRY_DELAY =
      CompletableFuture.delayedExecutor(100, TimeUnit.MILLISECONDS);

  /** Starts reading on a daemon thread, which may block until this JVM exits. */
  void start() {
    Thread thread = new Thread(this::copy, "standard input");
    thread.setDaemon(true);
    thread.start();
  }

  private void copy() {
    while (!run.isDone()) {
      try {
        copyTo(Await.value(mesh.admin().input(proc)));
        return;
      } catch (MeshException e) { // the program has not been started yet
        pause();
      }
    }
  }

  private void copyTo(ProcInput input) {
    byte[] buffer = new byte[BUFFER_BYTES];
    try {
      for (int count = read(buffer); count >= 0; count = read(buffer)) {
        Await.value(input.write(Arrays.copyOf(buffer, count)));
      }
    } catch (MeshException e) {
      return; // the program has closed its input
    } catch (IOException e) {
      messages.say("can't read standard input: " + e.getMessage());
    }
    input.close();
  }

  /** A background job leaves the terminal to the shell until it is in the foreground. */
  private static int read(byte[] buffer) throws IOException {
    while (StandardInput.isInBackground()) {
      pause();
    }
    return System.in.read(buffer);
  }

  private static void pause() {
    CompletableFuture.runAsync(() -> {}, RETRY_DELAY).join();
  }
}
