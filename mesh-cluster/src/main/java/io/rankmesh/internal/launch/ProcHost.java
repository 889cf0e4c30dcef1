package io.rankmesh.internal.launch;

import akka.actor.setup.Setup;
import akka.actor.typed.ActorSystem;
import java.util.Optional;

/** The host that has started the JVM of this ActorSystem as a proc. */
public final class ProcHost extends Setup {
  private final String node;

  ProcHost(String node) {
    this.node = node;
  }

  /** Returns the address of the host's node; empty if this JVM is not a proc. */
  public static Optional<String> of(ActorSystem<?> system) {
    return system.settings().setup().get(ProcHost.class).map(host -> host.node);
  }
}
