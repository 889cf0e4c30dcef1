package io.rankmesh.admin;

import akka.annotation.ApiMayChange;
import com.fasterxml.jackson.annotation.JsonTypeName;

/**
 * How a world has ended, kept for clients that have missed the event of its stop or eviction.
 *
 * @param last its state when its stop began. It lists no hosts, and only the procs that had exited
 *     or were lost. It lists no procs if the world has completed, or if all worlds were requested.
 * @param event {@link WorldEvent.Stopped} or {@link WorldEvent.Evicted}
 */
@ApiMayChange
@JsonTypeName("ended-world")
public record EndedWorld(WorldSnapshot last, WorldEvent.Change event) {

  /** Maximum number of ended worlds that the control plane keeps, at most one for each name. */
  public static final int MAX_KEPT = 100;
}
