package io.rankmesh.internal.subprocess;

import static java.util.Objects.requireNonNull;
import static java.util.concurrent.CompletableFuture.completedFuture;

import io.rankmesh.internal.subprocess.pipes.ProcessPipes;
import io.rankmesh.internal.time.AwakeClock;
import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentSkipListSet;

/**
 * The processes that one child leaves running when it exits. Thread-safe.
 *
 * <p>They are killed, but after a clean exit its filters may finish first, as in {@code exec >
 * >(sort)}. A filter is a process that reads a pipe other than the child's own input, or a
 * descendant of such a process. The others are killed before that, because they may hold the input
 * of a filter open.
 */
final class Orphans {
  /** Time that orphans get to close the output before they are inspected, and inspected again. */
  private static final Duration INTERVAL = Duration.ofSeconds(1);

  private static final int FILE_TYPE_MASK = 0170000;
  private static final int PIPE_TYPE = 0010000;

  private final OrphanReaper reaper;
  private final String mark;
  private final ProcessPipes pipes;
  private final Optional<Object> inputOfChild;
  private final CompletableFuture<Void> stopped = new CompletableFuture<>();
  private final Set<String> killed = new ConcurrentSkipListSet<>();

  /**
   * Must be called as soon as the child has started.
   *
   * @param mark the {@link OrphanReaper#MARK} of the child
   */
  Orphans(long pid, OrphanReaper reaper, String mark, ProcessPipes pipes) {
    this.inputOfChild = inputPipe(pid);
    this.reaper = reaper;
    this.mark = mark;
    this.pipes = pipes;
  }

  /** Handles the exit of the child. Completes when its orphans have exited or are killed. */
  CompletableFuture<Void> end(boolean isCleanExit) {
    CompletableFuture<Void> closed = pipes.exited();
    Duration timeout = isCleanExit ? pipes.output().filterTimeout() : Duration.ZERO;
    return CompletableFuture.anyOf(closed, AwakeClock.after(INTERVAL))
        .thenCompose(first ->
            closed.isDone() || timeout.isZero() || stopped.isDone()
                ? killHolders(closed)
                : awaitFilters(closed, AwakeClock.after(timeout)))
        .thenCompose(done -> reaper.end(mark));
  }

  /**
   * Ends the wait for orphans that filter the child's output, because the child is being stopped.
   */
  void stop() {
    stopped.complete(null);
  }

  /** Returns a warning if orphans were killed while the output was open. */
  Optional<String> warning() {
    return killed.isEmpty()
        ? Optional.empty()
        : Optional.of(
            "has left background processes running (%s), which were killed; if you need their output, wait for them"
                .formatted(String.join(", ", killed)));
  }

  private CompletableFuture<Void> killHolders(CompletableFuture<Void> closed) {
    return closed.isDone()
        ? completedFuture(null)
        : reaper.find(mark).thenAccept(orphans -> orphans.forEach(this::kill));
  }

  private CompletableFuture<Void> awaitFilters(
      CompletableFuture<Void> closed, CompletableFuture<?> deadline) {
    return reaper
        .find(mark)
        .thenCompose(orphans ->
            killAllButFilters(orphans)
                ? CompletableFuture.anyOf(closed, stopped, deadline, AwakeClock.after(INTERVAL))
                    .thenCompose(first -> afterInterval(closed, deadline))
                : completedFuture(null));
  }

  private CompletableFuture<Void> afterInterval(
      CompletableFuture<Void> closed, CompletableFuture<?> deadline) {
    if (stopped.isDone()) {
      cut("it was stopped");
    } else if (!closed.isDone()) {
      if (!deadline.isDone()) {
        return awaitFilters(closed, deadline);
      }
      cut("the grace period after its exit was over; wait for the filter, or raise that period");
    }
    return completedFuture(null);
  }

  private void cut(String when) {
    pipes
        .output()
        .cut(
            "the rest of its output may be missing, because a filter of it was killed when "
                + when);
  }

  /**
   * Kills the orphans, except filters of the child's output such as {@code sort}. Returns whether a
   * filter is left.
   */
  private boolean killAllButFilters(List<ProcessHandle> orphans) {
    List<ProcessHandle> others =
        orphans.stream().filter(orphan -> !isFilter(orphan, orphans)).toList();
    others.forEach(this::kill);
    return others.size() < orphans.size();
  }

  private boolean isFilter(ProcessHandle process, List<ProcessHandle> orphans) {
    Optional<Object> input = inputPipe(process.pid());
    return (input.isPresent() && !input.equals(inputOfChild))
        || process.parent().filter(orphans::contains).filter(p -> isFilter(p, orphans)).isPresent();
  }

  private void kill(ProcessHandle orphan) {
    Optional<String> command = orphan.info().command();
    if (orphan.destroyForcibly()) {
      command.ifPresent(path -> killed.add(new File(path).getName()));
    }
  }

  /** Returns the identity of the standard input of a process, if that is a pipe. */
  private static Optional<Object> inputPipe(long pid) {
    try {
      Path input = Path.of("/proc", Long.toString(pid), "fd", "0");
      Map<String, Object> file = Files.readAttributes(input, "unix:mode,fileKey");
      boolean isPipe = ((int) requireNonNull(file.get("mode")) & FILE_TYPE_MASK) == PIPE_TYPE;
      return isPipe ? Optional.ofNullable(file.get("fileKey")) : Optional.empty();
    } catch (IOException exitedOrNoProcDirectory) {
      return Optional.empty();
    }
  }
}
