package io.rankmesh.internal.messaging;

import akka.actor.typed.ActorSystem;
import akka.actor.typed.Extension;
import akka.actor.typed.ExtensionId;
import io.rankmesh.internal.diagnostics.AskProgress;
import io.rankmesh.internal.link.Links;
import io.rankmesh.internal.settings.Settings;
import io.rankmesh.internal.telemetry.Trace;
import io.rankmesh.internal.telemetry.service.ServiceTelemetry;
import io.rankmesh.internal.time.AwakeClock;
import io.rankmesh.internal.wire.PayloadCodec;
import io.rankmesh.protocol.routing.MessageBody;
import io.rankmesh.protocol.routing.Payload;
import io.rankmesh.topology.ActorId;
import io.rankmesh.topology.WorldId;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.function.Function;
import java.util.function.LongSupplier;

/** The parts of the message path that exist once on each node, and what they share. Thread-safe. */
public final class Router implements Extension {
  /** The sender of casts and asks that do not come from an actor on a proc. */
  public static final ActorId CLIENT = WorldId.SYSTEM.proc(0).actor("client", 0);

  private static final Id ID = new Id();

  final Links links;
  final PayloadCodec codec;
  private final Function<Payload, Object> reader;
  private final ReplyRefs refs;
  private final Replies replies;
  private final AskLog askLog = new AskLog();
  private final ServiceTelemetry telemetry;
  private final Outbox outbox = new Outbox(this);
  private volatile boolean copiesLocalMessages;
  private volatile LongSupplier clock = AwakeClock::nanos;

  private Router(ActorSystem<?> system) {
    Trace.findApiIn(system.dynamicAccess().classLoader());
    this.links = Links.get(system);
    this.codec = new PayloadCodec(system);
    this.reader = payload -> codec.decode(payload, Object.class);
    this.copiesLocalMessages =
        Settings.at(system.settings().config(), "mesh.link").flag("copy-local-messages");
    this.telemetry = ServiceTelemetry.get(system);
    this.refs = new ReplyRefs(system);
    this.replies = new Replies(this, refs);
  }

  public static Router get(ActorSystem<?> system) {
    return ID.apply(system);
  }

  public Links links() {
    return links;
  }

  public PayloadCodec codec() {
    return codec;
  }

  public ReplyRefs refs() {
    return refs;
  }

  public Replies replies() {
    return replies;
  }

  public Outbox outbox() {
    return outbox;
  }

  public ServiceTelemetry telemetry() {
    return telemetry;
  }

  AskLog askLog() {
    return askLog;
  }

  /** Returns which actors of a world on this node have replied to the open and the latest asks. */
  public List<AskProgress> progress(WorldId world) {
    long now = nanos();
    return askLog.progress(
        world,
        refs.handlers(Request.class)
            .filter(request -> request.isOpen() && !request.isOverdue(now))
            .map(request -> request.logged)
            .toList(),
        now);
  }

  /**
   * Returns the time by which messages expire, both at their senders and at their receivers. It
   * advances at most as fast as the ActorSystem's scheduler.
   */
  public long nanos() {
    return clock.getAsLong();
  }

  /** Replaces the {@link AwakeClock}, in an ActorSystem whose scheduler a test advances. */
  public void useClock(LongSupplier nanos) {
    clock = nanos;
  }

  /** Returns whether receivers on this node get a deserialized copy, as those on others do. */
  public boolean copiesLocalMessages() {
    return copiesLocalMessages;
  }

  /**
   * Turns on {@code mesh.link.copy-local-messages}, in an ActorSystem that a test has configured.
   */
  public void copyLocalMessages() {
    copiesLocalMessages = true;
  }

  /**
   * Serializes a message.
   *
   * @throws IllegalArgumentException if that fails, or the message is too large
   */
  public MessageBody serialize(Object message) {
    return body(message.getClass(), codec.encode(message));
  }

  /**
   * Returns a copy for this node that was made without serializing, as {@link PayloadCodec#copy}.
   */
  Optional<MessageBody> copy(Object message, OptionalLong limit) {
    return copiesLocalMessages ? Optional.empty() : codec.copy(message, limit);
  }

  MessageBody body(Class<?> type, Payload payload) {
    return MessageBody.serialized(type, payload, reader);
  }

  /** Reports a message to a member that this node drops, because it has waited too long. */
  public void onExpired(ActorId member) {
    int rank = member.owner().rank().value();
    telemetry.of(member.world()).forEach(observer -> observer.onExpired(rank));
  }

  private static final class Id extends ExtensionId<Router> {
    @Override
    public Router createExtension(ActorSystem<?> system) {
      return new Router(system);
    }
  }
}
