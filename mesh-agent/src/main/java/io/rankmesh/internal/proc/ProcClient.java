package io.rankmesh.internal.proc;

import io.rankmesh.actor.Ports;

/** A client on a proc, such as {@code train[3].client[1]}. Thread-safe. */
public interface ProcClient extends Ports, AutoCloseable {
  /** Closes the client, which then receives no more messages. */
  @Override
  void close();
}
