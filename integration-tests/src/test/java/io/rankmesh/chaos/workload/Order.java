package io.rankmesh.chaos.workload;

import io.rankmesh.chaos.fact.FactLog;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;

/** A fault that the client causes. The run passes it to the client as a file in its directory. */
public enum Order {
  CREATE_LARGE_WORLDS,
  LOSE_CHECKPOINTS;

  public void give(Path run) {
    try {
      Files.writeString(run.resolve(name()), "");
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /** Returns whether the order was given since the last call. */
  boolean take() {
    return FactLog.directory().resolve(name()).toFile().delete();
  }
}
