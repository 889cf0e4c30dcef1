package io.rankmesh.report;

import io.rankmesh.admin.ProcTermination;
import io.rankmesh.admin.ProcTermination.Step;
import io.rankmesh.admin.ShutdownReport;
import io.rankmesh.topology.MeshName;
import io.rankmesh.topology.WorldId;
import java.util.Comparator;
import java.util.List;
import java.util.function.Predicate;
import java.util.stream.Stream;

/** The report of a stop, with one row per world. */
public final class WorldStopReport {
  private WorldStopReport() {}

  /** Returns the report of a stop of worlds. */
  public static Report ofWorlds(ShutdownReport outcome) {
    return report(outcome, false, table(outcome));
  }

  /** Returns the report of a stop of all worlds, all hosts and the control plane. */
  public static Report ofMesh(ShutdownReport outcome) {
    String hosts =
        outcome.unresponsive().isEmpty() ? "\nthe hosts and the control plane have stopped" : "";
    return report(outcome, true, table(outcome) + hosts);
  }

  private static Report report(ShutdownReport outcome, boolean system, String text) {
    return new Report(
        text,
        new Json()
            .with("system", system)
            .with("worlds", sorted(outcome.worlds()))
            .with("stopped", sorted(outcome.stopped()))
            .with("actorsStopped", sorted(outcome.actorsStopped()))
            .with("actorsAborted", sorted(outcome.actorsAborted()))
            .with(
                "exited",
                outcome.exited().stream()
                    .sorted(Comparator.comparing(ProcTermination::proc, MeshName.ORDER))
                    .map(
                        exit ->
                            new Json()
                                .with("proc", exit.proc())
                                .with("step", exit.step())
                                .with("outcome", exit.outcome().toString()))
                    .toList())
            .with("unresponsive", outcome.unresponsive()),
        outcome.unresponsive().stream()
            .map(who -> who + ": no reply; it may still be running")
            .toList());
  }

  private static String table(ShutdownReport outcome) {
    if (outcome.worlds().isEmpty()) {
      return "there were no worlds";
    }
    Table table = new Table("WORLD", "PROCS", "ACTORS STOPPED", "ABORTED", "TERMINATED", "KILLED");
    for (WorldId world : sorted(outcome.worlds())) {
      table.row(
          world,
          procs(outcome, world),
          count(outcome.actorsStopped(), actor -> actor.world().equals(world)),
          count(outcome.actorsAborted(), actor -> actor.world().equals(world)),
          terminations(outcome, world, Step.TERMINATED),
          terminations(outcome, world, Step.KILLED));
    }
    return table.text();
  }

  /** A process may exit before its agent has replied, and a detached proc has no reported exit. */
  private static long procs(ShutdownReport outcome, WorldId world) {
    return Stream.concat(
            outcome.stopped().stream(), outcome.exited().stream().map(ProcTermination::proc))
        .filter(proc -> proc.world().equals(world))
        .distinct()
        .count();
  }

  private static long terminations(ShutdownReport outcome, WorldId world, Step step) {
    return count(
        outcome.exited(), exit -> exit.proc().world().equals(world) && exit.step() == step);
  }

  private static <T> long count(List<T> all, Predicate<T> wanted) {
    return all.stream().filter(wanted).count();
  }

  private static <T extends MeshName> List<T> sorted(List<T> names) {
    return names.stream().sorted(MeshName.ORDER).toList();
  }
}
