package io.rankmesh.internal.proc.lifecycle;

import akka.actor.typed.ActorSystem;
import io.rankmesh.internal.settings.MeshProps;
import java.time.Duration;
import java.util.Optional;
import java.util.function.Consumer;

/**
 * Reports the checkpoints of one actor to the control plane. The first is sent at once, because the
 * process may be about to crash. Later ones are throttled to the latest of each second.
 * Thread-safe.
 */
final class CheckpointReports {
  private static final Duration PAUSE = Duration.ofSeconds(1);
  private static final int MAX_CHARS = 1000;

  private final Consumer<String> send;
  private final ActorSystem<?> system;
  private Optional<String> unsent = Optional.empty();
  private boolean isPaused;

  CheckpointReports(Consumer<String> send, ActorSystem<?> system) {
    this.send = send;
    this.system = system;
  }

  synchronized void add(String checkpoint) {
    unsent = Optional.of(checkpoint.substring(0, Math.min(checkpoint.length(), MAX_CHARS)));
    if (!isPaused) {
      sendAndPause();
    }
  }

  private synchronized void sendAndPause() {
    isPaused = unsent.isPresent();
    if (isPaused) {
      flush();
      system.scheduler().scheduleOnce(PAUSE, this::sendAndPause, MeshProps.executor(system));
    }
  }

  /** Sends the latest unreported checkpoint now, regardless of the throttling. */
  synchronized void flush() {
    unsent.ifPresent(send);
    unsent = Optional.empty();
  }
}
