package io.rankmesh.internal.link.core;

import io.rankmesh.actor.FailureCause;
import io.rankmesh.actor.FailureCause.CannotDeserialize;
import io.rankmesh.actor.FailureCause.NoSuchName;
import io.rankmesh.actor.FailureCause.Overflow;
import io.rankmesh.actor.FailureCause.ProcLost;
import io.rankmesh.actor.FailureCause.StaleIncarnation;
import io.rankmesh.actor.FailureCause.TooLarge;
import io.rankmesh.protocol.routing.MessageEnvelope;
import io.rankmesh.protocol.routing.Payload;
import java.nio.ByteBuffer;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Supplier;
import java.util.stream.Collectors;

/** The outcome of each message of a history. Fails as soon as an outcome violates RT-5. */
final class Ledger {
  private static final int STEPS_KEPT = Integer.getInteger("mesh.link.steps", 60);

  private final Timeline timeline;
  private final Map<String, Long> counts;
  private final List<Entry> entries = new ArrayList<>();
  private final Map<String, Integer> lastBegun = new HashMap<>();
  private final Deque<Step> steps = new ArrayDeque<>();

  private final Map<Target, Integer> firstRefused = new HashMap<>();
  private boolean calm;
  private boolean planned;

  private record Step(long time, Supplier<String> what) {
    @Override
    public String toString() {
      return time / 1000 + " us: " + what.get();
    }
  }

  /** An envelope. Its payload starts with the number of the first envelope of its cast. */
  static final class Entry {
    final int id;
    final long sender;
    final Target target;
    final long postedAt; // by the sender's clock
    MessageEnvelope envelope;
    boolean isNew = true; // until the sender has taken it
    boolean begun;
    FailureCause returned;

    Entry(int id, long sender, Target target, long postedAt) {
      this.id = id;
      this.sender = sender;
      this.target = target;
      this.postedAt = postedAt;
    }

    boolean isOpen() {
      return !begun && returned == null;
    }
  }

  Ledger(Timeline timeline, Map<String, Long> counts) {
    this.timeline = timeline;
    this.counts = counts;
  }

  void step(Supplier<String> what) {
    if (steps.size() == STEPS_KEPT) {
      steps.remove();
    }
    steps.add(new Step(timeline.now(), what));
  }

  void count(String what, long times) {
    counts.merge(what, times, Long::sum);
  }

  Entry post(long sender, Target target, long now) {
    Entry entry = new Entry(entries.size(), sender, target, now);
    entries.add(entry);
    return entry;
  }

  Entry entry(int id) {
    return entries.get(id);
  }

  /** Identifies an envelope, and checks that it is unchanged. */
  int idOf(MessageEnvelope envelope) {
    Payload payload = TestLink.payloadOf(envelope);
    int id = ByteBuffer.wrap(payload.bytes()).getInt();
    while (!entry(id).target.port().equals(envelope.destination())) {
      id++;
    }
    MessageEnvelope sent = entry(id).envelope;
    require(
        payload.equals(TestLink.payloadOf(sent))
            && envelope.sender().equals(sent.sender())
            && envelope.headers().equals(sent.headers()),
        () -> sent + " has become " + envelope);
    return id;
  }

  List<Entry> entries() {
    return entries;
  }

  void begun(int id) {
    Entry entry = entries.get(id);
    step(() -> "begins " + id);
    require(!entry.begun, () -> id + " begins twice");
    require(entry.returned == null, () -> id + " begins after it was returned " + entry.returned);
    Integer last = lastBegun.put(entry.sender + " " + entry.target, id);
    require(last == null || last < id, () -> id + " begins after " + last);
    requireSuffix(entry);
    entry.begun = true;
    count(
        TestLink.payloadOf(entry.envelope).attachments().isEmpty()
            ? "delivered"
            : "delivered with attachments",
        1);
  }

  /** From now on, accepted messages must not be returned. */
  void beCalm() {
    calm = true;
  }

  /** From now on, no outcome may be unknown, and the refused messages must be a suffix. */
  void bePlanned() {
    planned = true;
  }

  private void requireSuffix(Entry entry) {
    int begun = lastBegun.getOrDefault(entry.sender + " " + entry.target, -1);
    int refused = firstRefused.getOrDefault(entry.target, Integer.MAX_VALUE);
    require(begun < refused, () -> begun + " has begun, but " + refused + " is refused");
  }

  void returned(int id, FailureCause why) {
    Entry entry = entries.get(id);
    step(() -> "returns " + id + ": " + why);
    require(entry.returned == null, () -> id + " returned twice");
    require(
        !entry.begun || why instanceof FailureCause.Unknown,
        () -> id + " has begun and is returned with " + why);
    require(!(why instanceof Overflow) || entry.isNew, () -> id + " comes back late: " + why);
    require(
        !calm || why instanceof Overflow || why instanceof NoSuchName || isAnswer(why),
        () -> id + " comes back for no reason: " + why);
    require(
        !planned || !(why instanceof FailureCause.Unknown), () -> id + " has an unknown outcome");
    if (planned && why instanceof ProcLost) {
      firstRefused.merge(entry.target, id, Math::min);
      requireSuffix(entry);
    }
    entry.returned = why;
    count(why.getClass().getSimpleName(), 1);
    if (entry.begun) {
      count("begun before it was returned as unknown", 1);
    }
  }

  private static boolean isAnswer(FailureCause why) {
    return why instanceof CannotDeserialize
        || why instanceof StaleIncarnation
        || why instanceof TooLarge;
  }

  void require(boolean holds, Supplier<String> what) {
    if (!holds) {
      throw new AssertionError(what.get());
    }
  }

  /** The last of them. */
  String steps() {
    return steps.stream().map(Step::toString).collect(Collectors.joining("\n"));
  }

  static Map<String, Long> newCounts() {
    return new TreeMap<>();
  }
}
