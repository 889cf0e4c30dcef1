package io.rankmesh.internal.membership;

import akka.actor.typed.ActorSystem;
import io.rankmesh.internal.protocol.CodeMessage;
import io.rankmesh.internal.wire.TypedSelection;
import io.rankmesh.protocol.host.HostMessage;
import io.rankmesh.protocol.system.SystemMessage;

/** The actors that have the same path on every node, so that a node's address identifies them. */
public final class NodeActors {
  public static final String RECEPTIONIST = "mesh-receptionist";
  public static final String CODE_AGENT = "mesh-code";
  public static final String HOST_AGENT = "mesh-host";

  private NodeActors() {}

  /**
   * Returns the receptionist of a node, whether or not it exists. It forwards messages of
   * applications outside the cluster to the control plane, which replies to them directly.
   *
   * @param node address of the node, {@code akka://mesh@127.0.0.1:25520}
   */
  public static TypedSelection<SystemMessage> receptionist(ActorSystem<?> system, String node) {
    return new TypedSelection<>(system, node + "/system/" + RECEPTIONIST);
  }

  /** Returns the HostAgent of the node at this address, whether or not it exists. */
  public static TypedSelection<HostMessage> hostAgent(ActorSystem<?> system, String node) {
    return new TypedSelection<>(system, node + "/system/" + HOST_AGENT);
  }

  /** Returns the CodeAgent of the node at this address, whether or not it exists. */
  public static TypedSelection<CodeMessage> codeAgent(ActorSystem<?> system, String node) {
    return new TypedSelection<>(system, node + "/system/" + CODE_AGENT);
  }
}
