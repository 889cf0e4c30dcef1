package io.rankmesh.topology;

import static java.util.Objects.requireNonNull;

import com.fasterxml.jackson.annotation.JsonCreator;
import com.fasterxml.jackson.annotation.JsonTypeName;
import com.fasterxml.jackson.annotation.JsonValue;
import java.util.UUID;
import java.util.concurrent.ThreadLocalRandom;

/**
 * Distinguishes a world from all earlier and later worlds of the same {@linkplain WorldId name},
 * like the UID of a Kubernetes object. The client that creates the world chooses it.
 */
@JsonTypeName("world-uid")
public record WorldUid(@JsonValue String value) {

  /** The uid of a world that procs or hosts have joined, but that nobody has created. */
  public static final WorldUid NONE = new WorldUid("none");

  @JsonCreator(mode = JsonCreator.Mode.DELEGATING)
  public WorldUid {
    requireNonNull(value, "value");
  }

  /**
   * Returns a new uid. This method avoids SecureRandom, whose initialization takes longer than the
   * creation of a small world.
   */
  public static WorldUid random() {
    ThreadLocalRandom random = ThreadLocalRandom.current();
    return new WorldUid(new UUID(random.nextLong(), random.nextLong()).toString());
  }

  @Override
  public String toString() {
    return value;
  }
}
