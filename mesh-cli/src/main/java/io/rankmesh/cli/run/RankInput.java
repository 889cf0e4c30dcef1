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
record RankInput(Mesh mesh, ProcId proc, Future<?> run) {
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
        CompletableFuture.runAsync(() -> {}, RETRY_DELAY).join();
      }
    }
  }

  private static void copyTo(ProcInput input) {
    byte[] buffer = new byte[BUFFER_BYTES];
    try {
      for (int count = System.in.read(buffer); count >= 0; count = System.in.read(buffer)) {
        Await.value(input.write(Arrays.copyOf(buffer, count)));
      }
    } catch (MeshException e) {
      return; // the program has closed its input
    } catch (IOException e) {
      System.err.println("mesh run: can't read standard input: " + e.getMessage());
    }
    input.close();
  }
}
