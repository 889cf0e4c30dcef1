package io.rankmesh.topology;

import static java.util.Objects.requireNonNull;

import com.fasterxml.jackson.annotation.JsonCreator;
import com.fasterxml.jackson.annotation.JsonTypeName;
import com.fasterxml.jackson.annotation.JsonValue;

/**
 * The name of one host of a world, such as {@code hosttrain[0]} for host 0 of {@code train}. Hosts
 * are named like the procs of a separate {@linkplain WorldId#hostWorld host world}.
 */
@JsonTypeName("host-id")
public record HostId(ProcId proc) implements Comparable<HostId> {
  public HostId {
    if (!requireNonNull(proc, "proc").world().servesAWorld()) {
      throw new IllegalArgumentException(
          "host id must be in a world named host and a world, such as hosttrain[0], was " + proc);
    }
  }

  /**
   * Parses a name such as {@code hosttrain[0]}.
   *
   * @throws IllegalArgumentException if the text is not a proc id, or its world is not a host world
   */
  @JsonCreator(mode = JsonCreator.Mode.DELEGATING)
  public static HostId parse(String text) {
    return new HostId(ProcId.parse(text));
  }

  /** Returns the host of {@code world} with the given rank. */
  public static HostId of(WorldId world, int rank) {
    return new HostId(world.hostWorld().proc(rank));
  }

  /**
   * Returns the world whose procs this host starts, such as {@code train} for {@code hosttrain[0]}.
   */
  public WorldId serves() {
    return WorldId.servedBy(proc.world());
  }

  /** Returns the position among the hosts of the world, from 0. */
  public Rank rank() {
    return proc.rank();
  }

  @Override
  public int compareTo(HostId other) {
    return proc.compareTo(other.proc);
  }

  @JsonValue
  @Override
  public String toString() {
    return proc.toString();
  }
}
