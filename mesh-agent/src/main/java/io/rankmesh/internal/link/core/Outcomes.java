package io.rankmesh.internal.link.core;

import io.rankmesh.actor.FailureCause;
import io.rankmesh.actor.FailureCause.Unknown;
import java.util.Map;
import java.util.TreeMap;

/**
 * Reports and counts the outcomes of all messages of a link. The counters are not reset when the
 * other node is replaced.
 */
final class Outcomes {
  final Map<String, Long> returnedByReason = new TreeMap<>();
  long begun;
  long posted;
  long frames;
  long bytes;
  long resent;

  void begun(Outgoing message) {
    begun++;
    message.begun();
  }

  void returnToSender(Outgoing message, FailureCause why) {
    countReturned(why.getClass().getSimpleName(), 1);
    message.returned(why);
  }

  /**
   * Returns a message of a closed link to its sender. It is known to be undelivered only if it was
   * never sent completely.
   */
  void returnUnfinished(Outgoing message, FailureCause why) {

    returnToSender(message, message.sent ? Unknown.after(why) : why);
  }

  void countReturned(String why, long count) {
    returnedByReason.merge(why, count, Long::sum);
  }
}
