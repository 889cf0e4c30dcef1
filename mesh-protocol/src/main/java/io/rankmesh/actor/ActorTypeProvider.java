package io.rankmesh.actor;

import java.util.List;

/**
 * Registers the actor types of a library on every proc.
 *
 * <p>Give the implementation a public no-argument constructor, and list its class name in {@code
 * META-INF/services/io.rankmesh.actor.ActorTypeProvider}.
 */
public interface ActorTypeProvider {
  /** Returns the actor types. Called once in each JVM; must not block. */
  List<ActorType<?, ?>> actorTypes();
}
