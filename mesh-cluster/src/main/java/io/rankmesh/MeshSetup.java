package io.rankmesh;

import akka.actor.setup.Setup;
import io.rankmesh.actor.ActorType;
import java.util.List;

/**
 * Programmatic settings for a node: actor types for procs inside this JVM. Pass it to the
 * ActorSystem as part of an {@link akka.actor.setup.ActorSystemSetup}.
 *
 * <p>Procs in their own JVM can spawn only the types that an {@link
 * io.rankmesh.actor.ActorTypeProvider} registers.
 */
public final class MeshSetup extends Setup {
  private final List<ActorType<?, ?>> actorTypes;

  private MeshSetup(List<ActorType<?, ?>> actorTypes) {
    this.actorTypes = actorTypes;
  }

  public static MeshSetup withActorTypes(ActorType<?, ?>... types) {
    return new MeshSetup(List.of(types));
  }

  /** Returns the registered actor types. */
  public List<ActorType<?, ?>> actorTypes() {
    return actorTypes;
  }
}
