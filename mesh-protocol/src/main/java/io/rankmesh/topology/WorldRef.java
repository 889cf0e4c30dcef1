package io.rankmesh.topology;

/** Refers to one world, and never to an earlier or later world of the same name. */
public record WorldRef(WorldId name, WorldUid uid) {

  @Override
  public String toString() {
    return name.toString();
  }
}
