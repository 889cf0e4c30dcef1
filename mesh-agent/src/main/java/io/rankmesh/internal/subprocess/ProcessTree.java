package io.rankmesh.internal.subprocess;

import io.rankmesh.internal.concurrent.Background;
import io.rankmesh.internal.os.ProcessState;
import io.rankmesh.internal.os.Processes;
import io.rankmesh.internal.os.Signals;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.stream.Stream;

/**
 * A process with its descendants, and with the members of its process group, whose parent may have
 * exited. Sending a signal takes milliseconds, because all processes of the system are inspected.
 * Thread-safe.
 */
final class ProcessTree {
  /**
   * Delays the next poll for exits. ProcessHandle.onExit polls too rarely for processes that are
   * not children of this JVM.
   */
  private static final Executor LATER = Background.after(Duration.ofMillis(50));

  private final ProcessHandle root;
  private final AtomicBoolean isTerminated = new AtomicBoolean();

  /** The processes that may outlive the root after {@link #terminate}. */
  private final Set<ProcessHandle> awaited = ConcurrentHashMap.newKeySet();

  private volatile boolean isKilled;

  ProcessTree(ProcessHandle root) {
    this.root = root;
  }

  /** Sends SIGTERM, but only the first time. A suspended process needs SIGCONT to handle it. */
  void terminate() {
    if (isTerminated.getAndSet(true)) {
      return;
    }
    List<ProcessHandle> descendants = descendants();
    awaited.addAll(descendants);
    try {
      Signals.send(targets(descendants), "TERM", "CONT");
    } catch (IOException noMoreProcesses) {
      root.destroy();
      descendants.forEach(ProcessHandle::destroy);
    }
  }

  /** Sends a signal, such as {@code STOP}. */
  void signal(String name) throws IOException {
    Signals.send(targets(descendants()), name);
  }

  /**
   * Returns the IDs to signal: the root's process group, as a negated ID, and each descendant
   * outside that group. Signalling the group as a whole also reaches a child that is just being
   * forked, but not one that a signal handler starts afterwards.
   */
  private List<Long> targets(List<ProcessHandle> descendants) {
    List<Long> targets = new ArrayList<>();
    if (!isPidReused()) {
      targets.add(-root.pid());
    }
    descendants.stream()
        .filter(process -> !isInGroup(process))
        .forEach(process -> targets.add(process.pid()));
    return targets;
  }

  /** Sends SIGKILL. */
  void kill() {
    isKilled = true;
    List<ProcessHandle> known =
        Stream.concat(Stream.of(root), awaited.stream())
            .filter(Processes::isRunning)
            .flatMap(process -> Stream.concat(Stream.of(process), process.descendants()))
            .toList();
    known.forEach(ProcessHandle::destroyForcibly);
    group().forEach(ProcessHandle::destroyForcibly);
  }

  /**
   * Call this method when the root has exited. If the tree was terminated, the result completes
   * when the other processes have exited too, or are killed. This includes those that they have
   * started since.
   */
  CompletableFuture<Void> whenStopped() {
    CompletableFuture<Void> stopped = new CompletableFuture<>();
    poll(stopped);
    return stopped;
  }

  private void poll(CompletableFuture<Void> stopped) {
    if (isTerminated.get() && !isKilled && isAnyRunning()) {
      LATER.execute(() -> poll(stopped));
    } else {
      stopped.complete(null);
    }
  }

  private boolean isAnyRunning() {
    awaited.removeIf(process -> !Processes.isRunning(process));
    if (awaited.isEmpty()) {
      group().filter(Processes::isRunning).forEach(awaited::add);
    }
    return !awaited.isEmpty();
  }

  private List<ProcessHandle> descendants() {
    return Processes.isRunning(root) ? root.descendants().toList() : List.of();
  }

  private Stream<ProcessHandle> group() {
    return isPidReused() ? Stream.empty() : ProcessHandle.allProcesses().filter(this::isInGroup);
  }

  /**
   * Returns whether another process has taken the root's ID, which is possible once its whole group
   * has exited.
   */
  private boolean isPidReused() {
    return ProcessHandle.of(root.pid()).filter(process -> !process.equals(root)).isPresent();
  }

  private boolean isInGroup(ProcessHandle process) {
    return ProcessState.isInGroup(process.pid(), root.pid());
  }
}
