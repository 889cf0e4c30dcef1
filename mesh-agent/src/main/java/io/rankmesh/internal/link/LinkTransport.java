package io.rankmesh.internal.link;

import akka.Done;
import akka.actor.ActorPath;
import akka.actor.ActorPaths;
import akka.actor.CoordinatedShutdown;
import akka.actor.typed.ActorRef;
import akka.actor.typed.ActorSystem;
import akka.actor.typed.DispatcherSelector;
import akka.actor.typed.Extension;
import akka.actor.typed.ExtensionId;
import io.rankmesh.actor.FailureCause;
import io.rankmesh.internal.concurrent.Futures;
import io.rankmesh.internal.link.core.Outgoing;
import io.rankmesh.internal.protocol.ControlTransport;
import io.rankmesh.internal.protocol.ReturnedMessage;
import io.rankmesh.internal.wire.PayloadCodec;
import io.rankmesh.internal.wire.TypedSelection;
import io.rankmesh.protocol.routing.Payload;
import java.io.IOException;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.function.Consumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Sends control messages over the links of this node.
 *
 * <p>{@link #send} uses plain Artery for a message that fits into a frame. A short-lived client
 * then needs no link, and a node can be inspected while its links are full.
 */
public final class LinkTransport implements ControlTransport, Extension {
  private static final Logger LOG = LoggerFactory.getLogger(LinkTransport.class);

  private static final String DISPATCHER = "mesh.control-dispatcher";

  private static final String LANE = "control";

  private static final Id ID = new Id();

  private final ActorSystem<?> system;
  private final PayloadCodec codec;
  private final Executor serializers;

  /**
   * The most recent message to each recipient, while it is in transit. The next message to that
   * recipient waits for it, to keep their order. The key is the recipient's path and uid.
   */
  private final Map<String, Transfer> latest = new ConcurrentHashMap<>();

  /**
   * The progress of one message.
   *
   * @param posted completes when Artery or the link has the message
   * @param outcome completes when Artery has the message, or the link has delivered or returned it
   */
  private record Transfer(CompletableFuture<Done> posted, CompletableFuture<Done> outcome)
      implements Outgoing.Listener {
    Transfer() {
      this(new CompletableFuture<>(), new CompletableFuture<>());
    }

    /**
     * Requests an immediate ack. A command-line client often exits right after it has received an
     * event, and a delayed ack would then be lost.
     */
    @Override
    public boolean isAwaited() {
      return true;
    }

    @Override
    public void onBegun() {
      outcome.complete(Done.getInstance());
    }

    @Override
    public void onReturned(ReturnedMessage returned) {
      FailureCause cause = returned.cause();
      outcome.completeExceptionally(
          cause instanceof FailureCause.TooLarge || cause instanceof FailureCause.CannotDeserialize
              ? new IllegalArgumentException(cause.toString())
              : new IOException(cause.toString()));
    }
  }

  private LinkTransport(ActorSystem<?> system) {
    this.system = system;
    this.codec = new PayloadCodec(system);
    this.serializers = system.dispatchers().lookup(DispatcherSelector.fromConfig(DISPATCHER));
    CoordinatedShutdown.get(system)
        .addTask(
            CoordinatedShutdown.PhaseClusterShutdown(), "mesh-control-flush", this::whenPosted);
  }

  public static LinkTransport get(ActorSystem<?> system) {
    return ID.apply(system);
  }

  @Override
  public <T> CompletionStage<Done> send(ActorRef<T> recipient, T message) {
    return send(recipient.path(), recipient::tell, message);
  }

  /** Sends a message to the actor at a path, like {@link #send(ActorRef, Object)}. */
  public <T> CompletionStage<Done> send(TypedSelection<T> recipient, T message) {
    return send(ActorPaths.fromString(recipient.path()), recipient::tell, message);
  }

  private <T> CompletionStage<Done> send(ActorPath recipient, Consumer<T> tell, T message) {
    CompletionStage<Done> outcome = enqueue(recipient, tell, message, /* isReliable= */ false);
    outcome.whenComplete((done, why) -> {
      if (why != null) {
        String kind = message.getClass().getSimpleName();
        LOG.warn("{} was not delivered to {}: {}", kind, recipient, why.getMessage());
      }
    });
    return outcome;
  }

  @Override
  public <T> CompletionStage<Done> deliver(ActorRef<T> recipient, T message) {
    return enqueue(recipient.path(), recipient::tell, message, /* isReliable= */ true);
  }

  @Override
  public boolean isSendingTo(ActorRef<?> recipient) {
    return latest.containsKey(recipient.path().toSerializationFormat());
  }

  public boolean isSendingTo(TypedSelection<?> recipient) {
    return latest.containsKey(recipient.path());
  }

  /**
   * Queues a message behind the previous one to the same recipient. A reliable message waits only
   * until the previous one is posted, because the link keeps their order. Any other message may
   * bypass the link, so it waits for the outcome of the previous one.
   */
  private <T> CompletionStage<Done> enqueue(
      ActorPath recipient, Consumer<T> tell, T message, boolean isReliable) {
    if (recipient.address().hasLocalScope() || recipient.address().equals(system.address())) {
      tell.accept(message);
      return CompletableFuture.completedFuture(Done.getInstance());
    }
    Transfer transfer = new Transfer();
    String key = recipient.toSerializationFormat();
    Transfer previous = latest.put(key, transfer);
    Futures.always(transfer.outcome(), () -> latest.remove(key, transfer));
    Runnable post = () -> post(recipient, tell, message, isReliable, transfer);
    if (previous == null) {
      serializers.execute(post);
    } else {
      Futures.always(isReliable ? previous.posted() : previous.outcome(), post, serializers);
    }
    return transfer.outcome();
  }

  private <T> void post(
      ActorPath recipient, Consumer<T> tell, T message, boolean isReliable, Transfer transfer) {
    try {
      Links links = Links.get(system);
      Payload payload = codec.encode(message);
      if (isReliable || payload.size() > links.settings().frameBytes()) {
        links.tellRemote(recipient, payload, LANE, transfer);
      } else {
        tell.accept(message);
        transfer.outcome().complete(Done.getInstance());
      }
    } catch (RuntimeException | OutOfMemoryError e) { // later messages must not wait for ever
      transfer.outcome().completeExceptionally(e);
    }
    transfer.posted().complete(Done.getInstance());
  }

  /**
   * Completes when Artery or a link has all messages sent so far, so that a node may exit right
   * after a reply. Runs after the control plane has stopped, and before the links are drained.
   */
  private CompletionStage<Done> whenPosted() {
    return CompletableFuture.allOf(
            latest.values().stream().map(Transfer::posted).toArray(CompletableFuture<?>[]::new))
        .thenApply(all -> Done.getInstance());
  }

  private static final class Id extends ExtensionId<LinkTransport> {
    @Override
    public LinkTransport createExtension(ActorSystem<?> system) {
      return new LinkTransport(system);
    }
  }
}
