package io.rankmesh.http;

import static akka.http.javadsl.server.Directives.completeOK;
import static akka.http.javadsl.server.Directives.extractMaterializer;
import static akka.http.javadsl.server.Directives.onSuccess;
import static akka.http.javadsl.server.Directives.optionalHeaderValueByName;

import akka.NotUsed;
import akka.http.javadsl.marshalling.sse.EventStreamMarshalling;
import akka.http.javadsl.model.StatusCodes;
import akka.http.javadsl.model.sse.ServerSentEvent;
import akka.http.javadsl.server.Route;
import akka.japi.Pair;
import akka.stream.KillSwitches;
import akka.stream.Materializer;
import akka.stream.SharedKillSwitch;
import akka.stream.javadsl.Source;
import io.rankmesh.Mesh;
import io.rankmesh.admin.SnapshotFilter;
import io.rankmesh.admin.SystemSnapshot;
import io.rankmesh.admin.WorldEvent;
import io.rankmesh.admin.WorldSnapshot;
import io.rankmesh.http.EventBuffer.Entry;
import io.rankmesh.internal.concurrent.Background;
import io.rankmesh.internal.concurrent.Futures;
import io.rankmesh.internal.feed.EventFeed;
import io.rankmesh.internal.feed.ReplyCache;
import io.rankmesh.internal.time.WallClock;
import io.rankmesh.internal.view.EventView;
import io.rankmesh.internal.view.JsonWriter;
import io.rankmesh.topology.WorldId;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Semaphore;
import java.util.function.Predicate;

/** Serves the events of all worlds as Server-Sent Events, from one subscription. Thread-safe. */
final class EventStreams implements AutoCloseable {
  private static final OptionalInt RETRY_MILLIS = OptionalInt.of(1000);
  private static final ServerSentEvent DROPPED =
      ServerSentEvent.create(
          new HttpProblem(
                  StatusCodes.SERVICE_UNAVAILABLE,
                  "events: some were discarded before this client received them; reconnect for the"
                      + " current state, read faster, or raise mesh.http.event-buffer")
              .json(),
          "dropped");

  /**
   * A snapshot of the worlds, which reflects all events up to this position in the {@link
   * EventBuffer}.
   */
  private record State(long position, SystemSnapshot snapshot) {}

  private final Mesh mesh;
  private final HttpSettings settings;
  private final EventBuffer buffer;
  private final EventFeed feed;
  private final ReplyCache<State> state = new ReplyCache<>(this::request, System::nanoTime);
  private final Semaphore permits;
  private final SharedKillSwitch closing = KillSwitches.shared("mesh-events");

  /**
   * Identifies this run of the server in event IDs, so that a client can't resume from an ID of an
   * earlier run.
   */
  private final String run = Long.toString(WallClock.now().toEpochMilli(), Character.MAX_RADIX);

  EventStreams(Mesh mesh, HttpSettings settings) {
    this.mesh = mesh;
    this.settings = settings;
    this.permits = new Semaphore(settings.maxEventStreams());
    this.buffer = new EventBuffer(settings.eventBuffer());
    this.feed = new EventFeed(mesh, this::onEvent);
  }

  private void onEvent(WorldEvent event) {
    if (event instanceof WorldEvent.Change change) {
      buffer.add(change.world().name(), json(event));
    } else if (event instanceof WorldEvent.Current) {
      buffer.clear();
    }
  }

  private CompletableFuture<State> request() {
    return feed.whenSubscribed()
        .thenCompose(subscribed -> {
          long position = buffer.last();
          return mesh.snapshot(SnapshotFilter.all())
              .thenApply(snapshot -> new State(position, snapshot));
        });
  }

  /** Resumes after {@code Last-Event-ID} if possible, or else starts with the current state. */
  Route route(Parameters query) {
    Optional<String> only = query.parsed("world", WorldId::new).map(WorldId::name);
    Predicate<String> isWanted = world -> only.map(world::equals).orElse(true);
    return optionalHeaderValueByName(
        "Last-Event-ID",
        id ->
            id.flatMap(this::position)
                .map(position -> stream(eventsAfter(position, isWanted)))
                .orElseGet(() -> onSuccess(state.get(), now -> stream(startingAt(now, isWanted)))));
  }

  private Optional<Long> position(String eventId) {
    String[] parts = eventId.split("-", -1);
    return parts.length == 2 && parts[0].equals(run) && parts[1].matches("\\d{1,18}")
        ? Optional.of(Long.valueOf(parts[1])).filter(buffer::isComplete)
        : Optional.empty();
  }

  private Source<ServerSentEvent, NotUsed> startingAt(State now, Predicate<String> isWanted) {
    SystemSnapshot all = now.snapshot();
    List<WorldSnapshot> worlds =
        all.worlds().stream().filter(world -> isWanted.test(world.world().name())).toList();
    WorldEvent current =
        new WorldEvent.Current(
            new SystemSnapshot(worlds, all.idleHosts(), all.executionId(), all.epoch()));
    return Source.single(event(now.position(), json(current), RETRY_MILLIS))
        .concat(eventsAfter(now.position(), isWanted));
  }

  /** Completes with {@link #DROPPED} when the client has missed an event. */
  private Source<ServerSentEvent, NotUsed> eventsAfter(long start, Predicate<String> isWanted) {
    return Source.unfoldAsync(start, this::nextBatch)
        .mapConcat(batch -> batch)
        .filter(entry -> isWanted.test(entry.world()))
        .map(entry -> event(entry.position(), entry.json(), OptionalInt.empty()))
        .concat(Source.single(DROPPED));
  }

  private CompletableFuture<Optional<Pair<Long, List<Entry>>>> nextBatch(long position) {
    return buffer
        .after(position, settings.heartbeat())
        .thenApply(next -> next.map(batch -> Pair.create(position + batch.size(), batch)));
  }

  private Route stream(Source<ServerSentEvent, NotUsed> events) {
    return extractMaterializer(materializer ->
        permits.tryAcquire()
            ? completeOK(start(events, materializer), EventStreamMarshalling.toEventStream())
            : tooManyStreams());
  }

  /**
   * Starts a client's event stream with heartbeats, and releases its semaphore permit when it ends.
   * Materializes it at once, so that Akka's subscription timeout ends it if the response is never
   * sent.
   */
  private Source<ServerSentEvent, NotUsed> start(
      Source<ServerSentEvent, NotUsed> events, Materializer materializer) {
    return events
        .keepAlive(settings.heartbeat(), ServerSentEvent::heartbeat)
        .via(closing.flow())
        .watchTermination(
            (none, done) -> Futures.always(Background.fromAkka(done), permits::release))
        .preMaterialize(materializer)
        .second();
  }

  private Route tooManyStreams() {
    return new HttpProblem(
            StatusCodes.SERVICE_UNAVAILABLE,
            ("events: this server already has %s streams; close others, or raise"
                    + " mesh.http.max-event-streams")
                .formatted(settings.maxEventStreams()))
        .route();
  }

  private ServerSentEvent event(long position, String json, OptionalInt retry) {
    return ServerSentEvent.create(json, Optional.empty(), Optional.of(run + "-" + position), retry);
  }

  private static String json(WorldEvent event) {
    return JsonWriter.line(EventView.of(event, WallClock.now()));
  }

  /** Completes all streams. */
  @Override
  public void close() {
    closing.shutdown();
    feed.close();
  }
}
