package io.rankmesh.internal.protocol;

import akka.actor.typed.ActorRef;
import com.fasterxml.jackson.annotation.JsonTypeName;
import io.rankmesh.admin.WorldSnapshot;
import io.rankmesh.internal.protocol.Notification.ReplyInTransit;
import io.rankmesh.protocol.ProtocolMessage;
import io.rankmesh.protocol.system.SystemMessage.Call;

/** What the control plane sends to a subscriber. */
@JsonTypeName("notification")
public sealed interface Notification extends ProtocolMessage
    permits WorldUpdate,
        Notification.MeshShutDown,
        Notification.ForRecorder,
        Notification.ProvisionalReply {

  /**
   * Tells a subscriber that the whole mesh has stopped on request. The control plane sends it once,
   * after its last event. If it is lost, the subscriber can't tell the shutdown from an outage.
   */
  @JsonTypeName("notification.mesh-shut-down")
  record MeshShutDown() implements Notification {}

  /**
   * A notification that only recorders receive: the subscribers that keep the history of worlds.
   */
  non-sealed interface ForRecorder extends Notification {}

  /**
   * The state in which a world has ended. The control plane sends it once to each recorder, as part
   * of its subscription, just before the event that the world was stopped or evicted. If it is
   * lost, the recorder derives the state from the events.
   *
   * @param state the world when its stop began, with all failures that are known
   */
  @JsonTypeName("notification.last-state")
  record LastState(WorldSnapshot state) implements ForRecorder {}

  /**
   * Tells each recorder that the history is in use, so that it has one after a takeover. It is sent
   * again with each query.
   */
  @JsonTypeName("notification.history-read")
  record HistoryRead() implements ForRecorder {}

  /**
   * Tells a client why the final reply to its request has not arrived yet. A subscriber or the
   * {@code replyTo} of any {@link Call} may receive it, whatever the type of the final reply.
   */
  sealed interface ProvisionalReply extends Notification {
    /** Sends this message to the {@code replyTo} of a call. */
    default void sendTo(ActorRef<?> replyTo) {
      replyTo.unsafeUpcast().tell(this);
    }
  }

  /**
   * The control plane has received a {@link Call}, but can't serve it now. The client keeps
   * repeating the request, and reports the reason. An earlier repetition may still take effect.
   *
   * @param reason the cause and the remedy
   */
  @JsonTypeName("notification.unavailable")
  record Unavailable(String reason) implements ProvisionalReply {}

  /**
   * The control plane sends this to the {@code replyTo} of a request, instead of the reply, while
   * an earlier message to that actor is in transit. A repeated request therefore does not repeat a
   * large reply, and the client learns that the transfer is progressing. If this message is lost,
   * the next repetition gets another one.
   */
  @JsonTypeName("notification.reply-in-transit")
  record ReplyInTransit() implements ProvisionalReply {}

  /**
   * The control plane sends this to the {@code replyTo} of a request whose reply could not be
   * delivered. It takes the same path as {@link ReplyInTransit}, so a client that is told of a
   * transfer is also told of its failure. If it is lost, the next failed reply causes another one.
   *
   * @param reason why the reply was not delivered
   */
  @JsonTypeName("notification.reply-returned")
  record ReplyReturned(String reason) implements ProvisionalReply {}
}
