package io.rankmesh.internal.proc.service;

import io.rankmesh.internal.messaging.OngoingWork;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;

/** The value that a host prepares for the member of a service. Thread-safe. */
public interface PreparedValue {
  /**
   * Completes when the member can start, with the value if the service has a preparation. It never
   * fails, because the host repeats a failed preparation.
   */
  CompletableFuture<Optional<?>> value();

  /** Returns why the latest attempt to prepare has failed, if it has. */
  Optional<String> error();

  /** Returns how long the preparation of the value has taken. */
  Duration loadTime();

  /** Returns the work that keeps the current value open after its last member has terminated. */
  OngoingWork work();

  /** Closes the value when its work has ended, and prepares another. No member may be running. */
  void reload();
}
