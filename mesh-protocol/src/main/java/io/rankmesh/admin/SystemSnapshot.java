package io.rankmesh.admin;

import akka.actor.DeadLetterSuppression;
import akka.annotation.ApiMayChange;
import com.fasterxml.jackson.annotation.JsonTypeName;
import io.rankmesh.actor.MeshSerializable;
import java.util.List;
import java.util.Optional;

/**
 * A snapshot of the mesh, with the worlds that match a filter, ordered by name.
 *
 * @param idleHosts nodes of hosts that no world uses, in order. Only included when the filter
 *     selects all worlds.
 * @param drainingHosts nodes of hosts that are being drained, in order. Only included when the
 *     filter selects all worlds.
 * @param executionId the unique id of the mesh. It lasts as long as the store of the control plane.
 * @param epoch identifies the control plane that replied; increases each time the control plane
 *     starts or fails over
 * @param nodes addresses of the control plane nodes and the hosts, in order. Only included when the
 *     filter selects all worlds.
 * @param ended the matching worlds that this control plane has removed last, oldest first. Only
 *     included in the state of a subscription, and when the filter has a uid.
 */
@ApiMayChange
@JsonTypeName("system-snapshot")
public record SystemSnapshot(
    List<WorldSnapshot> worlds,
    List<String> idleHosts,
    List<String> drainingHosts,
    String executionId,
    long epoch,
    Optional<List<String>> nodes,
    List<EndedWorld> ended)
    implements MeshSerializable, DeadLetterSuppression {
  public SystemSnapshot {
    worlds = List.copyOf(worlds);
    idleHosts = List.copyOf(idleHosts);
    drainingHosts = List.copyOf(drainingHosts);
    nodes = nodes.map(List::copyOf);
    ended = List.copyOf(ended);
  }

  /** Creates a snapshot without drains, nodes and ended worlds. */
  public SystemSnapshot(
      List<WorldSnapshot> worlds, List<String> idleHosts, String executionId, long epoch) {
    this(worlds, idleHosts, List.of(), executionId, epoch, Optional.empty(), List.of());
  }
}
