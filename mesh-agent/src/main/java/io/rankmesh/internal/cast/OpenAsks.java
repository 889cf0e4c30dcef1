package io.rankmesh.internal.cast;

import akka.actor.typed.ActorRef;
import akka.actor.typed.ActorSystem;
import io.rankmesh.actor.FailureKind;
import io.rankmesh.actor.Reducer;
import io.rankmesh.actor.UndeliverableReason;
import io.rankmesh.actor.UndeliverableReason.ProcLost;
import io.rankmesh.actor.UndeliverableReason.Restarting;
import io.rankmesh.admin.AskProgress;
import io.rankmesh.internal.cast.Transfers.Transfer;
import io.rankmesh.internal.link.Links;
import io.rankmesh.internal.link.core.Target;
import io.rankmesh.internal.proc.core.ActorLedger;
import io.rankmesh.protocol.cast.CastAsk;
import io.rankmesh.protocol.cast.CastEnvelope;
import io.rankmesh.protocol.cast.CastId;
import io.rankmesh.protocol.cast.CastReply;
import io.rankmesh.protocol.cast.CastReply.Failure;
import io.rankmesh.protocol.cast.CastReply.Replies;
import io.rankmesh.protocol.time.AwakeClock;
import io.rankmesh.protocol.wire.PayloadCodec;
import io.rankmesh.topology.ActorId;
import io.rankmesh.topology.RankSet;
import io.rankmesh.topology.WorldId;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/** The asks that this node transfers, or whose replies it collects. Thread-safe. */
final class OpenAsks {
  /** The lane of progress notices, confirmations and failures, which must not wait for replies. */
  private static final String NOTICES = Target.lane(WorldId.SYSTEM, "asks");

  /** Number of asks whose reply times are kept. */
  private static final int TIMES_KEPT = 64;

  final Links links;
  final PayloadCodec codec;
  final ReplyRefs refs;
  final Transfers transfers;
  final Executor serializers;
  private final Map<CastId, ReplyCollector> collectors = new ConcurrentHashMap<>();
  private final Deque<ReplyTimes> latest = new ArrayDeque<>(); // guarded by itself

  /**
   * Creates the state of a node without asks.
   *
   * @param startTicks ensures that {@link #tick} is called periodically until nothing is open
   */
  OpenAsks(ActorSystem<?> system, Runnable startTicks) {
    this.links = Links.get(system);
    this.codec = new PayloadCodec(system);
    this.refs = ReplyRefs.get(system);
    this.transfers = new Transfers(links.settings(), startTicks);
    this.serializers = system.dispatchers().lookup(Links.SERIALIZATION_DISPATCHER);
  }

  /**
   * Deserializes the reducer of a cast, if it has one. Like the messages, it may be large.
   *
   * @throws IllegalArgumentException if it cannot be deserialized
   */
  Optional<Reducer<?>> readReducer(CastEnvelope envelope) {
    return envelope
        .ask()
        .flatMap(CastAsk::reducer)
        .map(payload -> codec.decode(payload, Reducer.class));
  }

  /**
   * Starts to collect the replies to a cast. Returns empty if it is not an ask, or if no replies
   * pass through this node.
   *
   * @param messages the deserialized messages of the envelope
   * @param reducer the result of {@link #readReducer}
   * @throws IllegalArgumentException if a message has no component for the reply reference
   */
  Optional<ReplyCollector> collect(
      CastEnvelope envelope, Members members, List<?> messages, Optional<Reducer<?>> reducer) {
    return envelope
        .ask()
        .filter(ask -> members.ranks().length > 0 || ask.reducer().isPresent())
        .map(
            ask -> {
              messages.forEach(message -> Template.check(message, ask));
              ReplyCollector collector =
                  new ReplyCollector(this, envelope, members, messages.get(0).getClass(), reducer);
              collector.open();
              collectors.put(envelope.id(), collector);
              return collector;
            });
  }

  void remove(CastId id, ReplyCollector closed) {
    collectors.remove(id, closed);
  }

  /** Starts the transfer of a cast, if it is an ask, to the members in its envelope and below. */
  Optional<Transfer> startTransfer(CastEnvelope cast) {
    return cast.ask()
        .map(ask -> transfers.start(ask, AwakeClock.nanos(), () -> onMoved(cast, ask)));
  }

  private void onMoved(CastEnvelope request, CastAsk ask) {
    reportProgress(ask, request.subtreePositions());
    collector(request.id()).ifPresent(ReplyCollector::extend);
  }

  /** Stops waiting for the members on a node that a request did not reach, or may not have. */
  void onReturned(CastEnvelope request) {
    collector(request.id()).ifPresent(collector -> collector.stopWaitingFor(request.positions()));
  }

  /** Returns the failure of a member that cannot receive the request. */
  static Failure undeliverable(UndeliverableReason why) {
    return new Failure(
        isPlanned(why) ? FailureKind.STOPPED_ON_REQUEST : FailureKind.UNDELIVERABLE,
        "the request could not be delivered: " + why);
  }

  /** Returns whether a member is missing because its proc was stopped on request. */
  static boolean isPlanned(UndeliverableReason why) {
    return why instanceof Restarting || why instanceof ProcLost lost && lost.isPlanned();
  }

  private Optional<ReplyCollector> collector(CastId id) {
    return Optional.ofNullable(collectors.get(id));
  }

  void reportProgress(CastAsk ask, IntStream ranks) {
    notify(ask.replyTo(), new CastReply.Progress(RankSet.of(ranks)));
  }

  /**
   * Reports failures to the caller. The link may return the report for the reason that caused them,
   * such as a full queue; then it bypasses the link.
   */
  void reportFailures(CastAsk ask, Replies failures) {
    links.tell(ask.replyTo(), failures, NOTICES, (report, why) -> ask.replyTo().tell(failures));
  }

  /** Sends a small message whose loss is harmless. */
  <T> void notify(ActorRef<T> to, T notice) {
    links.tell(to, notice, NOTICES, (returned, why) -> {});
  }

  /** Checks all transfers and collectors. Called by one thread at a time. */
  void tick(long now) {
    transfers.tick();
    collectors.values().forEach(collector -> collector.tick(now));
  }

  boolean awaits(ActorId member, long timeoutNanos) {
    return collectors.values().stream().anyMatch(open -> open.awaits(member, timeoutNanos));
  }

  boolean isFlushed() {
    return collectors.values().stream().allMatch(ReplyCollector::isFlushed);
  }

  boolean isEmpty() {
    return collectors.isEmpty() && transfers.isEmpty();
  }

  /**
   * Keeps the reply times of an ask that has completed or was abandoned, unless it is to agents.
   */
  void keep(ReplyTimes times) {
    if (isToAgents(times)) {
      return;
    }
    synchronized (latest) {
      latest.addLast(times);
      if (latest.size() > TIMES_KEPT) {
        latest.removeFirst();
      }
    }
  }

  /** Supervision asks the agents periodically, which would displace the asks of users. */
  private static boolean isToAgents(ReplyTimes times) {
    return times.actor().equals(ActorLedger.AGENT);
  }

  /** Returns the open asks to a world's actors on this node, and the most recent closed ones. */
  List<AskProgress> progress(WorldId world) {
    List<ReplyTimes> closed;
    synchronized (latest) {
      closed = List.copyOf(latest);
    }
    long now = AwakeClock.nanos();
    return Stream.concat(
            closed.stream()
                .filter(times -> times.world().equals(world))
                .map(times -> times.progress(false, now)),
            collectors.values().stream()
                .flatMap(open -> open.progress().stream())
                .filter(times -> times.world().equals(world) && !isToAgents(times))
                .map(times -> times.progress(true, now)))
        .toList();
  }
}
