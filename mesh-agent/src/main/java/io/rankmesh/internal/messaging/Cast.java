package io.rankmesh.internal.messaging;

import static java.util.Objects.requireNonNull;

import akka.Done;
import io.rankmesh.actor.Undeliverable;
import io.rankmesh.internal.error.Throwables;
import io.rankmesh.internal.link.UndeliveredLog;
import io.rankmesh.internal.link.core.Outgoing;
import io.rankmesh.internal.link.core.SendMemory;
import io.rankmesh.internal.link.core.Target;
import io.rankmesh.internal.messaging.Directory.Location;
import io.rankmesh.internal.protocol.ReturnedMessage;
import io.rankmesh.internal.telemetry.Trace;
import io.rankmesh.protocol.routing.MessageBody;
import io.rankmesh.protocol.routing.MessageEnvelope;
import io.rankmesh.protocol.routing.MessageEnvelope.Headers;
import io.rankmesh.protocol.routing.MessageEnvelope.ReplyAddress;
import io.rankmesh.protocol.routing.Payload;
import io.rankmesh.topology.ActorId;
import io.rankmesh.topology.Labels;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.Executor;
import java.util.function.BiFunction;
import java.util.function.Consumer;
import java.util.function.IntFunction;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * Messages for many receivers, ready to be sent as one envelope for each. Receivers on this node
 * get the message object itself, unless it has had to wait, or the node {@linkplain
 * Router#copiesLocalMessages copies local messages}. All others get a snapshot from the time of the
 * call.
 */
public final class Cast {

  private final Router router;
  private final Receivers receivers;
  private final List<Message> messages =
      new ArrayList<>(); // one for all receivers, or one for each
  private long payloadBytes;

  /** Present only for a copy, which can be withdrawn. */
  private @Nullable List<Receipt> sent;

  private Outbox.Bodies onOtherNode = Outbox.Bodies.UNCHANGED;

  /** The two bodies of a message: one for receivers on this node, and one for all others. */
  private record Message(MessageBody here, MessageBody snapshot) {}

  private Cast(Router router, Receivers receivers) {
    this.router = router;
    this.receivers = receivers;
  }

  /**
   * Takes a snapshot of one message for all receivers.
   *
   * @throws IllegalArgumentException if that fails, or the message is too large
   */
  public static Cast ofAll(Router router, Receivers receivers, Object message) {
    Cast cast = new Cast(router, receivers);
    cast.add(message, cast.staysHere());
    return cast;
  }

  /**
   * Takes a snapshot for each receiver. Messages often differ only in a small part, such as the
   * reply reference, so consecutive messages share their large arrays if these are equal.
   *
   * @param messageOf creates a message from the position of its receiver
   * @throws IllegalArgumentException as {@link #ofAll}
   */
  public static Cast ofEach(Router router, Receivers receivers, IntFunction<?> messageOf) {
    Cast cast = new Cast(router, receivers);
    boolean staysHere = cast.staysHere();
    for (int position = 0; position < receivers.size(); position++) {
      cast.add(messageOf.apply(position), staysHere);
    }
    return cast;
  }

  /**
   * Takes a snapshot for each receiver, of a message that is valid only on the receiver's node.
   *
   * @param messageOf creates a message from the position of its receiver and the address of its
   *     node. It is called again if the rank moves before the message is delivered.
   * @throws IllegalArgumentException as {@link #ofAll}
   */
  public static Cast ofEachNode(
      Router router, Receivers receivers, BiFunction<Integer, String, ?> messageOf) {
    String[] nodes = new String[receivers.size()];
    Arrays.setAll(nodes, position -> receivers.node(position).orElse(router.links.self()));
    Cast cast = ofEach(router, receivers, position -> messageOf.apply(position, nodes[position]));
    cast.onOtherNode =
        (position, node) ->
            node.equals(nodes[position])
                ? Optional.empty()
                : Optional.of(router.serialize(messageOf.apply(position, node)));
    return cast;
  }

  /** Keeps the messages of {@link #ofEachNode} as they are if a rank moves. Returns this cast. */
  public Cast forAnyNode() {
    onOtherNode = Outbox.Bodies.UNCHANGED;
    return this;
  }

  /**
   * Returns a copy that has only the snapshots, and can be {@linkplain #withdraw withdrawn}.
   *
   * @param others replicas of the same shards. If they differ from this cast's, each gets the
   *     message of the first receiver of its shard.
   */
  public Cast copyFor(Receivers others) {
    Cast copy = new Cast(router, others);
    IntStream sources =
        messages.size() == 1 || others.equals(receivers)
            ? IntStream.range(0, messages.size())
            : IntStream.range(0, others.size())
                .map(others.groups().orElseThrow()::groupOf)
                .map(receivers.groups().orElseThrow()::start);
    sources
        .mapToObj(position -> messages.get(position).snapshot())
        .forEach(body -> copy.messages.add(new Message(body, body)));
    copy.payloadBytes = payloadBytes;
    copy.onOtherNode = onOtherNode;
    copy.sent = new CopyOnWriteArrayList<>();
    return copy;
  }

  /** Returns the envelopes of a {@linkplain #copyFor copy} that still wait. */
  public void withdraw() {
    requireNonNull(sent).forEach(Receipt::withdraw);
  }

  /** Returns whether a receiver runs on this node, and none on another. */
  private boolean staysHere() {
    boolean isAnyHere = false;
    for (Location location : receivers.locate().locations()) {
      if (location instanceof Location.Running proc) {
        if (!proc.node().equals(router.links.self())) {
          return false;
        }
        isAnyHere = true;
      }
    }
    return isAnyHere;
  }

  /**
   * Adds a message and a snapshot of it, which is serialized unless it is small and stays on this
   * node. The first small message of a class is always deserialized, so that a single node notices
   * a class that another could not read.
   */
  private void add(Object message, boolean staysHere) {
    int small = router.links.settings().frameBytes();
    Optional<MessageBody> copy =
        staysHere ? router.copy(message, OptionalLong.of(small)) : Optional.empty();
    MessageBody snapshot = copy.isPresent() ? copy.get() : serialize(message);
    boolean isCopied =
        router.copiesLocalMessages()
            || (snapshot.size() <= small && !router.codec.hasDecoded(message.getClass()));
    payloadBytes += snapshot.size();
    messages.add(new Message(isCopied ? snapshot : snapshot.withOriginal(message), snapshot));
  }

  private MessageBody serialize(Object message) {
    Payload own = router.codec.encode(message);
    Optional<Payload> last =
        messages.isEmpty() ? Optional.empty() : messages.getLast().snapshot().payload();
    return router.body(message.getClass(), last.map(own::sharingAttachmentsWith).orElse(own));
  }

  /** Returns the class of the first receiver's message. */
  public Class<?> type() {
    return messageFor(0).here().type();
  }

  /** Returns the size of the payloads and envelopes, in bytes. */
  public long sizeBytes() {
    return payloadBytes + (long) SendMemory.ENVELOPE_BYTES * receivers.size();
  }

  /**
   * Returns the size of the payloads to all nodes together. A payload that fits into a frame counts
   * once.
   */
  public long transferBytes() {
    return messages.size() > 1 || payloadBytes <= router.links.settings().frameBytes()
        ? payloadBytes
        : payloadBytes
            * IntStream.range(0, receivers.size()).mapToObj(receivers::node).distinct().count();
  }

  /**
   * Sends the envelopes.
   *
   * @param onReturned receives each envelope that is not delivered
   * @param executor calls {@code onReturned}, unless the sending thread itself returns the envelope
   */
  public void send(Consumer<Undeliverable> onReturned, Executor executor) {
    Consumer<ReturnedMessage> handler = guarded(onReturned);
    Executor caller = thisThreadOr(executor);
    send(awaited(), message -> caller.execute(() -> handler.accept(named(message))));
  }

  /**
   * Sends the envelopes like {@link #send(Consumer, Executor)}, and returns their {@link Outcome}.
   */
  public CompletableFuture<Done> deliver(Consumer<Undeliverable> onReturned, Executor executor) {
    int[] awaited = awaited();
    Outcome outcome =
        new Outcome(
            router, awaited.length, this::named, guarded(onReturned), thisThreadOr(executor));
    send(awaited, outcome);
    return outcome.future();
  }

  /** Returns the positions of the receivers whose outcomes count, in ascending order. */
  private int[] awaited() {
    int[] all = receivers.positions();
    int[] awaited =
        receivers.hasReplicas()
            ? IntStream.of(all).filter(position -> !receivers.isDispensable(position)).toArray()
            : all;
    return awaited.length == 0 ? all : awaited; // the state may change between two receivers
  }

  private void send(int[] awaited, Outgoing.Listener listener) {
    Labels trace = Trace.current().headers();
    Outgoing.Listener outcome =
        receivers.hasReplicas() ? new ToReplicas(receivers, listener) : listener;
    send(awaited, Router.CLIENT, trace, Optional.empty(), outcome);
    if (awaited.length < receivers.size()) {
      int[] others =
          IntStream.range(0, receivers.size())
              .filter(position -> Arrays.binarySearch(awaited, position) < 0)
              .toArray();
      send(others, Router.CLIENT, trace, Optional.empty(), _ -> {});
    }
  }

  /** Takes a message for delivered if the sender can by now do without its replica. */
  private record ToReplicas(Receivers receivers, Outgoing.Listener listener)
      implements Outgoing.Listener {
    @Override
    public void onBegun() {
      listener.onBegun();
    }

    @Override
    public void onReturned(ReturnedMessage message) {
      int rank = message.destination().owner().owner().rank().value();
      if (receivers.isDispensable(receivers.position(rank))) {
        listener.onBegun();
      } else {
        listener.onReturned(message);
      }
    }

    @Override
    public boolean isAwaited() {
      return listener.isAwaited();
    }
  }

  /**
   * Sends the envelopes for the receivers at these positions, and returns their receipts in the
   * same order. They are requests if {@code replyTo} is present.
   */
  public Receipt[] send(
      int[] positions,
      ActorId sender,
      Labels labels,
      Optional<ReplyAddress> replyTo,
      Outgoing.Listener listener) {
    Headers headers = new Headers(labels, receivers.slice(), replyTo, Optional.empty());
    List<Outgoing> envelopes = new ArrayList<>(positions.length);
    Receivers.Located located = receivers.locate();
    for (int position : positions) {
      Target target = located.targets().get(position);
      envelopes.add(
          envelopes.isEmpty() || messages.size() > 1
              ? new Outgoing(
                  new MessageEnvelope(
                      sender, target.port(), messageFor(position).snapshot(), headers),
                  target,
                  listener)
              : envelopes.get(0).copyFor(target));
    }
    // A message that has to wait keeps only its snapshot, which is what the memory limits count.
    Receipt[] receipts =
        router
            .outbox()
            .post(
                receivers.directory(),
                located.locations(),
                positions,
                envelopes,
                this::bodyOn,
                onOtherNode);
    if (sent != null) {
      sent.addAll(Arrays.asList(receipts));
    }
    for (int i = 0; i < positions.length; i++) {
      if (receivers.isDispensable(positions[i])) {
        receivers
            .directory()
            .onDispensable(receivers.ranks()[positions[i]], receipts[i], envelopes.get(i).size());
      }
    }
    return receipts;
  }

  private Message messageFor(int position) {
    return messages.get(messages.size() == 1 ? 0 : position);
  }

  private Optional<MessageBody> bodyOn(int position, String node) {
    Optional<MessageBody> other = onOtherNode.on(position, node);
    return other.isEmpty() && node.equals(router.links.self())
        ? Optional.of(messageFor(position).here())
        : other;
  }

  /**
   * Returns an executor that runs tasks from the current thread directly, and passes the rest to
   * {@code other}. A fast sender then handles its own returned messages, so they don't pile up.
   */
  private static Executor thisThreadOr(Executor other) {
    Thread sender = Thread.currentThread();
    return task -> {
      if (sender.equals(Thread.currentThread())) {
        task.run();
      } else {
        other.execute(task);
      }
    };
  }

  private ReturnedMessage named(ReturnedMessage message) {
    return message.withReceiver(receivers.directory().nameOf(message.destination().owner()));
  }

  /** Wraps a user's handler so that its exceptions are logged. */
  private Consumer<ReturnedMessage> guarded(Consumer<Undeliverable> handler) {
    UndeliveredLog log = router.links.undelivered();
    return message -> {
      try {
        handler.accept(message);
      } catch (Throwable e) { // Kotlin and Scala also throw checked exceptions and their own errors
        log.add(message + "; its handler has failed: " + Throwables.readable(e));
      }
    };
  }
}
