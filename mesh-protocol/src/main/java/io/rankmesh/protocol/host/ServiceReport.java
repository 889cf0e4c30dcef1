package io.rankmesh.protocol.host;

import io.rankmesh.topology.RankSet;
import io.rankmesh.topology.Shape;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;

/**
 * The state of a service on one host. Each announcement of the host repeats all of it, so the
 * control plane stores none of it. A member that is neither serving nor failing is loading.
 *
 * @param shape the shape that the host has declared
 * @param leaveTimeout present if the declaration has a preparation
 * @param isReady whether a {@link HostMessage.ServicePlan} has ever called the host ready
 * @param prepared the ranks whose prepared values wait for their members
 * @param failing the ranks whose members are on this host, and can't start
 * @param stuck what each member is doing that has not stopped, even after an interrupt
 */
public record ServiceReport(
    Shape shape,
    Optional<Duration> leaveTimeout,
    boolean isReady,
    RankSet prepared,
    RankSet serving,
    RankSet failing,
    FailedStarts failed,
    Map<Integer, String> stuck) {

  /**
   * The ranks that could not be prepared or started on the host, wherever they are now.
   *
   * @param error the latest error
   * @param isBackingOff whether it is too early to move these ranks to the host again
   */
  public record FailedStarts(RankSet ranks, String error, boolean isBackingOff) {
    public static final FailedStarts NONE = new FailedStarts(RankSet.none(), "", false);
  }

  public boolean hasPreparation() {
    return leaveTimeout.isPresent();
  }
}
