package io.rankmesh.http;

import io.rankmesh.Mesh;
import io.rankmesh.MeshException;
import io.rankmesh.ProcOutput;
import io.rankmesh.admin.MeshLinks;
import io.rankmesh.admin.ProcLog;
import io.rankmesh.admin.SnapshotFilter;
import io.rankmesh.admin.SystemSnapshot;
import io.rankmesh.admin.WorldEvent;
import io.rankmesh.admin.WorldSnapshot;
import io.rankmesh.admin.WorldSnapshot.ProcInfo;
import io.rankmesh.report.HostsReport;
import io.rankmesh.report.Json;
import io.rankmesh.report.LinksReport;
import io.rankmesh.report.OverviewReader;
import io.rankmesh.report.OverviewReport;
import io.rankmesh.report.RankReport;
import io.rankmesh.report.Report;
import io.rankmesh.report.StacksReport;
import io.rankmesh.report.WorldReport;
import io.rankmesh.report.WorldStopReport;
import io.rankmesh.topology.ProcId;
import io.rankmesh.topology.Slice;
import io.rankmesh.topology.SliceName;
import io.rankmesh.topology.WorldId;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.TimeUnit;

/** The routes of the server and their handlers, which don't block. */
final class Api {
  private static final int MAX_RANKS = 1_000;
  private static final int MAX_LINES = 5_000;
  private static final int LONGEST_STOP_S = 3_600;

  private final Mesh mesh;
  private final Duration metricsTimeout;
  private final MeshReady ready;
  private final WorldEvents events;
  private final EventStreams streams;
  private final MeshMetrics metrics;
  private final SharedRequest<MeshLinks> links;
  private final SharedRequest<Report> overview;
  private final List<Route> routes = routes();

  Api(
      Mesh mesh,
      HttpSettings settings,
      WorldEvents events,
      EventStreams streams,
      MeshMetrics metrics) {
    this.mesh = mesh;
    this.metricsTimeout = settings.metricsTimeout();
    this.ready = new MeshReady(mesh, settings.readyTimeout());
    this.events = events;
    this.streams = streams;
    this.metrics = metrics;
    this.links = new SharedRequest<>(mesh.admin()::links, System::nanoTime);
    OverviewReader reader = new OverviewReader(mesh, SnapshotFilter.all());
    this.overview =
        new SharedRequest<>(
            () -> reader.read().thenApply(OverviewReport::report), System::nanoTime);
  }

  /** Each route needs a schema of its answer in {@code schemas.json}. */
  private List<Route> routes() {
    return List.of(
        Route.get(
            "/api/v1/overview",
            "Shows the state of the mesh on one screen: failures and slow ranks first.",
            "Overview",
            this::overview),
        Route.get("/api/v1/worlds", "Lists the worlds.", "Worlds", this::worlds),
        Route.get("/api/v1/worlds/{world}", "Shows a world in full.", "World", this::world),
        Route.get("/api/v1/worlds/{world}/ranks", "Lists ranks.", "Ranks", this::ranks)
            .query("state", "string", "Only ranks in this state, such as ALIVE or PENDING.")
            .query("slice", "string", "Only these ranks, such as host=0,slot=0..4.")
            .query("limit", "integer", "Maximum number of ranks, at most 1000. Default: 100.")
            .query("after", "integer", "Only higher ranks; `next` of the previous page."),
        Route.get("/api/v1/worlds/{world}/ranks/{rank}", "Shows a rank.", "Rank", this::rank),
        Route.get(
                "/api/v1/worlds/{world}/ranks/{rank}/log",
                "Returns the last output of a rank, stdout and stderr.",
                "Log",
                this::log)
            .query("lines", "integer", "Number of lines, at most 5000. Default: 100."),
        Route.get(
                "/api/v1/worlds/{world}/stacks",
                "Shows what the ranks are doing, and first those that may hold up the others.",
                "Stacks",
                this::stacks)
            .query("slice", "string", "Only these ranks, such as host=0,slot=0..4."),
        Route.post(
            "/api/v1/worlds/{world}/ranks/{rank}/restart",
            "Restarts a rank on its host, and waits until it runs.",
            "Restarted",
            this::restart),
        Route.post(
                "/api/v1/worlds/{world}/ranks/{rank}/move",
                "Restarts a rank on another host, and waits until it runs.",
                "Restarted",
                this::move)
            .field("node", "string", "Address of the host. Default: any host with room."),
        Route.post(
                "/api/v1/worlds/{world}/resize",
                "Changes the size of the outermost dimension, and waits until all ranks run.",
                "World",
                this::resize)
            .field("dimension", "string", "Name of the outermost dimension, such as host.")
            .field("size", "integer", "Its new size, at least 1."),
        Route.post(
            "/api/v1/hosts/{node}/drain",
            "Moves all ranks of a host to others, and waits until the host has ended.",
            "Drained",
            this::drain),
        Route.post(
                "/api/v1/worlds/{world}/stop",
                "Stops a world and waits until it has ended.",
                "WorldStop",
                this::stop)
            .field("timeoutSeconds", "integer", "Time for the actors to stop. Default: 5."),
        Route.get("/api/v1/hosts", "Lists the hosts.", "Hosts", this::hosts),
        Route.get("/api/v1/links", "Lists the links between nodes.", "Links", this::links),
        Route.get(
                "/api/v1/events",
                "Streams the current state and then each event (Server-Sent Events).",
                "Event",
                this::events)
            .query("world", "string", "Only this world.")
            .as("text/event-stream"),
        Route.get("/api/v1/openapi.json", "Describes this API.", "OpenApi", this::openApi),
        Route.get("/metrics", "Returns metrics for Prometheus.", "Text", this::metrics)
            .as(MetricsText.TYPE),
        Route.get("/ready", "Checks whether the control plane answers.", "Check", this::ready)
            .open(),
        Route.get("/alive", "Checks whether this server answers.", "Check", this::alive).open());
  }

  List<Route> all() {
    return routes;
  }

  private CompletableFuture<Response> overview(Request request) {
    return overview.get().thenApply(Response::json);
  }

  private CompletableFuture<Response> worlds(Request request) {
    return snapshot().thenApply(WorldReport::list).thenApply(Response::json);
  }

  private CompletableFuture<SystemSnapshot> snapshot() {
    return mesh.snapshot(SnapshotFilter.all());
  }

  private CompletableFuture<Response> world(Request request) {
    return find(request.world()).thenApply(WorldReport::of).thenApply(Response::json);
  }

  private CompletableFuture<WorldSnapshot> find(WorldId world) {
    return mesh.snapshot(SnapshotFilter.world(world))
        .thenApply(
            found ->
                found.worlds().stream()
                    .findFirst()
                    .orElseThrow(
                        () ->
                            missing(
                                "world "
                                    + world
                                    + ": does not exist; GET /api/v1/worlds lists the worlds")));
  }

  private static HttpProblem missing(String detail) {
    return new HttpProblem(HttpProblem.NOT_FOUND, detail);
  }

  private CompletableFuture<Response> ranks(Request request) {
    SliceName name = slice(request);
    int after = request.number("after", 0, Integer.MAX_VALUE).orElse(-1);
    int limit = request.number("limit", 1, MAX_RANKS).orElse(100);
    Optional<String> state = Optional.ofNullable(request.query().get("state"));
    return find(request.world())
        .thenApply(
            world -> {
              Optional<Slice> slice =
                  name.isAll() ? Optional.empty() : Optional.of(name.of(world.shape()));
              return RankReport.list(
                  world,
                  rank -> rank > after && slice.map(ranks -> ranks.contains(rank)).orElse(true),
                  state,
                  limit);
            })
        .thenApply(Response::json);
  }

  private CompletableFuture<Response> rank(Request request) {
    ProcId proc = request.world().proc(request.rank());
    return find(request.world())
        .thenApply(
            world ->
                RankReport.of(world, request.rank())
                    .orElseThrow(
                        () -> missing(proc + ": does not exist; the shape is " + world.shape())))
        .thenApply(Response::json);
  }

  private CompletableFuture<Response> log(Request request) {
    int lines = request.number("lines", 1, MAX_LINES).orElse(100);
    ProcId proc = request.world().proc(request.rank());
    return refusedWith(
        HttpProblem.NOT_FOUND,
        mesh.admin().output(proc).thenCompose(output -> read(output, -lines, new ArrayList<>())));
  }

  /** Returns the same result with this status if the mesh refuses the request. */
  private static <T> CompletableFuture<T> refusedWith(int status, CompletableFuture<T> result) {
    return result.exceptionally(
        failure -> {
          Throwable cause = failure.getCause() == null ? failure : failure.getCause();
          throw cause instanceof MeshException
              ? new HttpProblem(status, cause.getMessage())
              : new CompletionException(cause);
        });
  }

  private static CompletableFuture<Response> read(ProcOutput output, long from, List<Json> lines) {
    return output
        .read(from)
        .thenCompose(
            part -> {
              addTo(lines, part);
              return part.hasMore() && lines.size() < MAX_LINES
                  ? read(output, part.next(), lines)
                  : CompletableFuture.completedFuture(
                      Response.json(
                          new Report(
                              "", new Json().with("lines", lines).with("ended", part.ended()))));
            });
  }

  private static void addTo(List<Json> lines, ProcLog.Lines part) {
    long number = part.first();
    for (String line : part.lines()) {
      lines.add((Json) Report.ofLine(part.proc(), number++, line).json());
    }
  }

  private static SliceName slice(Request request) {
    return new SliceName(request.world(), request.query().getOrDefault("slice", ""));
  }

  private CompletableFuture<Response> stacks(Request request) {
    return find(request.world())
        .thenCompose(world -> mesh.admin().stacks(slice(request)))
        .thenApply(stacks -> StacksReport.of(stacks, true))
        .thenApply(Response::json);
  }

  private CompletableFuture<Response> restart(Request request) {
    return find(request.world())
        .thenCompose(world -> restarted(mesh.admin().restart(rankOf(request))));
  }

  private CompletableFuture<Response> move(Request request) {
    Optional<String> node = Optional.ofNullable(request.body().path("node").textValue());
    return find(request.world())
        .thenCompose(world -> restarted(mesh.admin().move(rankOf(request), node)));
  }

  private static CompletableFuture<Response> restarted(CompletableFuture<List<ProcInfo>> procs) {
    return refusedWith(HttpProblem.CONFLICT, procs)
        .thenApply(WorldReport::restarted)
        .thenApply(Response::json);
  }

  private static SliceName rankOf(Request request) {
    return new SliceName(request.world(), Integer.toString(request.rank()));
  }

  private CompletableFuture<Response> resize(Request request) {
    String dimension = request.body().path("dimension").asText();
    int size = request.body().path("size").asInt();
    if (dimension.isEmpty() || size < 1) {
      throw new HttpProblem(
          HttpProblem.BAD_REQUEST,
          "dimension and size: both are needed, such as {\"dimension\": \"host\", \"size\": 4}");
    }
    return find(request.world())
        .thenCompose(
            world ->
                refusedWith(
                    HttpProblem.CONFLICT, mesh.admin().resize(request.world(), dimension, size)))
        .thenCompose(resized -> world(request));
  }

  private CompletableFuture<Response> drain(Request request) {
    String node = request.path().getOrDefault("node", "");
    return refusedWith(HttpProblem.CONFLICT, mesh.admin().drain(node))
        .thenApply(done -> WorldReport.drained(node))
        .thenApply(Response::json);
  }

  private CompletableFuture<Response> stop(Request request) {
    int seconds = request.body().path("timeoutSeconds").asInt(5);
    if (seconds < 1 || seconds > LONGEST_STOP_S) {
      throw new HttpProblem(
          HttpProblem.BAD_REQUEST,
          "timeoutSeconds " + seconds + ": must be a number in 1.." + LONGEST_STOP_S);
    }
    return find(request.world())
        .thenCompose(world -> mesh.stop(List.of(world.world()), Duration.ofSeconds(seconds)))
        .thenApply(WorldStopReport::ofWorlds)
        .thenApply(Response::json);
  }

  private CompletableFuture<Response> hosts(Request request) {
    return snapshot().thenApply(HostsReport::of).thenApply(Response::json);
  }

  private CompletableFuture<Response> links(Request request) {
    return links.get().thenApply(LinksReport::of).thenApply(Response::json);
  }

  private CompletableFuture<Response> events(Request request) {
    Optional<String> world = Optional.ofNullable(request.query().get("world"));
    Optional<Long> position = request.lastEventId().flatMap(streams::position);
    return position
        .<CompletableFuture<Response>>map(
            known ->
                CompletableFuture.completedFuture(
                    new Response.Events(known, Optional.empty(), world)))
        .orElseGet(
            () ->
                events
                    .state()
                    .thenApply(
                        state ->
                            new Response.Events(
                                state.position(),
                                Optional.of(current(state.snapshot(), world)),
                                world)));
  }

  private static String current(SystemSnapshot state, Optional<String> only) {
    List<WorldSnapshot> worlds =
        state.worlds().stream()
            .filter(world -> only.map(world.world().name()::equals).orElse(true))
            .toList();
    return WorldEvents.json(
        new WorldEvent.Current(
            new SystemSnapshot(
                worlds, state.idleHosts(), state.executionId(), state.epoch(), true)));
  }

  private CompletableFuture<Response> openApi(Request request) {
    return CompletableFuture.completedFuture(Response.json(OpenApi.document(routes)));
  }

  private CompletableFuture<Response> metrics(Request request) {
    CompletableFuture<Optional<SystemSnapshot>> state =
        inTime(events.state().thenApply(WorldEvents.State::snapshot));
    CompletableFuture<Optional<MeshLinks>> envelopes = inTime(links.get());
    return state.thenCombine(
        envelopes,
        (snapshot, answers) ->
            Response.text(MetricsText.TYPE, metrics.text(snapshot, answers, Instant.now())));
  }

  private <T> CompletableFuture<Optional<T>> inTime(CompletableFuture<T> answer) {
    return answer
        .handle((value, failure) -> Optional.ofNullable(value))
        .completeOnTimeout(Optional.empty(), metricsTimeout.toMillis(), TimeUnit.MILLISECONDS);
  }

  private CompletableFuture<Response> ready(Request request) {
    return ready
        .get()
        .thenApply(
            isReady -> {
              if (!isReady) {
                throw new HttpProblem(
                    HttpProblem.SERVICE_UNAVAILABLE,
                    "control plane: does not answer this node; is a majority of the nodes of `mesh"
                        + " system` running?");
              }
              return status("ready");
            });
  }

  private CompletableFuture<Response> alive(Request request) {
    return CompletableFuture.completedFuture(status("alive"));
  }

  private static Response status(String status) {
    return Response.json(new Report(status, new Json().with("status", status)));
  }
}
