package io.rankmesh.admin;

import akka.annotation.InternalApi;
import com.fasterxml.jackson.annotation.JsonTypeName;
import io.rankmesh.topology.ActorId;
import io.rankmesh.topology.MeshName;
import io.rankmesh.topology.WorldId;
import java.util.List;
import java.util.function.Function;

/**
 * The result of stopping worlds, once they have terminated or their stop has timed out.
 *
 * @param worlds the worlds that were stopped
 * @param stopped procs whose actors stopped or were aborted
 * @param actorsStopped actors that stopped in time
 * @param actorsAborted actors that were still running when their timeout expired
 * @param exited how the processes of the procs terminated, as reported by their hosts. A proc can
 *     be missing if its host shut down with the world, or if another control plane took over during
 *     the stop.
 * @param unresponsive hosts that did not reply, procs that are not known to have terminated, and
 *     members of services that ignore an interrupt; they may still be running
 */
@JsonTypeName("shutdown-report")
public record ShutdownReport(
    List<WorldId> worlds,
    List<MeshName> stopped,
    List<ActorId> actorsStopped,
    List<ActorId> actorsAborted,
    List<ProcTermination> exited,
    List<String> unresponsive) {
  /**
   * Combines the reports of several worlds.
   *
   * @hidden
   */
  @InternalApi
  public static ShutdownReport join(List<ShutdownReport> reports) {
    return new ShutdownReport(
        all(reports, ShutdownReport::worlds),
        all(reports, ShutdownReport::stopped),
        all(reports, ShutdownReport::actorsStopped),
        all(reports, ShutdownReport::actorsAborted),
        all(reports, ShutdownReport::exited),
        all(reports, ShutdownReport::unresponsive).stream().distinct().toList());
  }

  private static <T> List<T> all(
      List<ShutdownReport> reports, Function<ShutdownReport, List<T>> list) {
    return reports.stream().flatMap(report -> list.apply(report).stream()).toList();
  }
}
