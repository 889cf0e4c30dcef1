package io.rankmesh.chaos.workload;

import io.rankmesh.chaos.fact.FactLog;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;

/** The phase of a run, which all processes read from a file in its directory. */
public enum Phase {
  /** All instances send messages. */
  RUN,
  /** A fault is about to start, and instances send large messages for it to interrupt. */
  SURGE,
  /** No instance sends messages; everything else continues. */
  QUIET,
  /** The client records the data of the control plane. */
  REPORT,
  /** The client shuts down the mesh. */
  SHUT_DOWN;

  private static final String FILE = "phase";

  /** Returns the phase of this process's run. */
  public static Phase now() {
    try {
      return valueOf(Files.readString(FactLog.directory().resolve(FILE)));
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  boolean isSending() {
    return this == RUN || this == SURGE;
  }

  /** Starts this phase of the run. */
  public void begin(Path run) {
    try {
      Path next = Files.writeString(run.resolve(FILE + ".next"), name());
      Files.move(next, run.resolve(FILE), StandardCopyOption.ATOMIC_MOVE);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }
}
