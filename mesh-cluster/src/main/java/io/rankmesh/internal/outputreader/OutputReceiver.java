package io.rankmesh.internal.outputreader;

import akka.Done;
import akka.actor.DeadLetterSuppression;
import akka.actor.typed.ActorRef;
import akka.actor.typed.Behavior;
import akka.actor.typed.PostStop;
import akka.actor.typed.javadsl.ActorContext;
import akka.actor.typed.javadsl.Behaviors;
import io.rankmesh.MeshException;
import io.rankmesh.admin.HostInfo;
import io.rankmesh.admin.ProcHealth;
import io.rankmesh.admin.RankOutput;
import io.rankmesh.admin.SnapshotFilter;
import io.rankmesh.admin.SystemSnapshot;
import io.rankmesh.admin.WorldEvent;
import io.rankmesh.admin.WorldSnapshot;
import io.rankmesh.internal.cache.WorldCache;
import io.rankmesh.internal.client.ControlPlaneClient;
import io.rankmesh.internal.client.WorldSubscription;
import io.rankmesh.internal.concurrent.Futures;
import io.rankmesh.internal.error.Throwables;
import io.rankmesh.internal.membership.NodeActors;
import io.rankmesh.internal.outputreader.HostPoll.Health;
import io.rankmesh.internal.outputreader.HostPoll.State;
import io.rankmesh.internal.protocol.OutputBatch;
import io.rankmesh.internal.settings.MeshProps;
import io.rankmesh.internal.time.Timers;
import io.rankmesh.protocol.host.HostMessage.ReadOutput;
import io.rankmesh.protocol.host.HostMessage.ReadOutput.Mode;
import io.rankmesh.topology.ProcId;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ThreadLocalRandom;
import java.util.function.Consumer;

/**
 * Long-polls hosts for output, with one request per host at a time, and passes it to a consumer.
 * The control plane only tells it which hosts exist, so output keeps arriving during an outage.
 */
final class OutputReceiver {
  /** Number of batches that wait for the consumer before a host that replies is paused. */
  private static final int MAX_BACKLOG = 4;

  private final ActorContext<Command> context;
  private final ControlPlaneClient client;
  private final OutputScope scope;
  private final ConsumerThread consumer;
  private final CompletableFuture<Done> established;
  private final CompletableFuture<Boolean> ended;
  private final ActorRef<OutputBatch> replyTo;
  private final Duration retryInterval;
  private final long patience; // the number of retries to wait for a silent host
  private final Map<String, HostPoll> hosts = new HashMap<>();
  private final Map<Long, HostPoll> subscriptions = new HashMap<>();
  private final Set<String> silentHosts = new TreeSet<>();
  private final Map<ProcId, RankOutput> unreported = new TreeMap<>();
  private Optional<MeshException> unknownWorld = Optional.empty();
  private int backlog;
  private int searches;
  private int retriesForLastSearch;
  private boolean mustSearch;
  private boolean isDraining;

  sealed interface Command extends DeadLetterSuppression {}

  /** Ends the subscription after the last output of the procs that have been started. */
  record Drain() implements Command {}

  record Close() implements Command {}

  private record Replied(OutputBatch batch) implements Command {}

  private record Consumed(Optional<Throwable> failure) implements Command {}

  private record Retry() implements Command {}

  private record Found(Optional<SystemSnapshot> state) implements Command {}

  private record Updated(WorldCache.Applied update) implements Command {}

  private record ControlPlaneLost(MeshException error) implements Command {}

  private record Feed(ActorRef<Command> receiver) implements WorldSubscription.Listener {
    @Override
    public void onUpdate(WorldCache.Applied update) {
      receiver.tell(new Updated(update));
    }

    @Override
    public void onEnded(Optional<MeshException> outage) {
      outage.ifPresent(error -> receiver.tell(new ControlPlaneLost(error)));
    }
  }

  private OutputReceiver(
      ActorContext<Command> context,
      ControlPlaneClient client,
      OutputScope scope,
      Consumer<RankOutput> consumer,
      CompletableFuture<Done> established,
      CompletableFuture<Boolean> ended) {
    context.setLoggerName(OutputFeed.class);
    this.context = context;
    this.client = client;
    this.scope = scope;
    this.consumer = new ConsumerThread(consumer);
    this.established = established;
    this.ended = ended;
    this.replyTo = context.messageAdapter(OutputBatch.class, Replied::new);
    this.retryInterval = client.settings().retryInterval();
    this.patience = scope.patience(client.settings()).dividedBy(retryInterval);
  }

  /**
   * Creates the actor that passes the output in {@code scope} to the consumer.
   *
   * @param state a recent snapshot of all worlds
   * @param ended completes with true after the last output, and with false if it is closed earlier
   */
  static Behavior<Command> create(
      ControlPlaneClient client,
      OutputScope scope,
      SystemSnapshot state,
      Consumer<RankOutput> consumer,
      CompletableFuture<Done> established,
      CompletableFuture<Boolean> ended) {
    return Behaviors.setup(context ->
        Timers.withTimers(timers -> {
          timers.startTimerWithFixedDelay(new Retry(), client.settings().retryInterval());
          return new OutputReceiver(context, client, scope, consumer, established, ended)
              .start(state);
        }));
  }

  private Behavior<Command> start(SystemSnapshot state) {
    if (scope.worlds(state).isEmpty()) {
      unknownWorld = scope.world().map(world -> scope.noOutput(world, state, client.commands()));
    }
    unreported.putAll(scope.lostUnlessReported(state));
    isDraining = !scope.follows() || unknownWorld.isPresent();
    if (!isDraining) {
      context.spawnAnonymous(
          WorldSubscription.create(client, scope.filter(), new Feed(context.getSelf())),
          MeshProps.SAME_AS_PARENT);
    }
    searches++;
    context.getSelf().tell(new Found(Optional.of(state)));
    return Behaviors.receive(Command.class)
        .onMessage(Replied.class, replied -> onBatch(replied.batch()))
        .onMessage(Consumed.class, this::onConsumed)
        .onMessage(Retry.class, retry -> onRetry())
        .onMessage(Found.class, this::onFound)
        .onMessage(Updated.class, this::onUpdated)
        .onMessage(ControlPlaneLost.class, lost -> fail(lost.error()))
        .onMessage(Drain.class, drain -> onDrain())
        .onMessage(Close.class, close -> Behaviors.stopped())
        .onSignal(PostStop.class, stopped -> onStopped())
        .build();
  }

  // Reading

  private void request(HostPoll host) {
    Mode reading = isDraining ? Mode.FINISH : Mode.FOLLOW;
    send(
        host,
        switch (host.state()) {
          case READING -> reading;
          case PAUSED -> Mode.PAUSE;
          case DONE -> Mode.CLOSE;
        });
  }

  private void send(HostPoll host, Mode mode) {
    Duration timeout = retryInterval.dividedBy(2);
    NodeActors.hostAgent(client.system(), host.node())
        .tell(
            new ReadOutput(
                host.subscription(), scope.selection(), host.sequence(), mode, timeout, replyTo));
  }

  private List<HostPoll> unfinishedHosts() {
    return hosts.values().stream().filter(host -> host.state() != State.DONE).toList();
  }

  private Behavior<Command> onBatch(OutputBatch batch) {
    HostPoll host = subscriptions.get(batch.subscription());
    if (host == null || !host.awaits(batch)) {
      return Behaviors.same();
    }
    List<RankOutput> output = host.onBatch(batch);
    batch.begun().forEach(begun -> unreported.remove(begun.id()));
    deliver(output);
    if (!output.isEmpty() && backlog >= MAX_BACKLOG && host.state() == State.READING) {
      host.pause();
    }
    request(host);
    return progress();
  }

  private void deliver(List<RankOutput> output) {
    if (!output.isEmpty()) {
      unknownWorld = Optional.empty();
      output.forEach(event -> unreported.remove(event.proc()));
      backlog++;
      consumer
          .deliver(output)
          .whenComplete((done, failure) ->
              context.getSelf().tell(new Consumed(Optional.ofNullable(failure))));
    }
  }

  private Behavior<Command> onConsumed(Consumed consumed) {
    if (consumed.failure().isPresent()) {
      Throwable failure = consumed.failure().get();
      return fail(Throwables.unwrap(failure));
    }
    if (--backlog == MAX_BACKLOG - 1) {
      for (HostPoll host : hosts.values()) {
        if (host.state() == State.PAUSED) {
          host.resume();
          request(host);
        }
      }
    }
    return progress();
  }

  private Behavior<Command> onRetry() {
    for (HostPoll host : unfinishedHosts()) {
      host.onRetry();
      mustSearch |= host.silence() > 1;
      poll(host);
    }
    if (mustSearch && searches == 0) {
      search();
    }
    retriesForLastSearch = Math.max(0, retriesForLastSearch - 1);
    return progress();
  }

  private void poll(HostPoll host) {
    if (host.isLost(isDraining, patience)) {
      giveUp(host);
    } else {
      request(host);
    }
  }

  private void giveUp(HostPoll host) {
    if (!host.isUpToDate() && host.unfinished().isEmpty()) {
      context
          .getLog()
          .warn("host {} does not reply; if it has output, that is missing", host.node());
    }
    deliver(host.giveUp());
    if (host.health() == Health.REMOVED) { // forget the host, because a new one may use its address
      hosts.remove(host.node());
      subscriptions.remove(host.subscription());
    } else {
      silentHosts.add(host.node());
    }
  }

  // Finding hosts

  private HostPoll host(String node) {
    if (!hosts.containsKey(node)) {
      HostPoll host = new HostPoll(node, ThreadLocalRandom.current().nextLong());
      hosts.put(node, host);
      subscriptions.put(host.subscription(), host);
      request(host);
    }
    return hosts.get(node);
  }

  private void search() {
    mustSearch = false;
    searches++;
    Futures.attempt(client.snapshot(SnapshotFilter.all()))
        .thenAccept(state -> context.getSelf().tell(new Found(state)));
  }

  private Behavior<Command> onFound(Found found) {
    searches--;
    found.state().ifPresentOrElse(this::onState, () -> mustSearch = true);
    return progress();
  }

  private void onState(SystemSnapshot state) {
    Set<String> members = OutputScope.members(state);
    scope.hosts(state).filter(members::contains).forEach(this::host);
    for (HostPoll host : hosts.values()) {
      if (!members.contains(host.node())) {
        host.health(Health.REMOVED);
      }
    }
    for (WorldSnapshot world : scope.worlds(state)) {
      mustSearch |= !world.pending().isEmpty(); // ranks may print before they join
      expectRanks(world);
    }
  }

  /**
   * Records which ranks each host runs, so that their output is reported as lost if the host falls
   * silent.
   */
  private void expectRanks(WorldSnapshot world) {
    Map<ProcId, Long> starts = new HashMap<>();
    world.procs().forEach(joined -> starts.put(joined.proc(), joined.incarnation().number()));
    for (HostInfo placed : world.hosts()) {
      HostPoll host = hosts.get(placed.node());
      if (host != null && host.state() != State.DONE) {
        placed.ranks().stream()
            .mapToObj(world.world()::proc)
            .filter(scope::includes)
            .forEach(proc -> host.onPlaced(proc, Optional.ofNullable(starts.get(proc))));
      }
    }
  }

  private void expect(HostPoll host, ProcId proc) {
    if (scope.includes(proc)) {
      host.expect(proc);
    }
  }

  private Behavior<Command> onUpdated(Updated updated) {
    updated.update().events().forEach(this::onEvent);
    return Behaviors.same();
  }

  private void onEvent(WorldEvent event) {
    switch (event) {
      case WorldEvent.ProcJoined joined -> onJoined(joined);
      case WorldEvent.ProcUnreachable silent -> onSilent(silent.proc(), Health.UNREACHABLE);
      case WorldEvent.ProcLost lost when lost.health() instanceof ProcHealth.Expired ->
          onSilent(lost.proc(), Health.REMOVED);
      default -> {}
    }
    mustSearch |= !(event instanceof WorldEvent.ActorFailed);
    if (scope.world().isPresent() && isEndOfWorld(event)) {
      onDrain();
    }
  }

  private void onSilent(ProcId proc, Health health) {
    hosts.values().stream()
        .filter(host -> host.silence() > 0 && host.unfinished().contains(proc))
        .forEach(host -> host.health(health));
  }

  /**
   * Records that output is expected from a new proc, if it has the address of a known host. A JVM
   * proc has its own address, so {@link #search} must find its host.
   */
  private void onJoined(WorldEvent.ProcJoined joined) {
    if (hosts.containsKey(joined.node())) {
      expect(hosts.get(joined.node()), joined.proc());
    }
  }

  private static boolean isEndOfWorld(WorldEvent event) {
    return event instanceof WorldEvent.Current current
        ? current.snapshot().worlds().stream().allMatch(world -> world.status().isOver())
        : event instanceof WorldEvent.Completed
            || event instanceof WorldEvent.Failed
            || event instanceof WorldEvent.Stopped
            || event instanceof WorldEvent.Evicted;
  }

  // Ending

  /**
   * Starts to read the remaining output before the subscription ends. Also looks briefly for hosts
   * that have joined recently.
   */
  private Behavior<Command> onDrain() {
    if (!isDraining) {
      isDraining = true;
      retriesForLastSearch = HostPoll.MIN_SILENCE;
      search();
      unfinishedHosts().forEach(this::poll);
    }
    return Behaviors.same();
  }

  private Behavior<Command> progress() {
    boolean isSearching = searches > 0 && retriesForLastSearch > 0;
    if (isDraining && !isSearching && backlog == 0 && unfinishedHosts().isEmpty()) {
      return complete();
    }
    // An output reader need not wait for the hosts' replies, because they keep its output.
    if (!established.isDone()
        && (scope.world().isEmpty()
            || hosts.values().stream().allMatch(host -> host.hasReplied() || host.silence() > 0))) {
      established.complete(Done.getInstance());
    }
    return Behaviors.same();
  }

  private Behavior<Command> complete() {
    if (!unreported.isEmpty() && unknownWorld.isEmpty() && silentHosts.isEmpty()) {
      deliver(List.copyOf(unreported.values()));
      return Behaviors.same();
    }
    if (scope.world().isPresent() && !silentHosts.isEmpty()) {
      return fail(
          new MeshException(
              "world %s: output is missing: no reply from host %s"
                  .formatted(scope.world().get(), String.join(", ", silentHosts))));
    }
    if (unknownWorld.isPresent()) {
      return fail(unknownWorld.get());
    }
    ended.complete(true);
    return Behaviors.stopped();
  }

  private Behavior<Command> fail(Throwable why) {
    established.completeExceptionally(why);
    ended.completeExceptionally(why);
    return Behaviors.stopped();
  }

  private Behavior<Command> onStopped() {
    consumer.close();
    unfinishedHosts().forEach(host -> send(host, Mode.CLOSE));

    established.complete(Done.getInstance());
    ended.complete(false);
    return Behaviors.same();
  }
}
