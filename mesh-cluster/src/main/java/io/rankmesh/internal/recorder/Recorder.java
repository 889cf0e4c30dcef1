package io.rankmesh.internal.recorder;

import akka.actor.typed.ActorRef;
import akka.actor.typed.Behavior;
import akka.actor.typed.SupervisorStrategy;
import akka.actor.typed.javadsl.ActorContext;
import akka.actor.typed.javadsl.Behaviors;
import akka.cluster.ClusterEvent.CurrentClusterState;
import akka.cluster.Member;
import akka.cluster.MemberStatus;
import akka.cluster.typed.Cluster;
import io.rankmesh.MeshRoles;
import io.rankmesh.admin.WorldEvent;
import io.rankmesh.admin.WorldSnapshot;
import io.rankmesh.internal.cache.WorldCache;
import io.rankmesh.internal.cache.WorldDiff;
import io.rankmesh.internal.concurrent.Futures;
import io.rankmesh.internal.controlplane.LargeReplies;
import io.rankmesh.internal.link.LinkTransport;
import io.rankmesh.internal.membership.NodeActors;
import io.rankmesh.internal.protocol.Notification.ForRecorder;
import io.rankmesh.internal.protocol.Notification.LastState;
import io.rankmesh.internal.protocol.Timeouts;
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
 * of their ranks, and answers queries from it. The control plane never waits for it. {@link
 * RecorderFeed} starts it, and sends it the events and queries.
 */
final class Recorder {
  /** The timeout of a request to a host, in sample intervals. */
  private static final int SILENT_INTERVALS = 5;

  private static final Set<MemberStatus> UP = Set.of(MemberStatus.up(), MemberStatus.weaklyUp());

  private final ActorContext<Command> context;
  private final LargeReplies replies;
  private final MeshHistory history;
  private final SamplingRounds rounds;
  private boolean hasWarned;

  sealed interface Command {}

  record Updated(WorldCache.Applied update) implements Command {}

  record Forwarded(ForRecorder message) implements Command {}

  /** Begins a round of sampling. Sent by the recorder's timer. */
  private record Sample(Duration interval) implements Command {}

  private record HostReplied(String host, Optional<HostUsage> usage) implements Command {}

  private Recorder(
      ActorContext<Command> context,
      Timers<Command> timers,
      HistorySettings settings,
      List<WorldSnapshot> existing) {
    context.setLoggerName(Recorder.class);
    this.context = context;
    this.replies = new LargeReplies(LinkTransport.get(context.getSystem()));
    this.history = new MeshHistory(settings, this::onDiscarded);
    this.rounds = new SamplingRounds(worlds -> history.sample(WallClock.now(), worlds));
    history.observe(WallClock.now(), existing);
    settings
        .sampleInterval()
        .ifPresent(interval -> timers.startTimerWithFixedDelay(new Sample(interval), interval));
  }

  /** Returns the behaviour of a recorder whose history begins with these worlds. */
  static Behavior<Command> create(HistorySettings settings, List<WorldSnapshot> existing) {
    Behavior<Command> behavior =
        Behaviors.setup(context ->
            Timers.withTimers(
                timers -> new Recorder(context, timers, settings, existing).running()));
    return Behaviors.supervise(behavior).onFailure(SupervisorStrategy.resume());
  }

  private Behavior<Command> running() {
    return Behaviors.receive(Command.class)
        .onMessage(Updated.class, updated -> onUpdate(updated.update(), WallClock.now()))
        .onMessage(Forwarded.class, forwarded -> onForwarded(forwarded.message()))
        .onMessage(Sample.class, sample -> onSample(sample.interval()))
        .onMessage(HostReplied.class, this::onHostReplied)
        .build();
  }

  /** Adds an update to the history: first its events, and then its full snapshot, if it has one. */
  private Behavior<Command> onUpdate(WorldCache.Applied update, Instant now) {
    List<WorldEvent.Change> changes = update.changes();
    if (!update.isFirst()) {
      changes.forEach(change -> history.record(now, change));
      update.diffs().stream()
          .filter(WorldDiff::changesShards)
          .forEach(diff -> history.reshape(diff.after().summary()));
    }
    update.state().ifPresent(state -> history.observe(now, state.worlds()));
    if (changes.stream().anyMatch(WorldEvent.ProcJoined.class::isInstance)) {
      rounds.rankJoined();
    }
    return Behaviors.same();
  }

  private Behavior<Command> onForwarded(ForRecorder message) {
    switch (message) {
      case LastState last -> history.recordLastState(WallClock.now(), last);
      case ReportResult result ->
          history.jobEnded(WallClock.now(), result.world().name(), result.failure());
      case MarkFailed request -> history.markFailed(request.id(), request.cause());
      case ReadHistory request -> {
        if (!replies.confirmIfInTransit(request.replyTo())) {
          replies.send(request.replyTo(), history.answer(request.query()));
        }
      }
      default -> {}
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
