package io.rankmesh.internal.cast;

import akka.Done;
import io.rankmesh.actor.Undeliverable;
import io.rankmesh.actor.UndeliverableReason;
import io.rankmesh.actor.UndeliverableReason.CannotDeserialize;
import io.rankmesh.internal.cast.Caster.Group;
import io.rankmesh.internal.link.core.Holds.Running;
import io.rankmesh.protocol.cast.CastAsk;
import io.rankmesh.protocol.cast.CastEnvelope;
import io.rankmesh.protocol.cast.CastEnvelope.Purpose;
import io.rankmesh.protocol.cast.Replies;
import io.rankmesh.protocol.cast.Replies.Failure;
import io.rankmesh.protocol.routing.MessageBody;
import io.rankmesh.protocol.routing.MessageEnvelope;
import io.rankmesh.protocol.routing.ReturnedMessage;
import io.rankmesh.protocol.time.AwakeClock;
import io.rankmesh.topology.PortId;
import io.rankmesh.topology.ValueOverlay;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.BiFunction;
import java.util.function.IntConsumer;
import java.util.function.IntFunction;

/**
 * A cast, scatter or ask on the node of its sender. Keeps the messages until each member has begun
 * to handle its message, or the message was returned for it. Until then, the message of a member is
 * in a {@link Flight} or in the {@link CastHolds}. Thread-safe.
 */
public final class SentCast implements Held {
  final Group group;

  /** Increases in the order of sending. */
  final long number;

  private final Casts casts;
  private final Caster caster;
  private final Content content;
  private final Optional<Asked> asked;
  private final AtomicInteger open = new AtomicInteger(1); // and one while the cast is sent
  private final List<Undeliverable> returned = new ArrayList<>(); // guarded by this
  private final Optional<CompletableFuture<Done>> outcome;

  /**
   * The messages of a cast.
   *
   * @param discard frees the message of a rank, whose body is then null
   * @param transferBytes size of the messages to all nodes together
   * @param isShared whether all members receive the same message
   * @param onNode creates the message for a rank on a node, if it depends on the node
   */
  record Content(
      IntFunction<MessageBody> bodyOfRank,
      IntConsumer discard,
      long sizeBytes,
      long transferBytes,
      boolean isShared,
      Optional<BiFunction<Integer, String, ?>> onNode) {}

  private record Asked(CastAsk ask, AskStatus status) {}

  SentCast(Caster caster, Group group, Content content, Optional<CastAsk> ask, boolean isAwaited) {
    this.casts = caster.casts();
    this.caster = caster;
    this.group = group;
    this.number = casts.nextNumber();
    this.content = content;
    this.asked = ask.map(its -> new Asked(its, new AskStatus(group)));
    this.outcome = isAwaited ? Optional.of(casts.links.outcomes().add()) : Optional.empty();
  }

  /** Returns the total size of the serialized messages. */
  public long sizeBytes() {
    return content.sizeBytes();
  }

  /** Returns the size of the messages to all nodes together. */
  public long transferBytes() {
    return content.transferBytes();
  }

  /** Returns the size of the serialized message that is kept for one member. */
  long sizeBytes(int rank) {
    MessageBody body = content.bodyOfRank().apply(rank);
    return body == null ? 0 : body.payload().orElseThrow().size();
  }

  /** Returns the outcome of a cast whose sender waits, as {@link Caster#deliver} describes it. */
  public CompletableFuture<Done> outcome() {
    return outcome.orElseThrow();
  }

  /** Returns the status of an ask. */
  public AskStatus status() {
    return asked.orElseThrow().status();
  }

  /** Sends the envelopes, except to the members that are on hold. Called once. */
  SentCast send(List<Part> parts) {
    BitSet initialized = new BitSet(0);
    group
        .tracking()
        .flatMap(tracking -> tracking.initialization().or(Initialization::current))
        .filter(initialization -> initialization.admits(group))
        .ifPresent(
            initialization -> {
              initialized.set(initialization.rank());
              initialize(initialization);
            });
    parts.forEach(part -> part.without(initialized).ifPresent(this::send));
    release();
    return this;
  }

  private void send(Part part) {
    if (group.tracking().isEmpty()) {
      post(new Flight(casts, this, part.to(), Optional.empty()), part);
      return;
    }
    SortedMap<Integer, UndeliverableReason> refused = new TreeMap<>();
    casts.holds.admit(this, part, refused).ifPresent(rest -> post(rest.flight(), rest.part()));
    giveBack(refused);
  }

  private void initialize(Initialization initialization) {
    NodeMembers to = Part.branchTo(initialization.proc, initialization.rank());
    sendTo(initialization.rank(), to, to.node(), Optional.of(initialization));
  }

  /** Records that the message of a member has joined its hold. */
  void onHeld(int rank) {
    retain();
    asked.ifPresent(its -> its.status().onHeld(rank));
  }

  /** Sends a held message . */
  @Override
  public void resend(int rank, Running proc) {

    asked.ifPresent(its -> its.status().onResent(rank, proc.incarnation(), AwakeClock.nanos()));
    sendTo(rank, Part.branchTo(proc, rank), proc.node(), Optional.empty());
    release();
  }

  @Override
  public void abandon(int rank, UndeliverableReason why) {
    giveBack(new TreeMap<>(Map.of(rank, why)));
    release();
  }

  private void sendTo(int rank, NodeMembers route, String node, Optional<Initialization> first) {
    Flight flight = new Flight(casts, this, route, first);
    try {
      MessageBody body =
          content
              .onNode()
              .map(create -> caster.body(create.apply(rank, node)))
              .orElseGet(() -> content.bodyOfRank().apply(rank));
      List<?> messages = node.equals(casts.self()) ? List.of(body.message()) : List.of();
      transmit(flight, new Part(route, messages, List.of(body.payload().orElseThrow())));
    } catch (Throwable e) { // user code, whose errors must not stop other holds
      flight.report(ValueOverlay.of(rank, new CannotDeserialize(e.toString())));
    }
    flight.hopDone();
  }

  /** A flight that never ended would keep the holds of its members from ending. */
  private void post(Flight flight, Part part) {
    try {
      transmit(flight, part);
    } finally {
      flight.hopDone();
    }
  }

  private void transmit(Flight flight, Part part) {
    CastEnvelope envelope =
        new CastEnvelope(
            flight.id,
            casts.self(),
            group.world(),
            group.actor(),
            part.to().members(),
            group.slice(),
            part.payloads(),
            outcome.isPresent() || flight.initialization.isPresent(),
            flight.initialization.isPresent() ? Purpose.INITIALIZE : Purpose.DELIVER,
            asked.map(Asked::ask));
    casts.send(part.to().node(), envelope, part.messages(), flight);
  }

  /** Frees the delivered messages of a scatter, because a hold counts only its own member's. */
  void discardDelivered(Flight flight) {
    if (!content.isShared()) {
      flight
          .to
          .members()
          .ranks()
          .filter(rank -> !flight.returned.get(rank))
          .forEach(content.discard());
    }
  }

  /** Returns the messages of these ranks to the sender. An ask fails for them instead. */
  void giveBack(SortedMap<Integer, UndeliverableReason> reasons) {
    if (reasons.isEmpty()) {
      return;
    }
    if (asked.isPresent()) {
      SortedMap<Integer, Failure> failures = new TreeMap<>();
      reasons.forEach(
          (rank, why) ->
              failures.put(
                  group.slice().map(slice -> slice.rankOf(rank)).orElse(rank),
                  OpenAsks.undeliverable(why)));
      asked.get().ask().replyTo().tell(new Replies(List.of(), ValueOverlay.of(failures)));
    } else {
      reasons.forEach((rank, why) -> giveBack(new ReturnedMessage(envelopeTo(rank), why)));
    }
  }

  private void giveBack(Undeliverable message) {
    synchronized (this) {
      returned.add(message);
    }
    caster.returnToSender(message);
  }

  private MessageEnvelope envelopeTo(int rank) {
    PortId member = group.member(rank).inbox();
    return MessageEnvelope.of(caster.id(), member, content.bodyOfRank().apply(rank));
  }

  /** Counts a flight or a held message. */
  void retain() {
    open.incrementAndGet();
  }

  /** Counts the end of a flight or of a hold. */
  void release() {
    if (open.decrementAndGet() == 0) {
      asked.ifPresent(its -> its.status().onSettled());
      outcome.ifPresent(future -> casts.links.outcomes().complete(future, allReturned()));
    }
  }

  private synchronized List<Undeliverable> allReturned() {
    return List.copyOf(returned);
  }
}
