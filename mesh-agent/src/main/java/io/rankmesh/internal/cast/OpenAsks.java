package io.rankmesh.internal.cast;

import akka.actor.typed.ActorSystem;
import io.rankmesh.actor.FailureKind;
import io.rankmesh.actor.UndeliverableReason;
import io.rankmesh.actor.UndeliverableReason.ProcLost;
import io.rankmesh.admin.AskProgress;
import io.rankmesh.internal.link.Links;
import io.rankmesh.internal.link.core.Target;
import io.rankmesh.internal.proc.core.ActorLedger;
import io.rankmesh.protocol.cast.CastAsk;
import io.rankmesh.protocol.cast.CastEnvelope;
import io.rankmesh.protocol.cast.CastId;
import io.rankmesh.protocol.cast.Replies;
import io.rankmesh.protocol.cast.Replies.Failure;
import io.rankmesh.protocol.time.AwakeClock;
import io.rankmesh.protocol.wire.PayloadCodec;
import io.rankmesh.topology.ActorId;
import io.rankmesh.topology.ValueOverlay;
import io.rankmesh.topology.WorldId;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.stream.Stream;

/** The asks whose replies this node collects. Thread-safe. */
final class OpenAsks {
  /** The lane of failures, which must not wait for replies. */
  private static final String FAILURES = Target.lane(WorldId.SYSTEM, "asks");

  /** Number of asks whose reply times are kept. */
  private static final int TIMES_KEPT = 64;

  private final Links links;
  final PayloadCodec codec;
  final ReplyRefs refs;
  final Executor serializers;
  private final Map<CastId, ReplyCollector> collectors = new ConcurrentHashMap<>();
  private final Deque<ReplyTimes> latest = new ArrayDeque<>(); // guarded by itself

  OpenAsks(ActorSystem<?> system) {
    this.links = Links.get(system);
    this.codec = new PayloadCodec(system);
    this.refs = ReplyRefs.get(system);
    this.serializers = system.dispatchers().lookup(Links.SERIALIZATION_DISPATCHER);
  }

  /**
   * Starts to collect the replies to a cast. Returns empty if it is not an ask.
   *
   * @param messages the deserialized messages of the envelope
   * @throws IllegalArgumentException if a message has no component for the reply reference
   */
  Optional<ReplyCollector> collect(CastEnvelope envelope, Members members, List<?> messages) {
    return envelope
        .ask()
        .map(
            ask -> {
              messages.forEach(message -> Template.check(message, ask));
              ReplyCollector collector =
                  new ReplyCollector(this, envelope, members, messages.get(0).getClass());
              collector.open();
              collectors.put(envelope.id(), collector);
              return collector;
            });
  }

  void remove(CastId id, ReplyCollector closed) {
    collectors.remove(id, closed);
  }

  /** Returns the failure of a member that cannot receive the request. */
  static Failure undeliverable(UndeliverableReason why) {
    return new Failure(
        isPlanned(why) ? FailureKind.STOPPED_ON_REQUEST : FailureKind.UNDELIVERABLE,
        "the request could not be delivered: " + why);
  }

  /** Returns whether a member is missing because its proc was stopped on request. */
  static boolean isPlanned(UndeliverableReason why) {
    return why instanceof ProcLost lost && lost.isPlanned();
  }

  /** Sends replies to the caller. If the link returns them, their members fail. */
  void send(CastAsk ask, Replies replies) {
    links.tell(ask.replyTo(), replies, ask.lane(), (message, why) -> reportLoss(ask, replies, why));
  }

  /**
   * The link may return the report for the same reason as the replies, such as a full queue. The
   * report then bypasses the link.
   */
  private void reportLoss(CastAsk ask, Replies replies, UndeliverableReason why) {
    Failure lost = new Failure(FailureKind.REPLY_LOST, "its reply could not be delivered: " + why);
    Replies report =
        new Replies(
            List.of(), ValueOverlay.filled(replies.replied(), lost).merge(replies.failures()));
    links.tell(ask.replyTo(), report, FAILURES, (message, again) -> ask.replyTo().tell(report));
  }

  /** Checks all collectors. Called by one thread at a time. */
  void tick(long now) {
    collectors.values().forEach(collector -> collector.tick(now));
  }

  boolean awaits(ActorId member) {
    return collectors.values().stream().anyMatch(open -> open.awaits(member));
  }

  boolean isFlushed() {
    return collectors.values().stream().allMatch(ReplyCollector::isFlushed);
  }

  boolean isEmpty() {
    return collectors.isEmpty();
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
