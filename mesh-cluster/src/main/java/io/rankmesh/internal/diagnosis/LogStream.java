package io.rankmesh.internal.diagnosis;

import akka.Done;
import akka.actor.typed.ActorRef;
import akka.actor.typed.Behavior;
import akka.actor.typed.PostStop;
import akka.actor.typed.javadsl.ActorContext;
import akka.actor.typed.javadsl.Behaviors;
import io.rankmesh.MeshException;
import io.rankmesh.admin.Inspection;
import io.rankmesh.admin.ProcLog;
import io.rankmesh.admin.SnapshotFilter;
import io.rankmesh.admin.SystemSnapshot;
import io.rankmesh.admin.WorldEvent;
import io.rankmesh.admin.WorldSnapshot;
import io.rankmesh.admin.WorldSnapshot.HostInfo;
import io.rankmesh.internal.client.ControlPlaneClient;
import io.rankmesh.internal.client.EventStream;
import io.rankmesh.internal.client.Ranks;
import io.rankmesh.internal.client.WorldLookup;
import io.rankmesh.internal.membership.NodeActors;
import io.rankmesh.protocol.host.HostMessage.HostLog;
import io.rankmesh.protocol.host.HostMessage.LogPosition;
import io.rankmesh.protocol.host.HostMessage.ReadLogs;
import io.rankmesh.protocol.time.AwakeClock;
import io.rankmesh.protocol.time.Timers;
import io.rankmesh.topology.RankSet;
import io.rankmesh.topology.SliceName;
import java.time.Duration;
import java.time.Instant;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.stream.Stream;

/**
 * Streams the output of some ranks of a world to a consumer. Polls each host of the world for the
 * lines of all its ranks, and backs off while they print nothing.
 */
public final class LogStream {
  /**
   * Delay before the first poll of a host while the world is running. Programs that exit earlier
   * and print nothing need no connection to their hosts.
   */
  private static final Duration FIRST_PAUSE = Duration.ofMillis(100);

  private static final Duration MIN_PAUSE = Duration.ofMillis(20);
  private static final Duration MAX_PAUSE = Duration.ofMillis(200);

  /** Number of unanswered requests after which the output of a host counts as missing. */
  private static final int MAX_SILENCE = 3;

  /** How long processes may still print after their world has terminated. */
  private static final Duration LAST_LINES = Duration.ofSeconds(5);

  private final ActorContext<Command> context;
  private final Timers<Command> timers;
  private final ControlPlaneClient client;
  private final SliceName where;
  private final int lastLines;
  private final boolean follow;
  private final Consumer<ProcLog> consumer;
  private final CompletableFuture<Done> established;
  private final CompletableFuture<Done> terminated;
  private final Map<String, Host> hosts = new HashMap<>(); // by address
  private Optional<ActorRef<EventStream.Command>> events = Optional.empty();
  private Optional<RankSet> ranks = Optional.empty(); // once the world is known
  private Optional<MeshException> unknown = Optional.empty();

  /** When the control plane became unresponsive; empty while it responds. */
  private Optional<Instant> silentSince = Optional.of(AwakeClock.instant());

  private boolean isOver;
  private boolean isExpired;
  private boolean isPast; // the world had terminated before the stream began
  private boolean mayHaveOutput;
  private boolean isSearching;
  private boolean mustSearch;

  public sealed interface Command {}

  /** Cancels the stream. */
  public record Close() implements Command {}

  private record Happened(WorldEvent event) implements Command {}

  private record EventsTerminated(Optional<Throwable> failure) implements Command {}

  private record Found(Optional<SystemSnapshot> state) implements Command {}

  private record Search() implements Command {}

  private record Read(String node) implements Command {}

  private record Replied(String node, Optional<HostLog> log) implements Command {}

  private record Expired() implements Command {}

  /** What has been read from a host. */
  private static final class Host {
    private LogPosition position;
    private Duration pause = MIN_PAUSE;
    private boolean isAsked;
    private boolean isAskedAfterTermination;
    private boolean hasBegun;
    private boolean hasReplied;
    private int silence; // number of unanswered requests
    private boolean isRead;

    Host(int lastLines) {
      position = LogPosition.first(lastLines);
    }
  }

  private LogStream(
      ActorContext<Command> context,
      Timers<Command> timers,
      ControlPlaneClient client,
      SliceName where,
      int lastLines,
      boolean follow,
      Consumer<ProcLog> consumer,
      CompletableFuture<Done> established,
      CompletableFuture<Done> terminated) {
    this.context = context;
    this.timers = timers;
    this.client = client;
    this.where = where;
    this.lastLines = lastLines;
    this.follow = follow;
    this.consumer = consumer;
    this.established = established;
    this.terminated = terminated;
    context.setLoggerName(LogStream.class);
  }

  /**
   * Creates the behavior. Completes or fails {@code terminated} when the stream terminates.
   *
   * @param lastLines number of earlier lines to deliver for each rank; 0 for all
   * @param follow whether the stream continues until the world terminates
   * @param established completes when the first request to each host has succeeded or timed out
   */
  public static Behavior<Command> create(
      ControlPlaneClient client,
      SliceName where,
      int lastLines,
      boolean follow,
      Consumer<ProcLog> consumer,
      CompletableFuture<Done> established,
      CompletableFuture<Done> terminated) {
    return Behaviors.setup(
        context ->
            Timers.withTimers(
                timers ->
                    new LogStream(
                            context,
                            timers,
                            client,
                            where,
                            lastLines,
                            follow,
                            consumer,
                            established,
                            terminated)
                        .running()));
  }

  private Behavior<Command> running() {
    subscribe();
    return Behaviors.receive(Command.class)
        .onMessage(Happened.class, happened -> onEvent(happened.event()))
        .onMessage(EventsTerminated.class, this::onEventsTerminated)
        .onMessage(Search.class, search -> search(SnapshotFilter.world(where.world())))
        .onMessage(Found.class, found -> onFound(found.state()))
        .onMessage(Read.class, read -> read(read.node()))
        .onMessage(Replied.class, this::onReplied)
        .onMessage(Expired.class, expired -> onExpired())
        .onMessage(Close.class, close -> Behaviors.stopped())
        .onSignal(PostStop.class, stopped -> onStopped())
        .build();
  }

  private void subscribe() {
    ActorRef<Command> self = context.getSelf();
    CompletableFuture<Done> end = new CompletableFuture<>();
    end.whenComplete(
        (done, failure) -> self.tell(new EventsTerminated(Optional.ofNullable(failure))));
    events =
        Optional.of(
            client.events(
                SnapshotFilter.world(where.world()), event -> self.tell(new Happened(event)), end));
  }

  /**
   * Resubscribes, because the control plane may be failing over or restarting. Hosts and ranks keep
   * running without it, so the stream fails only if no host replies either.
   */
  private Behavior<Command> onEventsTerminated(EventsTerminated end) {
    if (end.failure().isEmpty()) { // the ActorSystem is terminating
      return Behaviors.same();
    }
    if (silentSince.isEmpty()) {
      silentSince = Optional.of(AwakeClock.instant());
      context
          .getLog()
          .warn(
              "world {}: the control plane does not respond; waiting for it while still reading from the"
                  + " hosts",
              where.world());
    }
    Duration timeout = client.settings().controlPlaneTimeout();
    boolean isOverdue = silentSince.get().plus(timeout).isBefore(AwakeClock.instant());
    if (isOverdue && hosts.values().stream().allMatch(host -> host.silence >= MAX_SILENCE)) {
      return fail(end.failure().get());
    }
    subscribe();
    return Behaviors.same();
  }

  private Behavior<Command> onEvent(WorldEvent event) {
    silentSince = Optional.empty();
    if (event instanceof WorldEvent.Current current) {
      return onState(current.snapshot());
    }
    if (event instanceof WorldEvent.ProcJoined joined && !hosts.containsKey(joined.node())) {
      return search(SnapshotFilter.world(where.world()));
    }
    if (event instanceof WorldEvent.ProcCompleted completed) {
      mayHaveOutput |= completed.hasOutput();
    } else if (event instanceof WorldEvent.ProcLost) {
      mayHaveOutput = true;
    } else if (event instanceof WorldEvent.Completed
        && !mayHaveOutput
        && hosts.values().stream().noneMatch(host -> host.hasBegun)) {
      return complete();
    }
    boolean isLast =
        event instanceof WorldEvent.Completed
            || event instanceof WorldEvent.Failed
            || event instanceof WorldEvent.Stopped
            || event instanceof WorldEvent.Evicted;
    return isLast ? onOver() : Behaviors.same();
  }

  private Behavior<Command> onState(SystemSnapshot state) {
    if (state.worlds().isEmpty()) {
      if (ranks.isPresent()) {
        return onOver();
      }
      try { // hosts keep the output of a terminated world for a while
        ranks = Optional.of(Ranks.ofTerminated(where).set());
      } catch (MeshException e) {
        return fail(e);
      }
      isPast = true;
      over();
      return search(SnapshotFilter.all());
    }
    WorldSnapshot world = state.worlds().get(0);
    mayHaveOutput |= !world.procs().isEmpty();
    if (world.status().isOver()) {
      over();
    }
    return onFound(Optional.of(state));
  }

  /** Finds the hosts. One search serves all ranks that join in the meantime. */
  private Behavior<Command> search(SnapshotFilter filter) {
    if (isSearching) {
      mustSearch = true;
    } else {
      isSearching = true;
      context.pipeToSelf(
          client.snapshot(filter), (state, failure) -> new Found(Optional.ofNullable(state)));
    }
    return Behaviors.same();
  }

  private Behavior<Command> onFound(Optional<SystemSnapshot> state) {
    isSearching = false;
    if (mustSearch) {
      mustSearch = false;
      timers.startSingleTimer(new Search(), MAX_PAUSE);
    }
    if (state.isPresent()) {
      Optional<WorldSnapshot> world =
          state.get().worlds().stream()
              .filter(each -> each.world().equals(where.world()))
              .findFirst();
      try {
        ranks = world.map(found -> Ranks.of(where, found).set()).or(() -> ranks);
      } catch (MeshException e) {
        return fail(e);
      }
      if (world.isEmpty() && isPast) {
        unknown = Optional.of(WorldLookup.unknown(where.world(), state.get()));
      }
      List<String> nodes =
          Stream.concat(
                  world
                      .map(Stream::of)
                      .orElseGet(() -> state.get().worlds().stream())
                      .flatMap(each -> each.hosts().stream())
                      .map(HostInfo::node),
                  state.get().idleHosts().stream())
              .distinct()
              .toList();
      hosts
          .entrySet()
          .removeIf(host -> host.getValue().silence > 0 && !nodes.contains(host.getKey()));
      nodes.forEach(this::add);
    }
    return completeIfRead();
  }

  private void add(String node) {
    if (!hosts.containsKey(node)) {
      hosts.put(node, new Host(lastLines));
      pause(node, follow && !isOver ? FIRST_PAUSE : Duration.ZERO);
    }
  }

  private void pause(String node, Duration time) {
    if (time.isZero()) {
      read(node);
    } else {
      timers.startSingleTimer(node, new Read(node), time);
    }
  }

  private Behavior<Command> read(String node) {
    Host host = hosts.get(node);
    if (host != null && !host.isAsked && !host.isRead) {
      timers.cancel(node);
      host.isAsked = true;
      host.isAskedAfterTermination = isOver;
      host.hasBegun = true;
      context.ask(
          HostLog.class,
          NodeActors.hostAgent(client.system(), node),
          client.settings().inspectTimeout(),
          replyTo -> new ReadLogs(where.world(), ranks.orElseThrow(), host.position, replyTo),
          (log, silence) -> new Replied(node, Optional.ofNullable(log)));
    }
    return Behaviors.same();
  }

  private Behavior<Command> onReplied(Replied reply) {
    Host host = hosts.get(reply.node());
    if (host == null) {
      return completeIfRead();
    }
    host.isAsked = false;
    boolean isLast = !follow || host.isAskedAfterTermination;
    if (reply.log().isEmpty()) {
      host.silence++;
      host.isRead = isLast && host.silence >= MAX_SILENCE;
    } else {
      host.silence = 0;
      host.hasReplied = true;
      HostLog log = reply.log().get();
      try {
        log.logs().forEach(consumer);
      } catch (RuntimeException e) {
        return fail(e);
      }
      if (!log.logs().isEmpty()) {
        unknown = Optional.empty();
      }
      host.position = log.next();
      if (log.hasMore()) {
        return read(reply.node());
      }
      host.isRead = isLast && (!follow || isExpired || !log.isRunning());
      boolean isQuiet = log.logs().isEmpty();
      host.pause = isQuiet ? shorter(host.pause.multipliedBy(2), MAX_PAUSE) : MIN_PAUSE;
    }
    if (!host.isRead) {
      pause(reply.node(), host.pause);
    }
    return completeIfRead();
  }

  private static Duration shorter(Duration one, Duration other) {
    return one.compareTo(other) < 0 ? one : other;
  }

  /** Reads the last lines of the world. */
  private Behavior<Command> onOver() {
    over();
    List.copyOf(hosts.keySet()).forEach(this::read);
    return completeIfRead();
  }

  private void over() {
    if (!isOver) {
      isOver = true;
      timers.startSingleTimer(new Expired(), LAST_LINES);
    }
  }

  private Behavior<Command> onExpired() {
    isExpired = true;
    return Behaviors.same();
  }

  private Behavior<Command> completeIfRead() {
    boolean isRead =
        (isOver || !follow)
            && !isSearching
            && hosts.values().stream().allMatch(host -> host.isRead);
    if (isRead) {
      return complete();
    }
    if (!established.isDone()
        && hosts.values().stream().allMatch(host -> host.hasReplied || host.silence > 0)) {
      established.complete(Done.getInstance());
    }
    return Behaviors.same();
  }

  private Behavior<Command> complete() {
    Collection<String> silent =
        hosts.entrySet().stream()
            .filter(host -> host.getValue().silence > 0)
            .map(Map.Entry::getKey)
            .sorted()
            .toList();
    if (!silent.isEmpty()) {
      Duration time = client.settings().inspectTimeout().multipliedBy(MAX_SILENCE);
      String silence = Inspection.timeoutText(time);
      return fail(
          new MeshException(
              "world %s: output is missing: %s from host %s"
                  .formatted(where.world(), silence, String.join(", ", silent))));
    }
    return unknown.<Behavior<Command>>map(this::fail).orElseGet(Behaviors::stopped);
  }

  private Behavior<Command> fail(Throwable why) {
    established.completeExceptionally(why);
    terminated.completeExceptionally(why);
    return Behaviors.stopped();
  }

  private Behavior<Command> onStopped() {
    events.ifPresent(stream -> stream.tell(new EventStream.Close()));
    established.complete(Done.getInstance());
    terminated.complete(Done.getInstance());
    return Behaviors.same();
  }
}
