package io.rankmesh.internal.settings;

import io.rankmesh.topology.ProcId;
import io.rankmesh.topology.WorldId;
import java.util.Optional;

/**
 * The rank that waits for a debugger: the value of the setting {@code mesh.debug.rank}.
 *
 * @param world its world; empty for each world of the application
 */
public record DebugTarget(Optional<WorldId> world, int rank) {
  /** The option with which a JVM prints a free loopback port, and waits there for a debugger. */
  public static final String JVM_OPTION =
      "-agentlib:jdwp=transport=dt_socket,server=y,suspend=y,address=127.0.0.1:0";

  /**
   * Parses a rank such as {@code 2} or {@code train[2]}.
   *
   * @throws IllegalArgumentException if the text is neither
   */
  public static DebugTarget parse(String given) {
    String text = given.strip();
    if (text.matches("\\d{1,9}")) {
      return new DebugTarget(Optional.empty(), Integer.parseInt(text));
    }
    try {
      ProcId proc = ProcId.parse(text);
      return new DebugTarget(Optional.of(proc.world()), proc.rank().value());
    } catch (IllegalArgumentException e) {
      throw new IllegalArgumentException(
          "the rank to debug must be a number or a rank such as train[2], was " + text, e);
    }
  }

  /** Returns whether the rank is meant to be in this world. */
  public boolean isIn(WorldId other) {
    return world.map(other::equals).orElse(true);
  }

  /** Returns the text that {@link #parse} reads. */
  @Override
  public String toString() {
    return world.map(id -> id.proc(rank).toString()).orElse(Integer.toString(rank));
  }
}
