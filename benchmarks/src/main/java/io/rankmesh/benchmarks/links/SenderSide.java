package io.rankmesh.benchmarks.links;

import akka.actor.typed.ActorRef;
import akka.actor.typed.ActorRefResolver;
import io.rankmesh.benchmarks.links.LinkMessage.Due;
import io.rankmesh.benchmarks.links.LinkMessage.Flood;
import io.rankmesh.benchmarks.links.LinkMessage.Paced;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.LongAdder;
import java.util.concurrent.locks.LockSupport;
import org.HdrHistogram.AtomicHistogram;

/** The senders' JVM. The constants describe its commands. */
final class SenderSide implements Side {
  /** Connects all senders to the receiver. The argument is the receiver's address. */
  static final String CONNECT = "connect";

  /** Starts sending at the maximum rate, until {@value #QUIET}. */
  static final String FLOOD = "flood";

  static final String QUIET = "quiet";

  /** Returns a {@link Usage} without the number of messages, which only the receiver counts. */
  static final String USAGE = "usage";

  /**
   * Measures round trips and returns {@link RoundTrips}. The arguments are the messages per second
   * of all senders, the warm-up in ms and the duration in ms.
   */
  static final String PACE = "pace";

  /**
   * Measures serialization. The argument is the number of repetitions. Returns the number of
   * allocated bytes per record and the size of a serialized record.
   */
  static final String PAYLOAD = "payload";

  /**
   * How many times the measured rate the warm-up uses. The JVM compiles a method after a number of
   * calls. With few large records, it would otherwise still compile during the measurement.
   */
  private static final int WARM_UP_SPEED = 4;

  private static final String DONE = "done";
  private static final long PATIENCE_NANOS = TimeUnit.SECONDS.toNanos(60);
  private static final long POLL_NANOS = 1_000_000;

  private final Link link;
  private final Case sent;
  private final PayloadCost cost;
  private final byte[] filler;
  private final Sender.Counters counters = new Sender.Counters();
  private final Usage.Meter meter = new Usage.Meter();
  private final List<ActorRef<LinkMessage>> senders = new ArrayList<>();

  SenderSide(Link link, Case sent) {
    this.link = link;
    this.sent = sent;
    this.cost = new PayloadCost(link.system());
    this.filler = cost.filler(sent.bytes());
  }

  @Override
  public String reply(String... words) throws Exception {
    return switch (words[0]) {
      case CONNECT -> connect(words[1]);
      case FLOOD -> flood(true);
      case QUIET -> flood(false);
      case USAGE -> meter.now(0).toString();
      case PACE ->
          pace(Double.parseDouble(words[1]), Long.parseLong(words[2]), Long.parseLong(words[3]))
              .toString();
      case PAYLOAD ->
          cost.allocatedBytes(filler, Integer.parseInt(words[1]))
              + " "
              + cost.serializedBytes(filler);
      default -> throw new IllegalArgumentException("unknown command " + words[0]);
    };
  }

  private String connect(String contact) throws TimeoutException {
    ActorRef<LinkMessage> receiver = ActorRefResolver.get(link.system()).resolveActorRef(contact);
    for (int i = 0; i < sent.senders(); i++) {
      senders.add(
          link.spawn(
              "sender-" + i, Sender.create(link, i, sent.window(), filler, receiver, counters)));
    }
    await(counters.connected(), sent.senders(), "senders could connect");
    return DONE;
  }

  private String flood(boolean on) {
    senders.forEach(sender -> sender.tell(new Flood(on)));
    return DONE;
  }

  private RoundTrips pace(double perSecond, long warmUpMs, long measureMs) throws TimeoutException {
    long interval = Math.max(1, (long) (sent.senders() * 1e9 / perSecond));
    run(Math.max(1, interval / WARM_UP_SPEED), warmUpMs);
    return RoundTrips.of(run(interval, measureMs));
  }

  /** Tells the senders to send their messages at the scheduled times and waits for all replies. */
  private AtomicHistogram run(long intervalNanos, long forMs) throws TimeoutException {
    Pace pace = Pace.startingNow(intervalNanos, sent.senders());
    long each = Math.max(1, TimeUnit.MILLISECONDS.toNanos(forMs) / intervalNanos);
    counters.replied().reset();
    senders.forEach(sender -> sender.tell(new Paced(pace)));
    long[] requested = new long[senders.size()];
    long all = each * senders.size();
    for (long sum = 0; sum < all; ) {
      long now = System.nanoTime();
      for (int i = 0; i < requested.length; i++) {
        long due = Math.min(each, pace.dueBy(now, i)) - requested[i];
        if (due > 0) {
          senders.get(i).tell(new Due(due));
          requested[i] += due;
          sum += due;
        }
      }
      LockSupport.parkNanos(intervalNanos / senders.size());
    }
    await(counters.replied(), all, "messages were echoed");
    return pace.roundTrips();
  }

  private static void await(LongAdder count, long expected, String what) throws TimeoutException {
    long deadline = System.nanoTime() + PATIENCE_NANOS;
    while (count.sum() < expected) {
      if (System.nanoTime() > deadline) {
        throw new TimeoutException("only " + count + " of " + expected + " " + what);
      }
      LockSupport.parkNanos(POLL_NANOS);
    }
  }
}
