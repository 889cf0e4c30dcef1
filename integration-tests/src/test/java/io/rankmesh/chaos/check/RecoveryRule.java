package io.rankmesh.chaos.check;

import io.rankmesh.chaos.fact.Entry;
import io.rankmesh.chaos.fact.Fact;
import io.rankmesh.chaos.fact.Fact.Milestone;
import io.rankmesh.chaos.workload.Worlds;
import io.rankmesh.topology.ProcId;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;

/**
 * After the faults the mesh recovers, the control plane knows all running procs, and no process is
 * left.
 */
final class RecoveryRule implements Rule {
  private final Bounds bounds;

  RecoveryRule(Bounds bounds) {
    this.bounds = bounds;
  }

  @Override
  public void judge(History history, Consumer<Violation> breach) {
    history
        .reached(Milestone.CONTROL_PLANE_LOST)
        .forEach(entry -> breach.accept(violation(Guarantee.CONTROL_PLANE_STAYS, "mesh", entry)));
    history
        .reached(Milestone.UNSETTLED)
        .forEach(entry -> breach.accept(violation(Guarantee.SETTLES, "mesh", entry)));
    history
        .reached(Milestone.NOT_SHUT_DOWN)
        .forEach(entry -> breach.accept(violation(Guarantee.SETTLES, "mesh", entry)));
    for (Entry entry : history.all(Fact.Left.class)) {
      Fact.Left left = (Fact.Left) entry.fact();
      breach.accept(
          new Violation(
              Guarantee.NO_PROCESS_LEFT, "process " + left.pid(), left.command(), List.of(entry)));
    }
    last(history.reached(Milestone.SETTLED)).ifPresent(at -> judgeFlow(history, at, breach));
    last(history.reached(Milestone.REPORTED)).ifPresent(at -> judgeReport(history, at, breach));
  }

  /** Checks that the control plane knows all running instances, and that the others have ended. */
  private void judgeReport(History history, Entry report, Consumer<Violation> breach) {
    List<Entry> known =
        history.all(Fact.Known.class).stream()
            .filter(entry -> entry.pid() == report.pid() && entry.nanos() <= report.nanos())
            .toList();
    long since = report.nanos() + bounds.silence().toNanos();
    for (Instance instance : history.instances()) {
      boolean isProc = !instance.life().proc().isEmpty();
      boolean acts =
          instance.lastAct().nanos() > since && instance.start().nanos() < report.nanos();
      if (isProc && acts && known.stream().noneMatch(entry -> isLife(entry, instance))) {
        breach.accept(
            new Violation(
                Guarantee.KNOWN_OR_ENDED,
                instance.life().proc(),
                "start " + instance.life().start(),
                List.of(instance.start(), report, instance.lastAct())));
      }
    }
    for (Entry entry : known) {
      Fact.Known life = (Fact.Known) entry.fact();
      boolean acts =
          history.instances().stream()
              .anyMatch(i -> isLife(entry, i) && i.lastAct().nanos() > since);
      if (life.alive() && !acts) {
        breach.accept(
            new Violation(
                Guarantee.ALIVE_ACTS,
                life.proc(),
                "start " + life.start(),
                List.of(entry, report)));
      }
    }
  }

  private static boolean isLife(Entry known, Instance instance) {
    Fact.Known life = (Fact.Known) known.fact();
    return life.proc().equals(instance.life().proc())
        && life.start() == instance.life().start()
        && life.uid() == instance.life().uid();
  }

  /** Checks that each rank with an actor receives messages by name and casts, and answers asks. */
  private static void judgeFlow(History history, Entry settled, Consumer<Violation> breach) {
    for (List<Instance> lives : history.lives().values()) {
      Instance last = lives.getLast();
      String proc = last.life().proc();
      if (!proc.isEmpty() && Worlds.hasActors(ProcId.parse(proc).world())) {
        for (Fact.Route route : Fact.Route.values()) {
          judgeFlow(history, settled, last, route, breach);
        }
      }
    }
  }

  private static void judgeFlow(
      History history, Entry settled, Instance to, Fact.Route route, Consumer<Violation> breach) {
    boolean flows =
        history.stories().stream()
            .filter(story -> story.wasSentAs(route))
            .filter(story -> route != Fact.Route.ASK || story.hasReply())
            .flatMap(story -> story.received().stream())
            .filter(entry -> entry.nanos() > settled.nanos())
            .map(entry -> (Fact.Received) entry.fact())
            .anyMatch(received -> received.instance().equals(to.life().instance()));
    if (!flows) {
      breach.accept(
          new Violation(
              Guarantee.FLOWS_AGAIN,
              to.life().proc(),
              "messages of the route " + route,
              List.of(settled, to.start(), to.lastAct())));
    }
  }

  private static Violation violation(Guarantee promise, String where, Entry entry) {
    return new Violation(promise, where, ((Fact.Reached) entry.fact()).text(), List.of(entry));
  }

  private static Optional<Entry> last(List<Entry> entries) {
    return entries.stream().reduce((before, after) -> after);
  }
}
