package io.rankmesh.topology;

import akka.annotation.InternalApi;
import com.fasterxml.jackson.annotation.JsonTypeName;

/**
 * Identifies an incarnation of a proc by its incarnation number, as in a request to start it.
 *
 * @param incarnation the {@linkplain Incarnation#number incarnation number}; larger than that of
 *     any earlier incarnation of the proc
 */
@JsonTypeName("proc-incarnation")
public record ProcIncarnation(ProcId id, long incarnation) {
  /**
   * Returns the name of the agent's actor inside a host. The name is unique, even when a rank is
   * restarted.
   *
   * @hidden
   */
  @InternalApi
  public String agentName() {
    return id.world() + "-" + id.rank() + "-" + incarnation;
  }
}
