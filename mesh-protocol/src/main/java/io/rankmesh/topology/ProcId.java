package io.rankmesh.topology;

import com.fasterxml.jackson.annotation.JsonCreator;
import com.fasterxml.jackson.annotation.JsonTypeName;
import com.fasterxml.jackson.annotation.JsonValue;
import java.util.Optional;

/** The name of one proc: a rank of a world, such as {@code train[3]}. */
@JsonTypeName("proc-id")
public record ProcId(WorldId world, Rank rank) implements MeshName {
  /**
   * Parses a name such as {@code train[3]}.
   *
   * @throws MalformedNameException with the position of the error and what was expected there
   */
  @JsonCreator(mode = JsonCreator.Mode.DELEGATING)
  public static ProcId parse(String text) {
    return NameReader.all(text, NameReader::proc);
  }

  /** Returns the actor on this proc with the given name and pid. */
  public ActorId actor(String name, int pid) {
    return new ActorId(this, name, pid);
  }

  @Override
  public Optional<ProcId> proc() {
    return Optional.of(this);
  }

  /**
   * Compares the world and the rank, like the record's generated method but faster. Speed matters
   * because proc ids are the keys of the control plane's maps.
   */
  @Override
  public boolean equals(Object other) {
    return other instanceof ProcId proc
        && rank.value() == proc.rank.value()
        && world.name().equals(proc.world.name());
  }

  @Override
  public int hashCode() {
    return 31 * world.name().hashCode() + rank.value();
  }

  @JsonValue
  @Override
  public String toString() {
    return world + "[" + rank + "]";
  }
}
