package io.rankmesh.http;

import io.rankmesh.EventSubscription;
import io.rankmesh.Mesh;
import io.rankmesh.MeshException;
import io.rankmesh.admin.SnapshotFilter;
import io.rankmesh.admin.WorldSnapshot;
import io.rankmesh.internal.diagnostics.MeshLinks;
import io.rankmesh.internal.diagnostics.WorldUsage.Measure;
import io.rankmesh.internal.error.Throwables;
import io.rankmesh.internal.feed.ReplyCache;
import io.rankmesh.internal.view.HostsView;
import io.rankmesh.internal.view.KnownWorld;
import io.rankmesh.internal.view.LinksView;
import io.rankmesh.internal.view.Overview;
import io.rankmesh.internal.view.OverviewReader;
import io.rankmesh.internal.view.RankView;
import io.rankmesh.internal.view.StacksView;
import io.rankmesh.internal.view.TimelineView;
import io.rankmesh.internal.view.UsageByRank;
import io.rankmesh.internal.view.WorldDetails;
import io.rankmesh.internal.view.WorldOverview;
import io.rankmesh.internal.view.WorldSummary;
import io.rankmesh.topology.ProcId;
import io.rankmesh.topology.SliceName;
import io.rankmesh.topology.WorldId;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.function.IntPredicate;
import java.util.function.Predicate;

/**
 * The operations of the HTTP API. They validate their arguments, call the mesh without blocking,
 * and return the same views as the commands. Errors are {@link HttpProblem}s.
 */
final class ApiHandlers {
  private static final int DEFAULT_LIMIT = 100;
  private static final int MAX_RANKS = 1_000;
  private static final int MAX_LINES = 5_000;

  private final Mesh mesh;
  private final ReplyCache<MeshLinks> links;
  private final ReplyCache<Overview> overview;

  ApiHandlers(Mesh mesh) {
    this.mesh = mesh;
    this.links = new ReplyCache<>(mesh.admin()::links, System::nanoTime);
    OverviewReader reader = new OverviewReader(mesh, SnapshotFilter.all());
    this.overview =
        new ReplyCache<>(
            () -> reader.read().thenApply(state -> Overview.of(state, Measure.CPU)),
            System::nanoTime);
  }

  CompletableFuture<Overview> overview() {
    return overview.get();
  }

  CompletableFuture<WorldSummary.All> worlds() {
    return mesh.snapshot(SnapshotFilter.all()).thenApply(WorldSummary.All::of);
  }

  CompletableFuture<HostsView> hosts() {
    return mesh.snapshot(SnapshotFilter.all()).thenApply(HostsView::of);
  }

  CompletableFuture<LinksView> links() {
    return links.get().thenApply(LinksView::of);
  }

  CompletableFuture<WorldDetails> world(String world, Parameters query) {
    return findOrFinished(world, query).thenApply(KnownWorld::details);
  }

  CompletableFuture<WorldOverview> overview(String world, Parameters query) {
    return findOrFinished(world, query).thenCompose(found -> found.overview(mesh));
  }

  CompletableFuture<RankView.Page> ranks(String world, Parameters query) {
    SliceName name = slice(world, query);
    int after = query.integer("after", 0, Integer.MAX_VALUE).orElse(-1);
    int limit = query.integer("limit", 1, MAX_RANKS).orElse(DEFAULT_LIMIT);
    Optional<String> health = query.choice("state", RankView.HEALTHS);
    return findOrFinished(world, query)
        .thenCompose(found -> {
          IntPredicate slice = selection(name, found.state());
          return page(
              found,
              one ->
                  one.rank() > after
                      && slice.test(one.rank())
                      && health.map(one.health()::equals).orElse(true),
              limit);
        });
  }

  CompletableFuture<RankView.WithUsage> rank(String world, String rank, Parameters query) {
    ProcId proc = proc(world, rank);
    return findOrFinished(world, query).thenCompose(found -> rank(found, proc));
  }

  private CompletableFuture<RankView.WithUsage> rank(KnownWorld world, ProcId proc) {
    String missing = proc + ": does not exist; the shape is " + world.state().shape();
    return page(world, one -> one.proc().equals(proc), 1)
        .thenApply(page ->
            page.ranks().stream().findFirst().orElseThrow(() -> HttpProblem.notFound(missing)));
  }

  private CompletableFuture<RankView.Page> page(
      KnownWorld world, Predicate<RankView> isWanted, int limit) {
    return world
        .usage(mesh)
        .thenApply(usage -> RankView.Page.of(world.state(), usage, isWanted, limit));
  }

  CompletableFuture<UsageByRank> usage(String world, Parameters query) {
    SliceName name = slice(world, query);
    return findOrFinished(world, query)
        .thenApply(KnownWorld::state)
        .thenCompose(found -> {
          IntPredicate slice = selection(name, found);
          int size = found.shape().isKnown() ? found.shape().size() : 0;
          return mesh.admin()
              .usage(name.world(), query.text("id"))
              .thenApply(usage -> UsageByRank.of(usage, size, slice));
        });
  }

  CompletableFuture<TimelineView> timeline(String world, Parameters query) {
    SliceName name = slice(world, query);
    return findOrFinished(world, query)
        .thenAccept(found -> selection(name, found.state()))
        .thenCompose(valid -> mesh.admin().timeline(name, query.text("id")))
        .thenApply(TimelineView::of);
  }

  /** Throws IllegalArgumentException if the world does not have these ranks. */
  private static IntPredicate selection(SliceName name, WorldSnapshot world) {
    return name.isAll() ? rank -> true : name.of(world.shape())::contains;
  }

  CompletableFuture<RankLog.Lines> log(String world, String rank, Parameters query) {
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

  /**
   * Returns the last lines of a rank from its host, or else its saved stderr. Hosts keep output for
   * a limited time, and only for the newest world of a name.
   */
  private CompletableFuture<RankLog.Lines> log(
      KnownWorld world, Optional<String> newestId, ProcId proc, int lines) {
    RankLog.Lines kept = RankLog.ofExited(proc, world.lastLines(proc), lines);
    return world.id().equals(newestId)
        ? log(proc, lines).exceptionally(gone -> kept)
        : CompletableFuture.completedFuture(kept);
  }

  private CompletableFuture<RankLog.Lines> log(ProcId proc, int lines) {
    RankLog log = new RankLog(lines);
    return mesh.admin()
        .output(slice(proc), lines, false, log)
        .thenCompose(EventSubscription::whenTerminated)
        .thenApply(done -> log.lines())
        .exceptionally(ApiHandlers::notFoundIfRefused);
  }

  CompletableFuture<StacksView> stacks(String world, Parameters query) {
    SliceName slice = slice(world, query);
    return find(world).thenCompose(found -> mesh.admin().stacks(slice)).thenApply(StacksView::of);
  }

  private CompletableFuture<WorldSnapshot> find(String world) {
    String missing = "world " + world + ": does not exist; api/v1/worlds lists the worlds";
    return mesh.snapshot(SnapshotFilter.world(new WorldId(world)))
        .thenApply(found ->
            found.worlds().stream().findFirst().orElseThrow(() -> HttpProblem.notFound(missing)));
  }

  /** Returns the finished world with the query's id, or else the newest world of this name. */
  private CompletableFuture<KnownWorld> findOrFinished(String world, Parameters query) {
    String missing =
        query
            .text("id")
            .map(id ->
                "no finished world has id " + id + "; api/v1/overview lists the finished worlds")
            .orElse("does not exist; api/v1/worlds lists the worlds");
    return KnownWorld.find(mesh, new WorldId(world), query.text("id"))
        .thenApply(found ->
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

  private static RankLog.Lines notFoundIfRefused(Throwable failure) {
    Throwable cause = Throwables.unwrap(failure);
    throw cause instanceof MeshException
        ? HttpProblem.notFound(Throwables.message(cause))
        : new CompletionException(cause);
  }
}
