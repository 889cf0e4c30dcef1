package io.rankmesh.internal.recorder;

import akka.actor.typed.ActorRef;
import akka.actor.typed.Behavior;
import akka.actor.typed.SupervisorStrategy;
import akka.actor.typed.javadsl.ActorContext;
import akka.actor.typed.javadsl.Behaviors;
import akka.cluster.ClusterEvent.CurrentClusterState;
import akka.cluster.ClusterEvent.MemberEvent;
import akka.cluster.Member;
import akka.cluster.MemberStatus;
import akka.cluster.typed.Cluster;
import akka.cluster.typed.Subscribe;
import io.rankmesh.MeshRoles;
import io.rankmesh.admin.SnapshotFilter;
import io.rankmesh.admin.WorldEvent;
import io.rankmesh.internal.cache.WorldCache;
import io.rankmesh.internal.client.ControlPlaneClient;
import io.rankmesh.internal.client.WorldSubscription;
import io.rankmesh.internal.concurrent.Futures;
import io.rankmesh.internal.controlplane.LargeReplies;
import io.rankmesh.internal.link.LinkTransport;
import io.rankmesh.internal.membership.NodeActors;
import io.rankmesh.internal.protocol.Notification.ForRecorder;
import io.rankmesh.internal.protocol.Notification.LastState;
import io.rankmesh.internal.protocol.Timeouts;
import io.rankmesh.internal.settings.MeshProps;
import io.rankmesh.internal.time.Timers;
import io.rankmesh.internal.time.WallClock;
import io.rankmesh.protocol.host.HostMessage;
import io.rankmesh.protocol.host.HostMessage.HostUsage;
import io.rankmesh.protocol.system.SystemMessage.MarkFailed;
import io.rankmesh.protocol.system.SystemMessage.ReadHistory;
import io.rankmesh.protocol.system.SystemMessage.ReportResult;
import io.rankmesh.topology.WorldId;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.StreamSupport;

/**
 * Feeds the {@link MeshHistory} of a control plane node with the events of all worlds and the usage
 * of their ranks, and answers queries from it. The control plane never waits for it.
 */
public final class Recorder {
  /** The name of this system actor. */
  public static final String NAME = "mesh-recorder";

  /** The timeout of a request to a host, in sample intervals. */
  private static final int SILENT_INTERVALS = 5;

  private static final Set<MemberStatus> UP = Set.of(MemberStatus.up(), MemberStatus.weaklyUp());

  private final ActorContext<Command> context;
  private final ActorRef<WorldSubscription.Command> subscription;
  private final LargeReplies replies;
  private final MeshHistory history;
  private final SamplingRounds rounds;
  private boolean hasWarned;

  private sealed interface Command {}

  private record Updated(WorldCache.Applied update) implements Command {}

  private record MemberChanged(MemberEvent event) implements Command {}

  private record Forwarded(ForRecorder message) implements Command {}

  /** Begins a round of sampling. Sent by the recorder's timer. */
  private record Sample(Duration interval) implements Command {}

  private record HostReplied(String host, Optional<HostUsage> usage) implements Command {}

  private record Feed(ActorRef<Command> self, ActorRef<ForRecorder> adapter)
      implements WorldSubscription.Listener {
    @Override
    public void onUpdate(WorldCache.Applied update) {
      self.tell(new Updated(update));
    }

    @Override
    public Optional<ActorRef<ForRecorder>> recorder() {
      return Optional.of(adapter);
    }
  }

  private Recorder(
      ActorContext<Command> context,
      Timers<Command> timers,
      ControlPlaneClient client,
      HistorySettings settings) {
    context.setLoggerName(Recorder.class);
    // An adapter shares the mailbox of its actor, so updates and queries arrive in order.
    Feed feed =
        new Feed(context.getSelf(), context.messageAdapter(ForRecorder.class, Forwarded::new));
    this.context = context;
    this.subscription =
        context.spawnAnonymous(
            WorldSubscription.create(client, SnapshotFilter.all(), feed), MeshProps.SAME_AS_PARENT);
    this.replies = new LargeReplies(LinkTransport.get(client.system()));
    this.history = new MeshHistory(settings, this::onDiscarded);
    this.rounds = new SamplingRounds(worlds -> history.sample(WallClock.now(), worlds));
    Cluster.get(client.system())
        .subscriptions()
        .tell(
            Subscribe.create(
                context.messageAdapter(MemberEvent.class, MemberChanged::new), MemberEvent.class));
    settings
        .sampleInterval()
        .ifPresent(interval -> timers.startTimerWithFixedDelay(new Sample(interval), interval));
  }

  /**
   * Starts the recorder of this node.
   *
   * @throws IllegalArgumentException if a value in {@code mesh.history} is invalid; names its path
   */
  public static void start(ControlPlaneClient client) {
    HistorySettings settings = HistorySettings.from(client.system().settings().config());
    Behavior<Command> behavior =
        Behaviors.setup(
            context ->
                Timers.withTimers(
                    timers -> new Recorder(context, timers, client, settings).running()));
    client
        .system()
        .systemActorOf(
            Behaviors.supervise(behavior).onFailure(SupervisorStrategy.resume()),
            NAME,
            MeshProps.on("mesh.recorder-dispatcher"));
  }

  private Behavior<Command> running() {
    return Behaviors.receive(Command.class)
        .onMessage(Updated.class, updated -> onUpdate(updated.update(), WallClock.now()))
        .onMessage(MemberChanged.class, changed -> onMember(changed.event().member()))
        .onMessage(Forwarded.class, forwarded -> onForwarded(forwarded.message()))
        .onMessage(Sample.class, sample -> onSample(sample.interval()))
        .onMessage(HostReplied.class, this::onHostReplied)
        .build();
  }

  /**
   * Renews the subscription when the membership of a control plane node changes. After a takeover,
   * the recorder could otherwise miss short jobs.
   */
  private Behavior<Command> onMember(Member member) {
    if (member.hasRole(MeshRoles.SYSTEM)) {
      subscription.tell(new WorldSubscription.Renew());
    }
    return Behaviors.same();
  }

  /** Adds an update to the history: first its events, and then its full snapshot, if it has one. */
  private Behavior<Command> onUpdate(WorldCache.Applied update, Instant now) {
    List<WorldEvent.Change> changes = update.changes();
    if (!update.isFirst()) {
      changes.forEach(change -> history.record(now, change));
    }
    update.state().ifPresent(state -> history.observe(now, state.worlds()));
    if (changes.stream().anyMatch(WorldEvent.ProcJoined.class::isInstance)) {
      rounds.rankJoined();
    }
    return Behaviors.same();
  }

  private Behavior<Command> onForwarded(ForRecorder message) {
    if (message instanceof LastState last) {
      history.recordLastState(WallClock.now(), last);
    } else if (message instanceof ReportResult result) {
      history.jobEnded(WallClock.now(), result.world().name(), result.failure());
    } else if (message instanceof MarkFailed request) {
      history.markFailed(request.id(), request.cause());
    } else if (message instanceof ReadHistory request
        && !replies.confirmIfInTransit(request.replyTo())) {
      replies.send(request.replyTo(), history.answer(request.query()));
    }
    return Behaviors.same();
  }

  /**
   * Asks the hosts for their usage. A host may reuse a sample that it took for another recorder,
   * but not the one of the previous round.
   */
  private Behavior<Command> onSample(Duration interval) {
    Duration maxAge = interval.multipliedBy(3).dividedBy(4);
    for (String host : rounds.begin(hosts())) {
      ActorRef<Command> self = context.getSelf();
      Futures.attempt(
              NodeActors.hostAgent(context.getSystem(), host)
                  .<HostUsage>ask(
                      replyTo -> new HostMessage.ReadUsage(maxAge, replyTo),
                      Timeouts.limited(interval.multipliedBy(SILENT_INTERVALS))))
          .thenAccept(usage -> self.tell(new HostReplied(host, usage)));
    }
    return Behaviors.same();
  }

  /** Returns the addresses of the hosts that are up and reachable. */
  private List<String> hosts() {
    CurrentClusterState state = Cluster.get(context.getSystem()).state();
    Set<Member> unreachable = state.getUnreachable();
    return StreamSupport.stream(state.getMembers().spliterator(), false)
        .filter(member -> member.hasRole(MeshRoles.HOST) && !unreachable.contains(member))
        .filter(member -> UP.contains(member.status()))
        .map(member -> member.address().toString())
        .toList();
  }

  private Behavior<Command> onHostReplied(HostReplied reply) {
    rounds.replied(reply.host(), reply.usage());
    return Behaviors.same();
  }

  private void onDiscarded(WorldId world) {
    if (!hasWarned) {
      hasWarned = true;
      context
          .getLog()
          .warn(
              "world {}: its timeline was discarded to free memory, and others may follow; raise"
                  + " mesh.history.max-memory",
              world);
    }
  }
}
