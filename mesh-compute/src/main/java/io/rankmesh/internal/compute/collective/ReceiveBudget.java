package io.rankmesh.internal.compute.collective;

import io.rankmesh.internal.compute.collective.Packet.Stream;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.BiConsumer;
import java.util.function.LongSupplier;
import java.util.function.Predicate;

/**
 * Divides one rank's memory for unreceived messages among its senders. Not thread-safe.
 *
 * <p>As in the flow control of QUIC (RFC 9000, section 4.1), each sender has a limit on the total
 * size of its messages, and tells the receiver when that blocks it. Half of the budget is divided
 * equally, so that no sender starves. The other half is a pool for the senders that need more, in
 * the order of their requests. Two messages may exceed the budget: one that is alone in the pool,
 * and one that the rank is waiting for.
 */
final class ReceiveBudget {
  /** How many bytes all senders together may send before they need credit from the receiver. */
  private static final long INITIAL_BYTES = 1 << 20;

  private final int senders;
  private final LongSupplier budgetBytes;
  private final BiConsumer<Integer, Long> raise;
  private final Map<Integer, Account> accounts = new HashMap<>(); // by rank
  private final List<Request> requests = new ArrayList<>(); // oldest first

  private record Request(Stream stream, long limit) {}

  private final class Account {
    private long limit = initialLimit();
    private long received;
    private boolean wasBlocked; // only a sender that has been blocked gets its share refilled
  }

  /**
   * Creates the budget of one receiving rank.
   *
   * @param raise tells a sender, by rank, how many bytes it may now send in total
   */
  ReceiveBudget(int senders, LongSupplier budgetBytes, BiConsumer<Integer, Long> raise) {
    this.senders = senders;
    this.budgetBytes = budgetBytes;
    this.raise = raise;
  }

  /**
   * Returns how many bytes each sender may send before it needs the receiver's permission for more.
   */
  long initialLimit() {
    return INITIAL_BYTES / senders;
  }

  /**
   * Returns the size of the half of the receive buffer that all senders share. One sender may fill
   * it if no other needs it.
   */
  long poolBytes() {
    return budgetBytes.getAsLong() / 2;
  }

  private long shareBytes() {
    return Math.max(initialLimit(), poolBytes() / senders);
  }

  private Account account(int rank) {
    return accounts.computeIfAbsent(rank, first -> new Account());
  }

  /**
   * Records that a blocked sender asks for permission to send up to {@code limit} bytes in total.
   */
  void onBlocked(Stream stream, long limit) {
    account(stream.source()).wasBlocked = true;
    requests.add(new Request(stream, limit));
  }

  /** Returns whether the sender {@code rank} is blocked, waiting for room in the receive buffer. */
  boolean blocks(int rank) {
    return requests.stream().anyMatch(request -> request.stream().source() == rank);
  }

  /**
   * Frees the buffer space of a message that a receive call has taken. If its sender was ever
   * blocked and has less than half of its byte allowance left, refills that allowance.
   */
  void onReceived(int rank, long bytes) {
    Account account = account(rank);
    account.received += bytes;
    if (account.wasBlocked && account.limit - account.received < shareBytes() / 2) {
      raise(rank, 0);
    }
  }

  /**
   * Lets blocked senders continue if their next messages fit into the receive buffer.
   *
   * @param mayExceed whether to allow a message with this sender, group and tag although it does
   *     not fit
   */
  void grant(Predicate<Stream> mayExceed) {
    if (requests.isEmpty()) {
      return;
    }
    long share = shareBytes();
    long pooled = 0;
    for (Account account : accounts.values()) {
      pooled += Math.max(0, account.limit - account.received - share);
    }
    boolean isFirst = true;

    for (var open = requests.iterator(); open.hasNext(); ) {
      Request request = open.next();
      Account account = account(request.stream().source());
      long more = request.limit() - Math.max(account.limit, account.received + share);
      boolean fits = more <= 0 || (isFirst && (pooled == 0 || pooled + more <= poolBytes()));
      if (fits || mayExceed.test(request.stream())) {
        open.remove();
        raise(request.stream().source(), request.limit());
        pooled += Math.max(0, more);
      } else {
        isFirst = false;
      }
    }
  }

  private void raise(int rank, long atLeast) {
    Account account = account(rank);
    long limit = Math.max(atLeast, account.received + shareBytes());
    if (limit > account.limit) {
      account.limit = limit;
      raise.accept(rank, limit);
    }
  }
}
