package io.rankmesh.http;

import io.rankmesh.EventSubscription;
import io.rankmesh.Mesh;
import io.rankmesh.MeshException;
import io.rankmesh.admin.MeshLinks;
import io.rankmesh.admin.SnapshotFilter;
import io.rankmesh.admin.WorldSnapshot;
import io.rankmesh.internal.feed.SharedRequest;
import io.rankmesh.report.HostsReport;
import io.rankmesh.report.KnownWorld;
import io.rankmesh.report.LinksReport;
import io.rankmesh.report.OverviewReader;
import io.rankmesh.report.OverviewReport;
import io.rankmesh.report.RankReport;
import io.rankmesh.report.Report;
import io.rankmesh.report.StacksReport;
import io.rankmesh.report.TimelineReport;
import io.rankmesh.report.UsageReport;
import io.rankmesh.report.WorldReport;
import io.rankmesh.topology.ProcId;
import io.rankmesh.topology.SliceName;
import io.rankmesh.topology.WorldId;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.function.BiFunction;
import java.util.function.IntPredicate;

/**
 * The operations of the HTTP API. They validate their arguments, call the mesh without blocking,
 * and return the same reports as the commands. Errors are {@link HttpProblem}s.
 */
final class ApiHandlers {
  private static final int DEFAULT_LIMIT = 100;
  private static final int MAX_RANKS = 1_000;
  private static final int MAX_LINES = 5_000;

  private final Mesh mesh;
  private final SharedRequest<MeshLinks> links;
  private final SharedRequest<Report> overview;

  ApiHandlers(Mesh mesh) {
    this.mesh = mesh;
    this.links = new SharedRequest<>(mesh.admin()::links, System::nanoTime);
    OverviewReader reader = new OverviewReader(mesh, SnapshotFilter.all());
    this.overview =
        new SharedRequest<>(
            () -> reader.read().thenApply(OverviewReport::report), System::nanoTime);
  }

  CompletableFuture<Report> overview() {
    return overview.get();
  }

  CompletableFuture<Report> worlds() {
    return mesh.snapshot(SnapshotFilter.all()).thenApply(WorldReport::list);
  }

  CompletableFuture<Report> hosts() {
    return mesh.snapshot(SnapshotFilter.all()).thenApply(HostsReport::of);
  }

  CompletableFuture<Report> links() {
    return links.get().thenApply(LinksReport::of);
  }

  CompletableFuture<Report> world(String world, Parameters query) {
    return findOrFinished(world, query).thenApply(KnownWorld::report);
  }

  CompletableFuture<Report> overview(String world, Parameters query) {
    return findOrFinished(world, query).thenCompose(found -> found.overview(mesh));
  }

  CompletableFuture<Report> ranks(String world, Parameters query) {
    SliceName name = slice(world, query);
    int after = query.integer("after", 0, Integer.MAX_VALUE).orElse(-1);
    int limit = query.integer("limit", 1, MAX_RANKS).orElse(DEFAULT_LIMIT);
    return withUsage(
        world,
        query,
        (found, usage) -> {
          IntPredicate slice = selection(name, found.state());
          return RankReport.list(
              found.state(),
              usage,
              rank -> rank > after && slice.test(rank),
              query.text("state"),
              limit);
        });
  }

  CompletableFuture<Report> rank(String world, String rank, Parameters query) {
    ProcId proc = proc(world, rank);
    return withUsage(
        world,
        query,
        (found, usage) ->
            RankReport.of(found.state(), usage, proc.rank().value())
                .orElseThrow(
                    () ->
                        HttpProblem.notFound(
                            proc + ": does not exist; the shape is " + found.state().shape())));
  }

  private CompletableFuture<Report> withUsage(
      String world, Parameters query, BiFunction<KnownWorld, UsageReport, Report> report) {
    return findOrFinished(world, query)
        .thenCompose(found -> found.usage(mesh).thenApply(usage -> report.apply(found, usage)));
  }

  CompletableFuture<Report> usage(String world, Parameters query) {
    SliceName name = slice(world, query);
    return findOrFinished(world, query)
        .thenApply(KnownWorld::state)
        .thenCompose(
            found -> {
              IntPredicate slice = selection(name, found);
              int size = found.shape().isKnown() ? found.shape().size() : 0;
              return mesh.admin()
                  .usage(name.world(), query.text("id"))
                  .thenApply(usage -> new UsageReport(usage).ranks(size, slice));
            });
  }

  CompletableFuture<Report> timeline(String world, Parameters query) {
    SliceName name = slice(world, query);
    return findOrFinished(world, query)
        .thenAccept(found -> selection(name, found.state()))
        .thenCompose(valid -> mesh.admin().timeline(name, query.text("id")))
        .thenApply(TimelineReport::of);
  }

  /** Throws IllegalArgumentException if the world does not have these ranks. */
  private static IntPredicate selection(SliceName name, WorldSnapshot world) {
    return name.isAll() ? rank -> true : name.of(world.shape())::contains;
  }

  CompletableFuture<Report> log(String world, String rank, Parameters query) {
    int lines = query.integer("lines", 1, MAX_LINES).orElse(DEFAULT_LIMIT);
    ProcId proc = proc(world, rank);
    if (query.text("id").isEmpty()) {
      return log(proc, lines);
    }
    return findOrFinished(world, query)
        .thenCombine(
            KnownWorld.find(mesh, proc.world(), Optional.empty()),
            (found, newest) -> log(found, newest.flatMap(KnownWorld::id), proc, lines))
        .thenCompose(log -> log);
  }

  /** Hosts keep output for a limited time, and only for the newest world of a name. */
  private CompletableFuture<Report> log(
      KnownWorld world, Optional<String> newestId, ProcId proc, int lines) {
    Report kept = RankLog.ofExited(proc, world.lastLines(proc), lines);
    return world.id().equals(newestId)
        ? log(proc, lines).exceptionally(gone -> kept)
        : CompletableFuture.completedFuture(kept);
  }

  private CompletableFuture<Report> log(ProcId proc, int lines) {
    RankLog log = new RankLog(lines);
    return mesh.admin()
        .output(slice(proc), lines, false, log)
        .thenCompose(EventSubscription::whenTerminated)
        .thenApply(done -> log.report())
        .exceptionally(ApiHandlers::notFoundIfRefused);
  }

  CompletableFuture<Report> stacks(String world, Parameters query) {
    SliceName slice = slice(world, query);
    return find(world)
        .thenCompose(found -> mesh.admin().stacks(slice))
        .thenApply(stacks -> StacksReport.of(stacks, true));
  }

  private CompletableFuture<WorldSnapshot> find(String world) {
    String missing = "world " + world + ": does not exist; api/v1/worlds lists the worlds";
    return mesh.snapshot(SnapshotFilter.world(new WorldId(world)))
        .thenApply(
            found ->
                found.worlds().stream()
                    .findFirst()
                    .orElseThrow(() -> HttpProblem.notFound(missing)));
  }

  /** Returns the finished world with the query's id, or else the newest world of this name. */
  private CompletableFuture<KnownWorld> findOrFinished(String world, Parameters query) {
    String missing =
        query
            .text("id")
            .map(
                id ->
                    "no finished world has id "
                        + id
                        + "; api/v1/overview lists the finished worlds")
            .orElse("does not exist; api/v1/worlds lists the worlds");
    return KnownWorld.find(mesh, new WorldId(world), query.text("id"))
        .thenApply(
            found ->
                found.orElseThrow(() -> HttpProblem.notFound("world " + world + ": " + missing)));
  }

  private static ProcId proc(String world, String rank) {
    return new WorldId(world).proc(Parameters.integer("rank", rank, 0, Integer.MAX_VALUE));
  }

  private static SliceName slice(ProcId proc) {
    return new SliceName(proc.world(), Integer.toString(proc.rank().value()));
  }

  private static SliceName slice(String world, Parameters query) {
    return new SliceName(new WorldId(world), query.text("slice").orElse(""));
  }

  private static Report notFoundIfRefused(Throwable failure) {
    Throwable cause = failure instanceof CompletionException ? failure.getCause() : failure;
    throw cause instanceof MeshException
        ? HttpProblem.notFound(cause.getMessage())
        : new CompletionException(cause);
  }
}
