package io.rankmesh.internal.view;

import io.rankmesh.Mesh;
import io.rankmesh.admin.FinishedWorld;
import io.rankmesh.admin.SnapshotFilter;
import io.rankmesh.admin.WorldSnapshot;
import io.rankmesh.internal.concurrent.Background;
import io.rankmesh.internal.diagnostics.WorldUsage;
import io.rankmesh.internal.diagnostics.WorldUsage.Measure;
import io.rankmesh.internal.error.Throwables;
import io.rankmesh.internal.time.WallClock;
import io.rankmesh.topology.ProcId;
import io.rankmesh.topology.SliceName;
import io.rankmesh.topology.WorldId;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeoutException;

/**
 * A world that exists or has finished, with its views.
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
        .thenCompose(existing ->
            id.isEmpty() && !existing.worlds().isEmpty()
                ? CompletableFuture.completedFuture(
                    Optional.of(new KnownWorld(existing.worlds().get(0), Optional.empty())))
                : mesh.admin()
                    .finishedWorld(name, id)
                    .thenApply(one -> one.map(world -> new KnownWorld(world.last(), one))));
  }

  /** Returns the id of the finished world, or empty if the world still exists. */
  public Optional<String> id() {
    return finished.map(FinishedWorld::id);
  }

  /** Returns the world with all its ranks. */
  public WorldDetails details() {
    return WorldDetails.of(state, finished);
  }

  /** Reads the history of the world. If the recorder does not reply, the view says so. */
  public CompletableFuture<WorldWithHistory> history(Mesh mesh) {
    boolean isOver = finished.isPresent() || state.status().isOver();
    return Background.orTimeout(
            mesh.admin()
                .usage(state.world(), id())
                .thenApply(usage -> isOver ? usage : UsageView.running(usage, state))
                .thenCombine(
                    mesh.admin().timeline(SliceName.all(state.world()), id()),
                    (usage, timeline) -> WorldWithHistory.of(details(), usage, timeline)),
            OverviewReader.commandTimeout(mesh))
        .exceptionally(failure -> WorldWithHistory.unknown(details(), reason(failure)))
        .thenCombine(
            finishedOfThisName(mesh), (history, all) -> history.withNamesakes(others(all)));
  }

  private static String reason(Throwable failure) {
    Throwable cause = Throwables.unwrap(failure);
    return cause instanceof TimeoutException ? OverviewReader.NO_REPLY : Throwables.message(cause);
  }

  private CompletableFuture<List<FinishedWorld>> finishedOfThisName(Mesh mesh) {
    return new OverviewReader(mesh, SnapshotFilter.world(state.world())).readFinished();
  }

  private List<WorldSummary> others(List<FinishedWorld> all) {
    return all.stream()
        .filter(other -> !id().equals(Optional.of(other.id())))
        .map(other -> WorldSummary.of(other.last(), Optional.of(other)))
        .toList();
  }

  /**
   * Reads this world's entry for the {@link Overview}, without sampling the stacks of its ranks.
   */
  public CompletableFuture<WorldOverview> overview(Mesh mesh) {
    CompletableFuture<SuggestedCommands> commands =
        mesh.snapshot(SnapshotFilter.world(state.world()))
            .thenCombine(
                finishedOfThisName(mesh),
                (system, all) -> new SuggestedCommands(mesh.admin().commands(), system, all));
    return usage(mesh).thenCombine(commands, this::overview);
  }

  private WorldOverview overview(WorldUsage usage, SuggestedCommands commands) {
    return finished
        .map(world -> WorldOverview.of(world, usage, commands))
        .orElseGet(() ->
            WorldOverview.of(
                state, usage, Optional.empty(), commands, Measure.CPU, WallClock.now()));
  }

  /** Returns the last lines of standard error of a rank that has exited on its own. */
  public List<String> lastLines(ProcId proc) {
    return state.procs().stream()
        .filter(info -> info.proc().equals(proc))
        .flatMap(info -> RankView.stderr(info.health()).stream())
        .toList();
  }

  /**
   * Reads the usage. For an existing world, it has no samples unless the recorder replies within a
   * second. For a finished world, a missing reply is an error, because clients cache the result.
   */
  public CompletableFuture<WorldUsage> usage(Mesh mesh) {
    CompletableFuture<WorldUsage> usage = mesh.admin().usage(state.world(), id());
    WorldUsage none = UsageView.noSamples(state.world());
    return finished.isPresent()
        ? usage
        : Background.completeOnTimeout(
            usage.exceptionally(failure -> none), none, OverviewReader.REFRESH_TIMEOUT);
  }
}
