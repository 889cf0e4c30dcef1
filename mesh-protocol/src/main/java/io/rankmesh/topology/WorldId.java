package io.rankmesh.topology;

import com.fasterxml.jackson.annotation.JsonCreator;
import com.fasterxml.jackson.annotation.JsonTypeName;
import com.fasterxml.jackson.annotation.JsonValue;

/**
 * The name of a world. A world is a set of procs with the ranks 0..n-1. The hosts that start these
 * procs form a separate {@linkplain #hostWorld host world}.
 *
 * <p>Names match {@code [A-Za-z_][A-Za-z0-9_-]*}. The names {@code system} and {@code user} are
 * reserved, and so are names that start with {@code host}, which denote host worlds.
 */
@JsonTypeName("world-id")
public record WorldId(@JsonValue String name) implements MeshName {
  /** The world of the control plane. */
  public static final WorldId SYSTEM = new WorldId("system");

  /** The world of attached clients. */
  public static final WorldId USER = new WorldId("user");

  private static final String HOST_PREFIX = "host";

  @JsonCreator(mode = JsonCreator.Mode.DELEGATING)
  public WorldId {
    NameReader.requireName(name, "a world name");
  }

  /** Returns true if this is the name of a {@linkplain #hostWorld host world}. */
  public boolean isHostWorld() {
    return name.startsWith(HOST_PREFIX);
  }

  /** Returns true if users cannot create a world with this name. */
  public boolean isReserved() {
    return isHostWorld() || equals(SYSTEM) || equals(USER);
  }

  /**
   * Returns the host world, whose ranks are the hosts of this world, such as {@code hosttrain} for
   * {@code train}.
   */
  public WorldId hostWorld() {
    return new WorldId(HOST_PREFIX + name);
  }

  /** Returns the proc of this world with the given rank. */
  public ProcId proc(int rank) {
    return new ProcId(this, new Rank(rank));
  }

  /**
   * Returns true if the rest of the name, after {@code host}, is a valid world name. {@code host1}
   * is a host world by its name, but 1 is not a valid world name.
   */
  boolean servesAWorld() {
    return isHostWorld() && NameReader.isName(name.substring(HOST_PREFIX.length()));
  }

  static WorldId servedBy(WorldId hostWorld) {
    return new WorldId(hostWorld.name.substring(HOST_PREFIX.length()));
  }

  @Override
  public WorldId world() {
    return this;
  }

  @Override
  public String toString() {
    return name;
  }
}
