package io.rankmesh.admin;

import io.rankmesh.actor.MeshSerializable;
import io.rankmesh.topology.WorldId;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * The matching worlds, ordered by name.
 *
 * <p>A large snapshot is sent in several parts, in order. All parts describe the same instant. If a
 * world spans several parts, its hosts, procs and pending ranks are distributed over them. {@link
 * #join} combines the parts.
 *
 * @param idleHosts nodes of hosts that no world uses, in order. Only included when the filter
 *     selects all worlds.
 * @param executionId identifies this run of the system; does not change while the system runs
 * @param epoch the term of the control plane that replied; increases each time the control plane
 *     starts or fails over
 * @param last true for the last part
 * @param nodes the control plane nodes and the hosts, with their versions. Only included when the
 *     filter selects all worlds. Empty in a state that was computed from events.
 */
public record SystemSnapshot(
    List<WorldSnapshot> worlds,
    List<String> idleHosts,
    String executionId,
    long epoch,
    boolean last,
    Optional<List<NodeVersion>> nodes)
    implements MeshSerializable {
  public SystemSnapshot {
    worlds = List.copyOf(worlds);
    idleHosts = List.copyOf(idleHosts);
    nodes = nodes.map(List::copyOf);
  }

  /** Creates a snapshot without the versions of the nodes. */
  public SystemSnapshot(
      List<WorldSnapshot> worlds,
      List<String> idleHosts,
      String executionId,
      long epoch,
      boolean last) {
    this(worlds, idleHosts, executionId, epoch, last, Optional.empty());
  }

  /** Combines all parts of a snapshot, in the order in which they arrived. */
  public static SystemSnapshot join(List<SystemSnapshot> parts) {
    Map<WorldId, WorldSnapshot> worlds = new LinkedHashMap<>();
    for (SystemSnapshot part : parts) {
      part.worlds().forEach(world -> worlds.merge(world.world(), world, WorldSnapshot::plus));
    }
    List<String> idleHosts = parts.stream().flatMap(part -> part.idleHosts().stream()).toList();
    Optional<List<NodeVersion>> nodes =
        parts.stream()
            .flatMap(part -> part.nodes().stream())
            .reduce((some, more) -> Stream.concat(some.stream(), more.stream()).toList());
    return new SystemSnapshot(
        List.copyOf(worlds.values()),
        idleHosts,
        parts.get(0).executionId(),
        parts.get(0).epoch(),
        true,
        nodes);
  }
}
