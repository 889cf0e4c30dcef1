package io.rankmesh.internal.host.core;

import io.rankmesh.admin.Environment;
import io.rankmesh.admin.ProcExit;
import io.rankmesh.admin.ProcExit.Outcome;
import io.rankmesh.protocol.host.HostMessage.SpawnProc;
import io.rankmesh.protocol.host.ProcessGroup;
import io.rankmesh.topology.ProcId;
import io.rankmesh.topology.ProcIncarnation;
import io.rankmesh.topology.Shape;
import io.rankmesh.topology.WorldUid;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/**
 * Decides how to handle each proc of a SpawnProc. A proc starts immediately, or after its older
 * incarnation has exited. If the host has already started the requested incarnation, it reports its
 * state again.
 */
public final class SpawnPlanner {
  private final ChildTable table;
  private final Map<ProcId, Launch> waiting = new TreeMap<>();

  /** One proc of a SpawnProc, with everything that is needed to start it. */
  public record Launch(
      ProcIncarnation proc,
      WorldUid uid,
      Environment environment,
      Shape shape,
      int procsPerHost,
      Optional<ProcessGroup> group,
      boolean isLeased,
      Duration gracePeriod,
      Optional<String> outputReader,
      boolean isPlannedRestart) {
    /** Returns one launch per proc, in the order of ranks. */
    public static List<Launch> of(SpawnProc spawn) {
      return spawn.procs().stream()
          .map(proc ->
              new Launch(
                  proc,
                  spawn.uid(),
                  spawn.environment(),
                  spawn.shape(),
                  spawn.procsPerHost(),
                  spawn.group(),
                  spawn.isLeased(),
                  spawn.gracePeriod(),
                  spawn.outputReader(),
                  spawn.plannedRestarts().contains(proc.id().rank().value())))
          .toList();
    }

    /** Returns whether the proc runs in the host's own JVM. */
    public boolean isInsideHost() {
      return environment.runsInHost();
    }

    public boolean isProgram() {
      return environment instanceof Environment.Exec;
    }

    /** Returns whether a debugger may suspend the proc. */
    public boolean isDebugged() {
      return environment.debuggedRank().map(environment::jvmOf).equals(Optional.of(jvm()));
    }

    int jvm() {
      return environment.jvmOf(proc.id().rank().value());
    }
  }

  /** A proc that was started before and is still running. */
  public record Running(ProcIncarnation proc, long pid) {}

  /** An incarnation that has exited or will never start, and the exit to report for it. */
  public record Exited(ProcIncarnation proc, ProcExit exit) {}

  /**
   * The actions that a SpawnProc requires.
   *
   * @param start procs to start now
   * @param replace older incarnations to terminate, because newer ones wait for them
   * @param running running procs to report again
   * @param exited exited starts to report, possibly again
   */
  public record Plan(
      List<Launch> start,
      List<ProcIncarnation> replace,
      List<Running> running,
      List<Exited> exited) {
    Plan() {
      this(new ArrayList<>(), new ArrayList<>(), new ArrayList<>(), new ArrayList<>());
    }
  }

  /** Creates an instance without waiting starts. */
  public SpawnPlanner(ChildTable table) {
    this.table = table;
  }

  /** Decides how to handle each of the requested starts. */
  public Plan spawn(List<Launch> wanted, Instant now) {
    Plan plan = new Plan();
    wanted.forEach(launch -> spawn(launch, plan, now));
    return plan;
  }

  private void spawn(Launch launch, Plan plan, Instant now) {
    ProcIncarnation proc = launch.proc();
    Launch next = waiting.get(proc.id());
    if (table.begin(launch, now)) {
      plan.start().add(launch);
    } else if (table.hasBegun(proc)) {
      reportAgain(proc, plan);
    } else if (next == null) {
      waiting.put(proc.id(), launch);
      table.running(proc.id()).ifPresent(older -> plan.replace().add(older.proc()));
    } else if (next.proc().incarnation() < proc.incarnation()) {
      waiting.put(proc.id(), launch);
      plan.exited().add(replaced(next, proc));
    } else if (next.proc().incarnation() > proc.incarnation()) {
      plan.exited().add(replaced(launch, next.proc()));
    }
  }

  private void reportAgain(ProcIncarnation proc, Plan plan) {
    exitOf(proc).ifPresent(plan.exited()::add);
    table
        .running(proc)
        .filter(child -> child.exit().isEmpty() && child.pid() > 0)
        .ifPresent(child -> plan.running().add(new Running(proc, child.pid())));
  }

  /**
   * Registers and returns the launch of a newer incarnation that waited for this proc's exit, if
   * any.
   */
  public Optional<Launch> exited(ProcId proc, Instant now) {
    Optional<Launch> next =
        Optional.ofNullable(waiting.get(proc)).filter(launch -> table.begin(launch, now));
    next.ifPresent(launch -> waiting.remove(proc));
    return next;
  }

  /**
   * Cancels a start. Returns the exit to report for it, or empty if it is running and must be
   * stopped.
   */
  public Optional<Exited> cancel(ProcIncarnation proc) {
    Launch next = waiting.get(proc.id());
    if (next != null && next.proc().equals(proc)) {
      waiting.remove(proc.id());
      String why = "it was stopped before its previous incarnation had exited";
      return Optional.of(notRunning(next, new Outcome.NotStarted(why)));
    }
    return exitOf(proc);
  }

  private Optional<Exited> exitOf(ProcIncarnation proc) {
    ProcExit forgotten = new ProcExit(new Outcome.Forgotten(), List.of());
    return table
        .find(proc)
        .map(Child::exit)
        .orElse(Optional.of(forgotten))
        .map(exit -> new Exited(proc, exit));
  }

  /** Cancels the waiting starts of the world, or all waiting starts if {@code world} is empty. */
  public List<Exited> stop(Optional<StoppedWorld> world) {
    List<Launch> cancelled =
        waiting.values().stream()
            .filter(next -> world.isEmpty() || world.get().contains(next.proc()))
            .toList();
    cancelled.forEach(next -> waiting.remove(next.proc().id()));
    String stopped = world.isEmpty() ? "its host" : "its world";
    String why = stopped + " was stopped before its previous incarnation had exited";
    return cancelled.stream().map(next -> notRunning(next, new Outcome.NotStarted(why))).toList();
  }

  private static Exited replaced(Launch launch, ProcIncarnation by) {
    String why =
        "incarnation "
            + by.incarnation()
            + " has replaced incarnation "
            + launch.proc().incarnation();
    return notRunning(launch, new Outcome.NotStarted(why));
  }

  private static Exited notRunning(Launch launch, Outcome outcome) {
    return new Exited(launch.proc(), new ProcExit(outcome, List.of()));
  }
}
