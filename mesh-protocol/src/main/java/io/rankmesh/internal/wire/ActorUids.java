package io.rankmesh.internal.wire;

import akka.actor.ActorPath;

/** Reads the UID that distinguishes successive actors with the same path. */
public final class ActorUids {
  private ActorUids() {}

  /** Returns the UID from the serialized form {@code path#uid}, or 0 if the path has none. */
  public static int of(ActorPath path) {
    String serialized = path.toSerializationFormat();
    int fragment = serialized.lastIndexOf('#');
    return fragment < 0 ? 0 : Integer.parseInt(serialized.substring(fragment + 1));
  }
}
