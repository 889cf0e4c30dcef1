package io.rankmesh.admin;

import akka.annotation.ApiMayChange;
import akka.annotation.InternalApi;
import com.fasterxml.jackson.annotation.JsonTypeName;
import io.rankmesh.topology.Incarnation;
import io.rankmesh.topology.Labels;
import io.rankmesh.topology.ProcAddress;
import io.rankmesh.topology.ProcId;
import java.util.List;
import java.util.Optional;

/**
 * The state of a proc that has joined the mesh, as listed in a {@code WorldSnapshot}.
 *
 * @param failure the first failed actor with its cause, and the number of other failed actors. In a
 *     service, it is why the member can't start, serve or stop now.
 * @param failedActors the last {@value #MAX_FAILED} failed actors, oldest first, each with its
 *     latest failure; long causes are truncated
 * @param lostIncarnation the newest incarnation number of the rank that was lost, not stopped as
 *     planned; 0 if there is none
 * @param host the node of its host, if the proc has a node of its own and the host is known
 * @param isLoading whether its world is a service, and its member is still being prepared or
 *     started
 */
@ApiMayChange
@JsonTypeName("proc-info")
public record ProcInfo(
    ProcId proc,
    Incarnation incarnation,
    String node,
    long pid,
    ProcAddress address,
    Labels labels,
    ProcHealth health,
    Optional<String> failure,
    List<FailedActor> failedActors,
    long lostIncarnation,
    Optional<String> host,
    boolean isLoading) {
  /** Maximum number of failed actors listed for a proc, which limits the size of snapshots. */
  public static final int MAX_FAILED = 20;

  public ProcInfo {
    failedActors = List.copyOf(failedActors);
  }

  /** Creates the state of a proc with an empty {@code host}. Earlier incarnations count as lost. */
  public ProcInfo(
      ProcId proc,
      Incarnation incarnation,
      String node,
      long pid,
      ProcAddress address,
      Labels labels,
      ProcHealth health,
      Optional<String> failure,
      List<FailedActor> failedActors) {
    this(
        proc,
        incarnation,
        node,
        pid,
        address,
        labels,
        health,
        failure,
        failedActors,
        incarnation.number() - 1,
        Optional.empty(),
        false);
  }

  /**
   * Returns the same proc with another health.
   *
   * @hidden
   */
  @InternalApi
  public ProcInfo with(ProcHealth other) {
    return new ProcInfo(
        proc,
        incarnation,
        node,
        pid,
        address,
        labels,
        other,
        failure,
        failedActors,
        lostIncarnation,
        host,
        isLoading);
  }
}
