package io.rankmesh.report;

import io.rankmesh.Mesh;
import io.rankmesh.admin.FinishedWorld;
import io.rankmesh.admin.SnapshotFilter;
import io.rankmesh.admin.WorldSnapshot;
import io.rankmesh.protocol.time.WallClock;
import io.rankmesh.topology.ProcId;
import io.rankmesh.topology.WorldId;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;

/**
 * A world that exists or has finished, with its reports.
 *
 * @param state its current or last state
 */
public record KnownWorld(WorldSnapshot state, Optional<FinishedWorld> finished) {

  /**
   * Looks up a world; empty if it neither exists nor is in the history.
   *
   * @param id of a finished world; empty for the existing world, or else the newest finished one
   */
  public static CompletableFuture<Optional<KnownWorld>> find(
      Mesh mesh, WorldId name, Optional<String> id) {
    return mesh.snapshot(SnapshotFilter.world(name))
        .thenCompose(
            existing ->
                id.isEmpty() && !existing.worlds().isEmpty()
                    ? CompletableFuture.completedFuture(
                        Optional.of(new KnownWorld(existing.worlds().get(0), Optional.empty())))
                    : mesh.admin()
                        .finishedWorld(name, id)
                        .thenApply(one -> one.map(its -> new KnownWorld(its.last(), one))));
  }

  /** Returns its id if it has finished. */
  public Optional<String> id() {
    return finished.map(FinishedWorld::id);
  }

  /** Returns the report of the world in full. */
  public Report report() {
    return finished
        .map(world -> FinishedReport.of(world, WallClock.now()))
        .orElseGet(() -> WorldReport.of(state));
  }

  /** Returns the {@link #report} with the world's history and other worlds of the same name. */
  public CompletableFuture<Report> reportWithHistory(Mesh mesh) {
    return HistoryReport.extend(report(), mesh, state, id())
        .thenCombine(
            allFinished(mesh),
            (report, all) -> {
              String others =
                  FinishedReport.others(
                      all.stream().filter(this::isOtherWithSameName).toList(), WallClock.now());
              return new Report(Words.blocks(List.of(report.text(), others)), report.json());
            });
  }

  private static CompletableFuture<List<FinishedWorld>> allFinished(Mesh mesh) {
    return new LatestReply<>(mesh, mesh.admin()::finishedWorlds)
        .await()
        .thenApply(all -> all.orElse(List.of()));
  }

  private boolean isOtherWithSameName(FinishedWorld other) {
    return other.world().equals(state.world()) && !id().equals(Optional.of(other.id()));
  }

  /** Returns its entry of the overview, as JSON. It has no findings from stacks. */
  public CompletableFuture<Report> overview(Mesh mesh) {
    CompletableFuture<SuggestedCommands> commands =
        mesh.snapshot(SnapshotFilter.world(state.world()))
            .thenCombine(
                allFinished(mesh),
                (system, all) -> new SuggestedCommands(mesh.admin().commands(), system, all));
    return usage(mesh).thenCombine(commands, this::overview);
  }

  private Report overview(UsageReport usage, SuggestedCommands commands) {
    Instant now = WallClock.now();
    return new Report(
        "",
        finished
            .map(
                world ->
                    FinishedReport.entry(world, usage, now).with("commands", commands.of(world)))
            .orElseGet(
                () ->
                    OverviewReport.entry(state, usage.current(state), now)
                        .with("commands", commands.of(state))));
  }

  /** Returns the last lines of standard error of a rank that has exited on its own. */
  public List<String> lastLines(ProcId proc) {
    return state.procs().stream()
        .filter(info -> info.proc().equals(proc))
        .flatMap(info -> WorldReport.stderr(info.health()).stream())
        .toList();
  }

  /**
   * Returns the usage. For an existing world, it is empty unless the recorder replies within a
   * second. For a finished world, a missing reply is an error, because clients cache the result.
   */
  public CompletableFuture<UsageReport> usage(Mesh mesh) {
    if (finished.isPresent()) {
      return mesh.admin().usage(state.world(), id()).thenApply(UsageReport::new);
    }
    return new LatestReply<>(mesh, () -> mesh.admin().usage(state.world(), id()))
        .read()
        .thenApply(known -> known.map(UsageReport::new).orElse(UsageReport.unknown(state.world())));
  }
}
