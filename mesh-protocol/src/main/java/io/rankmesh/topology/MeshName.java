package io.rankmesh.topology;

import com.fasterxml.jackson.annotation.JsonCreator;
import com.fasterxml.jackson.annotation.JsonTypeName;
import java.util.Objects;
import java.util.Optional;

/**
 * The name of a world, a proc, an actor or a port.
 *
 * <p>Names are ordered by world, rank (as a number), actor name, pid and port. A name sorts before
 * the names that it contains.
 */
@JsonTypeName("mesh-name")
public sealed interface MeshName extends Comparable<MeshName>
    permits WorldId, ProcId, ActorId, PortId {

  /** Returns the world that this name belongs to, or the name itself if it is a world. */
  WorldId world();

  /** Returns the proc that this name belongs to or is. Empty for a world. */
  default Optional<ProcId> proc() {
    return Optional.empty();
  }

  /** Returns the actor that this name belongs to or is. Empty for a world or proc. */
  default Optional<ActorId> actor() {
    return Optional.empty();
  }

  /** Returns this name if it is a port, and empty otherwise. */
  default Optional<PortId> port() {
    return Optional.empty();
  }

  /**
   * Returns true if {@code other} equals this name or lies below it. A world contains its procs.
   */
  default boolean contains(MeshName other) {
    return world().equals(other.world())
        && absentOrEqual(proc(), other.proc())
        && absentOrEqual(actor(), other.actor())
        && absentOrEqual(port(), other.port());
  }

  @Override
  default int compareTo(MeshName other) {
    return NameOrder.compare(this, other);
  }

  /**
   * Parses the name of a world, proc, actor or port.
   *
   * @throws MalformedNameException with the position of the error and what was expected there
   */
  @JsonCreator(mode = JsonCreator.Mode.DELEGATING)
  static MeshName parse(String text) {
    NameReader in = new NameReader(text);
    WorldId world = new WorldId(in.name("a world name"));
    if (in.atEnd()) {
      return world;
    }
    ProcId proc = new ProcId(world, new Rank(in.bracketedInt("a rank")));
    if (in.atEnd()) {
      return proc;
    }
    in.expect('.', "'.' and an actor name, or the end");
    ActorId actor = new ActorId(proc, in.name("an actor name"), in.bracketedInt("a pid"));
    if (in.atEnd()) {
      return actor;
    }
    PortId port = new PortId(actor, in.bracketedLong("a port"));
    in.end();
    return port;
  }

  private static <T> boolean absentOrEqual(Optional<T> mine, Optional<T> theirs) {
    return mine.isEmpty() || Objects.equals(mine, theirs);
  }
}
