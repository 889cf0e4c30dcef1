package io.rankmesh.internal.link.core;

import io.rankmesh.actor.FailureCause.Overflow;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;

/**
 * Bounds the messages of a node that have no outcome yet, whether they wait for an address, in a
 * link or in a mailbox. This is the only limit at which a sender's messages are returned for
 * overload. Thread-safe; concurrent senders may exceed a limit by a message each.
 *
 * <p>The message that reaches the limit may exceed it, so any size fits. Large messages are counted
 * separately, so that small ones can queue behind them. Beyond the limit, each receiver can still
 * use a small share, so that a slow one does not stop the others. The payload of a cast, and an
 * attachment that several messages share, count once.
 */
public final class SendMemory {
  /** Approximate memory that an envelope needs besides its payload. */
  public static final int ENVELOPE_BYTES = 128;

  /** What an envelope needs in addition in a queue on this node, and if somebody waits for it. */
  private static final int QUEUED_BYTES = 576;

  private static final int AWAITED_BYTES = 512;

  private static final int SHARES = 64;
  private static final int IDLE_ACCOUNTS = 4096;

  private final LinkSettings limits;
  private final Pool small = new Pool();
  private final Pool large = new Pool();
  private final Map<Object, Account> accounts = new ConcurrentHashMap<>();
  private volatile int sweepAt = IDLE_ACCOUNTS;

  public SendMemory(LinkSettings limits) {
    this.limits = limits;
  }

  /**
   * Counts a message until its outcome, or returns the limit that it would exceed. A repetition has
   * no effect.
   *
   * @param receiver equal for the messages that share a queue
   */
  public Optional<Overflow> admit(Outgoing message, Object receiver) {
    return admit(message, receiver, ENVELOPE_BYTES);
  }

  /**
   * Like {@link #admit(Outgoing, Object)}, for a message that enters the outbox or a local port.
   */
  public Optional<Overflow> admitQueued(Outgoing message) {
    return admit(message, message.target().port(), ENVELOPE_BYTES + QUEUED_BYTES);
  }

  private Optional<Overflow> admit(Outgoing message, Object receiver, int overhead) {
    if (message.account != null || message.isAttempt) {
      return Optional.empty();
    }
    Account account = accountOf(receiver);
    if (account.messages.get() >= limits.queued()) {
      return overflow("%d messages to the receiver are queued", limits.queued(), "queue");
    }
    if (!fits(message, account)) {
      return overflow(
          "%d bytes are queued", limits.queueBytes(), "queue-bytes or a quarter of the heap");
    }
    boolean isAwaited = message.isAwaited() || message.envelope().headers().replyTo().isPresent();
    message.overhead = overhead + (isAwaited ? AWAITED_BYTES : 0);
    message.account = account;
    account.add(message, 1);
    return Optional.empty();
  }

  /** Counts memory that a sender needs for a receiver, like small messages to it. Never refuses. */
  public Reservation reserve(Object receiver, long bytes) {
    Account account = accountOf(receiver);
    account.smallBytes.addAndGet(bytes);
    small.bytes.addAndGet(bytes);
    AtomicLong left = new AtomicLong(bytes);
    return () -> {
      long released = left.getAndSet(0);
      account.smallBytes.addAndGet(-released);
      small.bytes.addAndGet(-released);
    };
  }

  /** Memory that is counted until the first call of its method. */
  public interface Reservation {
    void release();
  }

  private static Optional<Overflow> overflow(String what, long limit, String setting) {
    return Optional.of(
        new Overflow(
            what.formatted(limit)
                + ", the limit of mesh.link.advanced."
                + setting
                + "; wait for the outcomes of earlier messages"));
  }

  /**
   * Returns whether there is room for a message. Beyond the node's limit, each receiver still gets
   * a share; for small messages, the shares together get half the limit.
   */
  private boolean fits(Outgoing message, Account account) {
    boolean isLarge = isLarge(message);
    long limit = limits.queueBytes();
    long used = (isLarge ? large : small).bytesBesides(message.content);
    long own = (isLarge ? account.largeBytes : account.smallBytes).get();
    return used < limit
        || own == 0
        || (own <= limit / SHARES && (isLarge || used - limit < limit / 2));
  }

  /** Returns the size of all messages that are counted. */
  long bytes() {
    return small.bytes.get() + large.bytes.get();
  }

  private boolean isLarge(Outgoing message) {
    return message.size() > limits.frameBytes();
  }

  /**
   * Returns the account of a receiver, and drops idle accounts when there are many. A message that
   * races with this is still counted.
   */
  private Account accountOf(Object receiver) {
    Account known = accounts.get(receiver);
    if (known != null) {
      return known;
    }
    if (accounts.size() >= sweepAt) {
      accounts
          .values()
          .removeIf(account -> account.smallBytes.get() + account.largeBytes.get() == 0);
      sweepAt = 2 * accounts.size() + IDLE_ACCOUNTS;
    }
    return accounts.computeIfAbsent(receiver, first -> new Account());
  }

  /** The messages to one receiver. */
  final class Account {
    private final AtomicInteger messages = new AtomicInteger();
    private final AtomicLong smallBytes = new AtomicLong();
    private final AtomicLong largeBytes = new AtomicLong();

    void release(Outgoing message) {
      add(message, -1);
    }

    private void add(Outgoing message, int sign) {
      boolean isLarge = isLarge(message);
      messages.addAndGet(sign);
      (isLarge ? largeBytes : smallBytes).addAndGet(sign * (message.size() + message.overhead));
      (isLarge ? large : small).add(message.content, message.overhead, sign);
    }
  }

  private static final class Pool {
    private final AtomicLong bytes = new AtomicLong();

    @SuppressWarnings("UndefinedEquals") // by identity
    private final Map<byte[], Integer> attachments = new ConcurrentHashMap<>();

    /** Counts a payload from the admission of its first envelope to the outcome of its last. */
    void add(Outgoing.Content content, int overhead, int sign) {
      long size = overhead;
      boolean isWhole = isFirstOrLast(content.admitted.addAndGet(sign), sign);
      if (isWhole && content.payload == null) {
        size += content.size;
      } else if (isWhole && content.payload != null) {
        size += content.payload.bytes().length;
        for (byte[] attachment : content.payload.attachments()) {
          Integer uses = attachments.merge(attachment, sign, (a, b) -> a + b == 0 ? null : a + b);
          size += isFirstOrLast(uses == null ? 0 : uses, sign) ? attachment.length : 0;
        }
      }
      bytes.addAndGet(sign * size);
    }

    private static boolean isFirstOrLast(int usesAfter, int sign) {
      return usesAfter == (sign > 0 ? 1 : 0);
    }

    /**
     * Returns the bytes in use, without those that this content already occupies for other
     * receivers.
     */
    long bytesBesides(Outgoing.Content content) {
      long own = 0;
      if (content.admitted.get() > 0) {
        own = content.size;
      } else if (content.payload != null) {
        for (byte[] attachment : content.payload.attachments()) {
          own += attachments.containsKey(attachment) ? attachment.length : 0;
        }
      }
      return bytes.get() - own;
    }
  }
}
