package io.rankmesh.chaos.check;

import io.rankmesh.chaos.fact.Entry;
import io.rankmesh.chaos.fact.Fact;
import io.rankmesh.chaos.fact.MessageId;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/** All facts about one message. */
final class MessageFacts {
  /** Artery's default frame size. */
  private static final int LARGE_BYTES = 256 * 1024;

  private final MessageId message;
  private Optional<Entry> sent = Optional.empty();
  private final List<Entry> received = new ArrayList<>(1);
  private final List<Entry> returned = new ArrayList<>(0);
  private final List<Entry> answered = new ArrayList<>(0);

  MessageFacts(MessageId message) {
    this.message = message;
  }

  void sent(Entry entry) {
    sent = Optional.of(entry);
  }

  void received(Entry entry) {
    received.add(entry);
  }

  void returned(Entry entry) {
    returned.add(entry);
  }

  /** Adds the reply or the failure of a request. */
  void answered(Entry entry) {
    answered.add(entry);
  }

  MessageId message() {
    return message;
  }

  Optional<Entry> sent() {
    return sent;
  }

  List<Entry> received() {
    return received;
  }

  List<Entry> returned() {
    return returned;
  }

  /** Returns the return of the message, or the failure of the request. */
  Optional<Entry> loss() {
    return Stream.concat(returned.stream(), answered.stream())
        .filter(entry -> !(entry.fact() instanceof Fact.Replied))
        .findFirst();
  }

  /** Returns the number of outcomes that the sender has seen. */
  int reports() {
    return returned.size() + answered.size();
  }

  boolean wasSentAs(Fact.Route route) {
    return sent.filter(entry -> ((Fact.Sent) entry.fact()).route() == route).isPresent();
  }

  boolean isLarge() {
    return sent.filter(entry -> ((Fact.Sent) entry.fact()).bytes() > LARGE_BYTES).isPresent();
  }

  boolean hasReply() {
    return replies().findAny().isPresent();
  }

  boolean hasLargeReply() {
    return replies().anyMatch(reply -> reply.bytes() > LARGE_BYTES);
  }

  private Stream<Fact.Replied> replies() {
    return answered.stream()
        .map(Entry::fact)
        .filter(Fact.Replied.class::isInstance)
        .map(Fact.Replied.class::cast);
  }

  /** Returns whether the outcome is missing. That of a request is its reply or its failure. */
  boolean isOpen() {
    return reports() == 0 && (received.isEmpty() || wasSentAs(Fact.Route.ASK));
  }

  boolean isCertainlyNotDelivered() {
    return returned.stream().anyMatch(entry -> ((Fact.Returned) entry.fact()).certain());
  }

  /** Returns all facts, in chronological order where the order matters. */
  List<Entry> facts() {
    List<Entry> facts = new ArrayList<>(sent.stream().toList());
    facts.addAll(received);
    facts.addAll(returned);
    facts.addAll(answered);
    return facts;
  }

  Violation breaks(Guarantee promise) {
    return new Violation(promise, message.destination(), message.toString(), facts());
  }
}
