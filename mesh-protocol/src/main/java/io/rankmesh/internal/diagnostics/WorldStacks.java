package io.rankmesh.internal.diagnostics;

import com.fasterxml.jackson.annotation.JsonTypeName;
import io.rankmesh.protocol.ProtocolMessage;
import io.rankmesh.topology.WorldId;
import java.util.List;

/**
 * What the ranks of a world are doing at one moment.
 *
 * @param activities one entry for all ranks that are doing the same. The ranks that most likely
 *     hold up the others come first.
 * @param asks the outstanding asks and the most recent completed ones, oldest first
 * @param progress what actors report about their collectives and the peers that they wait for
 */
@JsonTypeName("world-stacks")
public record WorldStacks(
    WorldId world,
    List<RankActivity> activities,
    List<AskProgress> asks,
    List<ActorProgress> progress)
    implements ProtocolMessage {
  public WorldStacks {
    activities = List.copyOf(activities);
    asks = List.copyOf(asks);
    progress = List.copyOf(progress);
  }

  /** Creates a report without the progress of actors. */
  public WorldStacks(WorldId world, List<RankActivity> activities, List<AskProgress> asks) {
    this(world, activities, asks, List.of());
  }
}
