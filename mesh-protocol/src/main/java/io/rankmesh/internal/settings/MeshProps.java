package io.rankmesh.internal.settings;

import akka.actor.typed.ActorSystem;
import akka.actor.typed.DispatcherSelector;
import akka.actor.typed.MailboxSelector;
import akka.actor.typed.Props;
import scala.concurrent.ExecutionContextExecutor;

/**
 * The mailbox and the dispatchers of the actors and tasks that the mesh starts. Akka's defaults
 * belong to the application, which may bound or reorder its mailboxes, and block its dispatchers.
 */
public final class MeshProps {
  public static final String MAILBOX = "mesh.mailbox";
  public static final String BLOCKING_DISPATCHER = "mesh.blocking-dispatcher";
  private static final String DISPATCHER = "mesh.default-dispatcher";

  public static final Props DEFAULT = on(DISPATCHER);

  /** For actors that wait for files or processes. */
  public static final Props BLOCKING = on(BLOCKING_DISPATCHER);

  /** For actors that never block or call user code. They share threads with Akka's heartbeats. */
  public static final Props AGENT = on("akka.actor.internal-dispatcher");

  public static final Props SAME_AS_PARENT =
      MailboxSelector.fromConfig(MAILBOX).withDispatcherSameAsParent();

  private MeshProps() {}

  /** Returns the props of an actor on the dispatcher with the given configuration path. */
  public static Props on(String dispatcher) {
    return MailboxSelector.fromConfig(MAILBOX).withDispatcherFromConfig(dispatcher);
  }

  /** Returns the executor of short tasks. */
  public static ExecutionContextExecutor executor(ActorSystem<?> system) {
    return system.dispatchers().lookup(DispatcherSelector.fromConfig(DISPATCHER));
  }

  /** Returns the executor of tasks that wait for files, processes or name lookups. */
  public static ExecutionContextExecutor blockingExecutor(ActorSystem<?> system) {
    return system.dispatchers().lookup(DispatcherSelector.fromConfig(BLOCKING_DISPATCHER));
  }
}
