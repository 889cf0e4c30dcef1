package io.rankmesh.internal.view;

import io.rankmesh.admin.ProcTermination;
import io.rankmesh.admin.ShutdownReport;
import io.rankmesh.topology.ActorId;
import io.rankmesh.topology.MeshName;
import io.rankmesh.topology.ProcId;
import io.rankmesh.topology.WorldId;
import java.util.Comparator;
import java.util.List;

/**
 * The result of a stop of worlds.
 *
 * @param system whether the hosts and the control plane were stopped too
 */
public record StopView(
    boolean system,
    List<WorldId> worlds,
    List<MeshName> stopped,
    List<ActorId> actorsStopped,
    List<ActorId> actorsAborted,
    List<Exit> exited,
    List<String> unresponsive) {

  /** How the process of a proc has ended. */
  public record Exit(ProcId proc, ProcTermination.Step step, String outcome) {}

  public static StopView of(ShutdownReport report, boolean system) {
    return new StopView(
        system,
        sorted(report.worlds()),
        sorted(report.stopped()),
        sorted(report.actorsStopped()),
        sorted(report.actorsAborted()),
        report.exited().stream()
            .sorted(Comparator.comparing(ProcTermination::proc))
            .map(exit -> new Exit(exit.proc(), exit.step(), exit.outcome().toString()))
            .toList(),
        report.unresponsive());
  }

  private static <T extends MeshName> List<T> sorted(List<T> names) {
    return names.stream().sorted().toList();
  }

  /** Returns an error for each host or proc that did not reply. */
  public List<String> errors() {
    return unresponsive.stream().map(who -> who + ": no reply; it may still be running").toList();
  }
}
