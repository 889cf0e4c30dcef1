package io.rankmesh;

import akka.actor.setup.Setup;
import io.rankmesh.actor.ActorType;
import io.rankmesh.topology.ProcId;
import java.util.List;
import java.util.Optional;
import java.util.function.BiConsumer;

/**
 * Programmatic settings for a node: actor types for procs inside this JVM, and a receiver for the
 * output of child processes. Pass it to the ActorSystem as part of an {@link
 * akka.actor.setup.ActorSystemSetup}.
 *
 * <p>Procs in their own JVM can spawn only the types that an {@link
 * io.rankmesh.actor.ActorTypeProvider} registers.
 */
public final class MeshSetup extends Setup {
  private final List<ActorType<?, ?>> actorTypes;
  private final Optional<Output> output;

  /** Receives the output lines of the processes that this node's host has started. */
  public record Output(BiConsumer<ProcId, String> stdout, BiConsumer<ProcId, String> stderr) {}

  private MeshSetup(List<ActorType<?, ?>> actorTypes, Optional<Output> output) {
    this.actorTypes = actorTypes;
    this.output = output;
  }

  public static MeshSetup withActorTypes(ActorType<?, ?>... types) {
    return new MeshSetup(List.of(types), Optional.empty());
  }

  /**
   * Passes the output of processes to {@code receiver}. By default, the host prints each line,
   * prefixed with the name of the proc.
   *
   * @param receiver called by one thread at a time. While a call blocks, the processes wait for up
   *     to {@code mesh.host.advanced.output-timeout}; after that, lines are dropped.
   */
  public MeshSetup output(Output receiver) {
    return new MeshSetup(actorTypes, Optional.of(receiver));
  }

  /** Returns the registered actor types. */
  public List<ActorType<?, ?>> actorTypes() {
    return actorTypes;
  }

  public Optional<Output> output() {
    return output;
  }
}
