package io.rankmesh.internal.host;

import io.rankmesh.admin.ProcExit;
import io.rankmesh.internal.concurrent.Background;
import io.rankmesh.internal.subprocess.ProcLauncher;
import io.rankmesh.internal.subprocess.environment.ProcConfig;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Finds out whether a host can start processes. After a launch has failed, or a JVM has exited
 * before it joined, it starts a process that needs nothing of the user's. If that fails too, the
 * host is broken until a later trial succeeds. Thread-safe.
 */
public final class HostHealth {
  private static final Logger LOG = LoggerFactory.getLogger(HostHealth.class);

  private final String node;
  private final ProcLauncher processes;
  private final ProcConfig config;
  private final Path java;

  /**
   * Whether this runtime has a {@code java} executable. A host without one can still run programs.
   */
  private final boolean hasLauncher;

  private volatile boolean triesJvm;
  private CompletableFuture<Optional<String>> trial =
      CompletableFuture.completedFuture(Optional.empty());
  private volatile Optional<String> fault = Optional.empty();

  HostHealth(String node, ProcLauncher processes, ProcConfig config, Path java) {
    this.node = node;
    this.processes = processes;
    this.config = config;
    this.java = java;
    this.hasLauncher = Files.isExecutable(java);
  }

  /**
   * Returns why the host can't start processes, or empty if it can. On a broken host, also starts a
   * new trial.
   */
  public Optional<String> poll() {
    Optional<String> known = fault;
    if (known.isPresent()) {
      check(triesJvm);
    }
    return known;
  }

  /**
   * Checks the host after a failed start. Returns {@code exit} if the host works, and otherwise an
   * exit that blames the host.
   */
  CompletableFuture<ProcExit> explain(boolean isJvm, ProcExit exit) {
    return check(isJvm)
        .thenApply(error ->
            error.isEmpty()
                ? exit
                : new ProcExit(
                    new ProcExit.Outcome.NotStarted(
                        error.get(), Optional.empty(), Optional.of(node), true),
                    exit.stderrTail()));
  }

  /**
   * Starts a trial unless one is running. Completes with its error, if any.
   *
   * @param isJvm whether the failed launch was that of a JVM, which needs more than a program does
   */
  synchronized CompletableFuture<Optional<String>> check(boolean isJvm) {
    if (trial.isDone()) {
      triesJvm = hasLauncher && (isJvm || (triesJvm && fault.isPresent()));
      trial = CompletableFuture.supplyAsync(this::runTrial, Background.EXECUTOR);
    }
    return trial;
  }

  private Optional<String> runTrial() {
    try {
      if (triesJvm) {
        config.file();
      }
      processes.tryOut(
          triesJvm ? List.of(java.toString(), "-version") : List.of("/bin/sh", "-c", ":"));
      fault.ifPresent(repaired -> LOG.info("host on {} can start processes again", node));
      fault = Optional.empty();
    } catch (IOException e) {
      String error =
          "the host can't start processes (%s); restart it if its Java was updated, or else check its limits and its disk"
              .formatted(e.getMessage());
      if (fault.isEmpty()) {
        LOG.warn("host on {} gets no ranks for now: {}", node, error);
      }
      fault = Optional.of(error);
    }
    return fault;
  }
}
