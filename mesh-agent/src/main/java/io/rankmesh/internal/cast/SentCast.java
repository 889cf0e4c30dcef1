package io.rankmesh.internal.cast;

import akka.Done;
import io.rankmesh.actor.Undeliverable;
import io.rankmesh.actor.UndeliverableReason;
import io.rankmesh.internal.cast.Caster.Group;
import io.rankmesh.protocol.cast.Branch;
import io.rankmesh.protocol.cast.CastAsk;
import io.rankmesh.protocol.cast.CastEnvelope;
import io.rankmesh.protocol.cast.CastId;
import io.rankmesh.protocol.routing.CurrentHeaders;
import io.rankmesh.protocol.routing.MessageBody;
import io.rankmesh.protocol.routing.MessageEnvelope;
import io.rankmesh.protocol.routing.Payload;
import io.rankmesh.protocol.routing.ReturnedMessage;
import io.rankmesh.topology.Labels;
import io.rankmesh.topology.PortId;
import io.rankmesh.topology.ValueOverlay;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.IntFunction;

/**
 * A cast or scatter on the node of its sender. Keeps the messages until each member has begun to
 * handle its message, or the message was returned for it. Thread-safe.
 */
public final class SentCast implements CastHop.Source {
  private final Casts casts;
  private final Caster caster;
  private final Group group;
  private final IntFunction<MessageBody> bodyOfRank;
  private final long sizeBytes;
  private final Labels headers = CurrentHeaders.get();
  private final List<CastId> envelopes = new ArrayList<>(); // complete before the last hop is done
  private final AtomicInteger openHops = new AtomicInteger(1); // and one while the cast is sent
  private final BitSet returnedRanks = new BitSet(0); // guarded by this
  private final List<Undeliverable> returned = new ArrayList<>(); // guarded by this
  private final Optional<CompletableFuture<Done>> outcome;

  /**
   * The part of a cast that one envelope carries.
   *
   * @param messages one for all members, or one for each
   * @param payloads the serialized messages
   */
  record Part(Branch to, List<?> messages, List<Payload> payloads) {}

  SentCast(
      Caster caster,
      Group group,
      IntFunction<MessageBody> bodyOfRank,
      long sizeBytes,
      boolean isAwaited) {
    this.casts = caster.casts();
    this.caster = caster;
    this.group = group;
    this.bodyOfRank = bodyOfRank;
    this.sizeBytes = sizeBytes;
    this.outcome = isAwaited ? Optional.of(casts.links.outcomes().add()) : Optional.empty();
  }

  /** Returns the total size of the serialized messages. */
  public long sizeBytes() {
    return sizeBytes;
  }

  /** Returns the outcome of a cast whose sender waits, as {@link Caster#deliver} describes it. */
  public CompletableFuture<Done> outcome() {
    return outcome.orElseThrow();
  }

  /** Sends the envelopes. Called once. */
  SentCast send(List<Part> parts, Optional<CastAsk> ask) {
    for (Part part : parts) {
      CastEnvelope envelope = envelope(part, ask);
      envelopes.add(envelope.id());
      casts.sent.put(envelope.id(), this);
      if (part.to().node().equals(casts.self())) {
        new LocalFanout(casts, envelope, part.messages(), casts.asks.readReducer(envelope))
            .handOutHere(this);
      } else {
        CastHop.send(casts, part.to().node(), envelope, this);
      }
    }
    hopDone();
    return this;
  }

  private CastEnvelope envelope(Part part, Optional<CastAsk> ask) {
    return new CastEnvelope(
        casts.nextId(),
        casts.self(),
        group.world(),
        group.actor(),
        part.to().members(),
        group.slice(),
        part.payloads(),
        part.to().below(),
        Optional.empty(),
        outcome.isPresent(),
        ask);
  }

  @Override
  public void hopStarted() {
    openHops.incrementAndGet();
  }

  @Override
  public void report(ValueOverlay<UndeliverableReason> reasons) {
    recordNew(reasons).forEach(caster::returnToSender);
  }

  /**
   * Omits members that were reported before. If a node exits after it has reported some members,
   * its link returns the cast for all of them.
   */
  private synchronized List<Undeliverable> recordNew(ValueOverlay<UndeliverableReason> reasons) {
    List<Undeliverable> added = new ArrayList<>();
    reasons.forEach(
        (why, rank) -> {
          if (!returnedRanks.get(rank)) {
            returnedRanks.set(rank);
            added.add(new ReturnedMessage(envelopeTo(rank), why));
          }
        });
    returned.addAll(added);
    return added;
  }

  private MessageEnvelope envelopeTo(int rank) {
    PortId member = group.member(rank).inbox();
    return new MessageEnvelope(
        caster.id(), member, bodyOfRank.apply(rank), headers, MessageEnvelope.HOP_LIMIT);
  }

  @Override
  public void hopDone() {
    if (openHops.decrementAndGet() == 0) {
      envelopes.forEach(casts.sent::remove);
      outcome.ifPresent(future -> casts.links.outcomes().complete(future, allReturned()));
    }
  }

  private synchronized List<Undeliverable> allReturned() {
    return List.copyOf(returned);
  }
}
