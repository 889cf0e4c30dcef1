package io.rankmesh.topology;

import static java.util.Objects.requireNonNull;

import com.fasterxml.jackson.annotation.JsonCreator;
import com.fasterxml.jackson.annotation.JsonTypeName;
import com.fasterxml.jackson.annotation.JsonValue;
import java.util.Optional;

/**
 * The name of one port of an actor, such as {@code train[3].trainer[0][7]}. A port receives
 * messages of one type.
 *
 * @param index {@value #INBOX} for messages of the actor's own type; larger for ports that the
 *     actor has opened
 */
@JsonTypeName("port-id")
public record PortId(ActorId owner, long index) implements MeshName {
  /** The index of the port that every actor has. */
  public static final long INBOX = 0;

  public PortId {
    requireNonNull(owner, "owner");
    if (index < 0) {
      throw new IllegalArgumentException("port must be >= 0, was " + index);
    }
  }

  /**
   * Parses a name such as {@code train[3].trainer[0][7]}.
   *
   * @throws MalformedNameException with the position of the error and what was expected there
   */
  @JsonCreator(mode = JsonCreator.Mode.DELEGATING)
  public static PortId parse(String text) {
    return NameReader.all(text, NameReader::port);
  }

  @Override
  public WorldId world() {
    return owner.world();
  }

  @Override
  public Optional<ProcId> proc() {
    return owner.proc();
  }

  @Override
  public Optional<ActorId> actor() {
    return Optional.of(owner);
  }

  @Override
  public Optional<PortId> port() {
    return Optional.of(this);
  }

  @JsonValue
  @Override
  public String toString() {
    return owner + "[" + index + "]";
  }
}
