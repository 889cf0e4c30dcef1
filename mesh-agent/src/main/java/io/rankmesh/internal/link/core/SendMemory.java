package io.rankmesh.internal.link.core;

import java.util.IdentityHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicLong;

/**
 * Bounds the memory that all links of a node use for messages without an outcome. Thread-safe.
 *
 * <p>The message that reaches the limit may exceed it, so any size fits. Fragmented messages are
 * counted separately, so that small ones can queue behind them. Beyond the limit, each destination
 * can still use a small share, so that a slow one does not stop the others. An attachment that is
 * sent to several nodes counts once, and does not keep its own message from being sent to the other
 * nodes.
 */
public final class SendMemory {
  private static final int SHARES = 64;

  private final LinkSettings limits;
  private final Account small = new Account();
  private final Account large = new Account();

  public SendMemory(LinkSettings limits) {
    this.limits = limits;
  }

  private static final class Account {
    private final AtomicLong bytes = new AtomicLong();
    private final Map<byte[], Integer> attachments = new IdentityHashMap<>(); // guarded by this

    void add(Outgoing message, int sign) {
      bytes.addAndGet((long) sign * message.payload().bytes().length);
      for (byte[] attachment : message.payload().attachments()) {
        count(attachment, sign);
      }
    }

    /** Omits the attachments of a message that another link has already counted. */
    long bytesBesides(Outgoing message) {
      List<byte[]> own = message.payload().attachments();
      return own.isEmpty() ? bytes.get() : bytesBesides(own);
    }

    private synchronized long bytesBesides(List<byte[]> own) {
      return bytes.get()
          - own.stream()
              .distinct()
              .filter(attachments::containsKey)
              .mapToLong(array -> array.length)
              .sum();
    }

    /** Counts the bytes of an attachment from its first use until the end of its last. */
    private synchronized void count(byte[] attachment, int sign) {
      Integer uses = attachments.merge(attachment, sign, (a, b) -> a + b == 0 ? null : a + b);
      if (uses == null || uses == sign && sign > 0) {
        bytes.addAndGet((long) sign * attachment.length);
      }
    }
  }

  boolean admits(Outgoing message) {
    boolean isLarge = message.isLarge(limits);
    long ofDestination = isLarge ? message.destination.largeBytes : message.destination.smallBytes;
    return (isLarge ? large : small).bytesBesides(message) < limits.queueBytes()
        || ofDestination <= limits.queueBytes() / SHARES;
  }

  void charge(Outgoing message) {
    add(message, 1);
  }

  void release(Outgoing message) {
    add(message, -1);
  }

  private void add(Outgoing message, int sign) {
    if (message.isLarge(limits)) {
      large.add(message, sign);
      message.destination.largeBytes += sign * message.size();
    } else {
      small.add(message, sign);
      message.destination.smallBytes += sign * message.size();
    }
  }
}
