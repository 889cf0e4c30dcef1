package io.rankmesh.internal.cast;

import akka.Done;
import io.rankmesh.actor.Undeliverable;
import io.rankmesh.actor.UndeliverableReason;
import io.rankmesh.internal.cast.Caster.Group;
import io.rankmesh.internal.link.core.Outgoing;
import io.rankmesh.protocol.cast.CastAsk;
import io.rankmesh.protocol.cast.CastEnvelope;
import io.rankmesh.protocol.cast.CastId;
import io.rankmesh.protocol.cast.Replies;
import io.rankmesh.protocol.cast.Replies.Failure;
import io.rankmesh.protocol.routing.MessageBody;
import io.rankmesh.protocol.routing.MessageEnvelope;
import io.rankmesh.protocol.routing.Payload;
import io.rankmesh.protocol.routing.ReturnedMessage;
import io.rankmesh.topology.PortId;
import io.rankmesh.topology.ValueOverlay;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.IntFunction;

/**
 * A cast, scatter or ask on the node of its sender. Keeps the messages until each member has begun
 * to handle its message, or the message was returned for it. Thread-safe.
 */
public final class SentCast {
  private final Casts casts;
  private final Caster caster;
  private final Group group;
  private final IntFunction<MessageBody> bodyOfRank;
  private final long sizeBytes;
  private final long transferBytes;
  private final Optional<CastAsk> ask;
  private final AtomicInteger open = new AtomicInteger(1); // envelopes, and one while they are sent
  private final List<Undeliverable> returned = new ArrayList<>(); // guarded by this
  private final Optional<CompletableFuture<Done>> outcome;

  /**
   * The part of a cast that one envelope carries.
   *
   * @param messages one for all members, or one for each
   * @param payloads the serialized messages
   */
  record Part(NodeMembers to, List<?> messages, List<Payload> payloads) {}

  SentCast(
      Caster caster,
      Group group,
      IntFunction<MessageBody> bodyOfRank,
      long sizeBytes,
      long transferBytes,
      Optional<CastAsk> ask,
      boolean isAwaited) {
    this.casts = caster.casts();
    this.caster = caster;
    this.group = group;
    this.bodyOfRank = bodyOfRank;
    this.sizeBytes = sizeBytes;
    this.transferBytes = transferBytes;
    this.ask = ask;
    this.outcome = isAwaited ? Optional.of(casts.links.outcomes().add()) : Optional.empty();
  }

  /** Returns the total size of the serialized messages. */
  public long sizeBytes() {
    return sizeBytes;
  }

  /** Returns the size of the messages to all nodes together. */
  public long transferBytes() {
    return transferBytes;
  }

  /** Returns the outcome of a cast whose sender waits, as {@link Caster#deliver} describes it. */
  public CompletableFuture<Done> outcome() {
    return outcome.orElseThrow();
  }

  /** Sends the envelopes. Called once. */
  SentCast send(List<Part> parts) {
    parts.forEach(part -> new SentEnvelope(part.to().members()).send(part));
    release();
    return this;
  }

  /** Returns the messages of these ranks to the sender. An ask fails for them instead. */
  private void giveBack(SortedMap<Integer, UndeliverableReason> reasons) {
    if (reasons.isEmpty()) {
      return;
    }
    if (ask.isPresent()) {
      SortedMap<Integer, Failure> failures = new TreeMap<>();
      reasons.forEach(
          (rank, why) ->
              failures.put(
                  group.slice().map(slice -> slice.rankOf(rank)).orElse(rank),
                  OpenAsks.undeliverable(why)));
      ask.get().replyTo().tell(new Replies(List.of(), ValueOverlay.of(failures)));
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
    return MessageEnvelope.of(caster.id(), member, bodyOfRank.apply(rank));
  }

  private void release() {
    if (open.decrementAndGet() == 0) {
      outcome.ifPresent(future -> casts.links.outcomes().complete(future, allReturned()));
    }
  }

  private synchronized List<Undeliverable> allReturned() {
    return List.copyOf(returned);
  }

  /** One envelope, until each of its members has an outcome. */
  final class SentEnvelope implements Outgoing.Listener {
    private final CastId id = casts.nextId();
    private final BitSet reported = new BitSet(0); // guarded by this
    private final ValueOverlay<Long> members;

    private SentEnvelope(ValueOverlay<Long> members) {
      this.members = members;
    }

    private void send(Part part) {
      CastEnvelope envelope =
          new CastEnvelope(
              id,
              casts.self(),
              group.world(),
              group.actor(),
              members,
              group.slice(),
              part.payloads(),
              outcome.isPresent(),
              ask);
      open.incrementAndGet();
      casts.sent.put(id, this::report);
      try {
        casts.send(part.to().node(), envelope, part.messages(), this);
      } catch (RuntimeException | Error e) { // such as an OutOfMemoryError
        complete();
        throw e;
      }
    }

    @Override
    public boolean isAwaited() {
      return outcome.isPresent();
    }

    @Override
    public void onBegun() {
      complete();
    }

    @Override
    public void onReturned(Outgoing message, UndeliverableReason why) {
      report(ValueOverlay.filled(members.ranks(), why));
      complete();
    }

    /** Records members that the cast cannot be delivered to. Called before {@link #complete}. */
    private void report(ValueOverlay<UndeliverableReason> reasons) {
      giveBack(unreported(reasons));
    }

    /**
     * If a node exits after it has reported some members, its link returns the envelope for all.
     */
    private synchronized SortedMap<Integer, UndeliverableReason> unreported(
        ValueOverlay<UndeliverableReason> reasons) {
      SortedMap<Integer, UndeliverableReason> news = new TreeMap<>();
      reasons.forEach(
          (why, rank) -> {
            if (!reported.get(rank)) {
              reported.set(rank);
              news.put(rank, why);
            }
          });
      return news;
    }

    /** Records that all members have an outcome. */
    void complete() {
      if (casts.sent.remove(id) != null) {
        release();
      }
    }
  }
}
