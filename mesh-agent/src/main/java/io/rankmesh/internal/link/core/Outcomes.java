package io.rankmesh.internal.link.core;

import io.rankmesh.actor.UndeliverableReason;
import io.rankmesh.actor.UndeliverableReason.Unknown;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.BiConsumer;

/**
 * Returns messages to their senders, and counts the outcomes of all messages of a link. The
 * counters are not reset when the other node is replaced.
 */
final class Outcomes {
  private final BiConsumer<Outgoing, UndeliverableReason> returned;
  final Map<String, Long> returnedByReason = new TreeMap<>();
  long begun;
  long posted;
  long frames;
  long bytes;
  long resent;

  Outcomes(BiConsumer<Outgoing, UndeliverableReason> returned) {
    this.returned = returned;
  }

  /** Returns one message to its sender. */
  void returnToSender(Outgoing message, UndeliverableReason why) {
    countReturned(why.getClass().getSimpleName(), 1);
    returned.accept(message, why);
  }

  void countReturned(String why, long count) {
    returnedByReason.merge(why, count, Long::sum);
  }

  /**
   * Returns all messages of a closed link to their senders. Only messages that were never sent are
   * known to be undelivered.
   */
  void returnAll(List<Outgoing> messages, UndeliverableReason why) {
    messages.forEach(message -> returnToSender(message, message.sent ? new Unknown() : why));
  }
}
