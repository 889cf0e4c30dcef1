package io.rankmesh.admin;

/**
 * How a world has ended, for a client that has missed it.
 *
 * @param last its state when its stop began. It lists no hosts, and only the procs that had exited
 *     or were lost. It lists none if the world has completed, or if all worlds were requested.
 * @param event {@link WorldEvent.Stopped} or {@link WorldEvent.Evicted}
 */
public record EndedWorld(WorldSnapshot last, WorldEvent.Change event) {

  /** The number of names for which the control plane keeps the latest end. */
  public static final int MAX_KEPT = 100;
}
