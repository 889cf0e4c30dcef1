package io.rankmesh.internal.messaging;

import io.rankmesh.actor.FailureCause;

/** Where an envelope goes next. */
public sealed interface Route {
  /**
   * To a node, which may be this one.
   *
   * @param node {@code akka://mesh@host:port}
   */
  record ToNode(String node) implements Route {}

  /** To a port on this node that the sender has already found. */
  record ToPort(MailboxPort port) implements Route {}

  /** Back to the sender, because the receiver is known to be gone. */
  record Back(FailureCause why) implements Route {}
}
