package io.rankmesh.topology;

import com.fasterxml.jackson.annotation.JsonTypeName;

/** Refers to one world, and never to an earlier or later world of the same name. */
@JsonTypeName("world-ref")
public record WorldRef(WorldId name, WorldUid uid) {

  @Override
  public String toString() {
    return name.toString();
  }
}
