package io.rankmesh.topology;

import static java.util.Objects.requireNonNull;

import com.fasterxml.jackson.annotation.JsonCreator;
import com.fasterxml.jackson.annotation.JsonTypeName;
import com.fasterxml.jackson.annotation.JsonValue;
import java.util.Optional;

/**
 * The name of one actor on a proc, such as {@code train[3].trainer[0]}. Pid 0 is the root actor;
 * other pids are its children.
 */
@JsonTypeName("actor-id")
public record ActorId(ProcId owner, String name, int pid) implements MeshName {
  public ActorId {
    requireNonNull(owner, "owner");
    NameReader.requireName(name, "an actor name");
    if (pid < 0) {
      throw new IllegalArgumentException("pid must be >= 0, was " + pid);
    }
  }

  /**
   * Parses a name such as {@code train[3].trainer[0]}.
   *
   * @throws MalformedNameException with the position of the error and what was expected there
   */
  @JsonCreator(mode = JsonCreator.Mode.DELEGATING)
  public static ActorId parse(String text) {
    return NameReader.all(text, NameReader::actor);
  }

  /** Returns true if {@code name} is valid for an actor: {@code [A-Za-z_][A-Za-z0-9_-]*}. */
  public static boolean isActorName(String name) {
    return NameReader.isName(name);
  }

  /** Returns the port that receives messages of the actor's own type. */
  public PortId inbox() {
    return port(PortId.INBOX);
  }

  /** Returns the port of this actor with the given index. */
  public PortId port(long index) {
    return new PortId(this, index);
  }

  @Override
  public WorldId world() {
    return owner.world();
  }

  @Override
  public Optional<ProcId> proc() {
    return Optional.of(owner);
  }

  @Override
  public Optional<ActorId> actor() {
    return Optional.of(this);
  }

  @JsonValue
  @Override
  public String toString() {
    return owner + "." + name + "[" + pid + "]";
  }
}
