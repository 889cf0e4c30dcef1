package io.rankmesh.internal.link.core;

import io.rankmesh.actor.UndeliverableReason;
import io.rankmesh.actor.UndeliverableReason.LeaseExpired;
import io.rankmesh.actor.UndeliverableReason.NoSuchName;
import io.rankmesh.actor.UndeliverableReason.Overflow;
import io.rankmesh.actor.UndeliverableReason.Restarting;
import io.rankmesh.actor.UndeliverableReason.TimedOut;
import io.rankmesh.topology.ActorId;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/**
 * The messages that a sender keeps for actors that are being restarted, one hold per actor. Times
 * are in nanoseconds. Not thread-safe.
 *
 * <p>A hold begins when a message comes back as {@link Restarting}, or when the actor has moved
 * while messages to its predecessor are in flight. New messages then join the hold. When nothing is
 * in flight any more, the sender probes the successor until it is open, and resends the messages in
 * their original order. The caller asks for the {@link #next} step of each hold periodically.
 *
 * <p>This keeps the order if a receiver that has rejected a message also rejects the later ones of
 * that sender, up to its next probe.
 *
 * @param <K> identifies an actor
 * @param <M> a message
 */
public final class Holds<K, M> {
  private static final long LONGEST_PROBE_INTERVAL = Duration.ofSeconds(1).toNanos();

  private final LinkSettings limits;
  private final Map<K, Hold> holds = new HashMap<>();
  private int count;
  private long bytes;

  /** What the sender knows about the proc of an actor. */
  public sealed interface Location {}

  /** The proc runs on this node, in the incarnation with this start number. */
  public record Running(String node, long incarnation) implements Location {}

  /** The proc is expected back. If it stays away, the messages are returned with {@code why}. */
  public record Absent(UndeliverableReason why) implements Location {}

  /** No successor is expected. */
  public record Gone(UndeliverableReason why) implements Location {}

  /** What the sender must do for a hold. */
  public sealed interface Step<M> {}

  /** Nothing, for now. */
  public record Wait<M>() implements Step<M> {}

  /** Ask whether the actor accepts messages, and pass the answer to {@link #probed}. */
  public record Probe<M>(Running at) implements Step<M> {}

  /** Send these messages, in this order, and only then ask for the next step. */
  public record Resend<M>(Running to, List<M> messages) implements Step<M> {}

  /** Return these messages. The hold has ended. */
  public record Return<M>(List<M> messages, UndeliverableReason why) implements Step<M> {}

  private record Entry<M>(M message, long size) {}

  public Holds(LinkSettings limits) {
    this.limits = limits;
  }

  public boolean isEmpty() {
    return holds.isEmpty();
  }

  public boolean hasMessages() {
    return count > 0;
  }

  /** Returns whether new messages to an actor must be {@linkplain #add added} instead of sent. */
  public boolean contains(K actor) {
    return holds.containsKey(actor);
  }

  /** Returns the actors that are on hold. */
  public List<K> actors() {
    return List.copyOf(holds.keySet());
  }

  /** Puts an actor on hold, or interrupts the release of its hold. */
  public void begin(K actor, long now) {
    holds.computeIfAbsent(actor, key -> new Hold(now)).isOpen = false;
  }

  /**
   * Adds a new message for an actor that is on hold.
   *
   * @param number increases in the order of sending
   * @param size of the serialized message, in bytes
   * @return the reason to return the message, if all holds together have the size of a link's queue
   */
  public Optional<UndeliverableReason> add(K actor, long number, M message, long size) {
    if (count >= limits.queued()) {
      return overflow(count + " messages", "queue");
    }
    if (bytes >= limits.queueBytes()) {
      return overflow(bytes + " bytes", "queue-bytes");
    }
    holds.get(actor).put(number, new Entry<>(message, size));
    return Optional.empty();
  }

  private static Optional<UndeliverableReason> overflow(String amount, String setting) {
    return Optional.of(
        new Overflow(
            amount + " wait for restarting actors, the limit of mesh.link.advanced." + setting));
  }

  /** Adds a message that has come back. It always fits, because the link had room for it. */
  public void addRejected(K actor, long number, M message, long size, long now) {
    begin(actor, now);
    holds.get(actor).put(number, new Entry<>(message, size));
  }

  /**
   * Records the answer to a probe.
   *
   * @param rejection empty if the actor accepts messages
   */
  public void probed(K actor, Probe<M> probe, Optional<UndeliverableReason> rejection, long now) {
    Hold hold = holds.get(actor);
    if (hold != null && hold.probe == probe) {
      hold.onAnswer(rejection, now);
    }
  }

  /**
   * Returns the next step for an actor that is on hold. The hold may end with any step.
   *
   * @param hasInFlight whether a message to any incarnation of the actor has no outcome yet
   */
  public Step<M> next(K actor, Location location, boolean hasInFlight, long now) {
    Hold hold = holds.get(actor);
    hold.observe(location, hasInFlight, now);
    Optional<UndeliverableReason> failure = hold.failure(now);
    if (failure.isPresent()) {
      return new Return<>(end(actor), failure.get());
    }
    if (!(location instanceof Running proc) || hasInFlight && !hold.isOpen) {
      return new Wait<>();
    }
    if (hold.messages.isEmpty()) {
      holds.remove(actor);
      return new Wait<>();
    }
    return hold.isOpen ? hold.resend(proc) : hold.probe(proc, now);
  }

  /** Ends a hold, if there is one. The caller must return its messages. */
  public List<M> end(K actor) {
    Hold hold = holds.remove(actor);
    List<M> all = new ArrayList<>();
    while (hold != null && !hold.messages.isEmpty()) {
      all.add(hold.takeFirst().message());
    }
    return all;
  }

  /**
   * Returns whether the proc runs and expects no successor. The messages are then resent to get
   * their own outcomes, because the actor may have started since the probe.
   */
  private static boolean isAboutActor(UndeliverableReason why) {
    return why instanceof NoSuchName missing && missing.name() instanceof ActorId
        || why instanceof LeaseExpired;
  }

  private final class Hold {
    private final TreeMap<Long, Entry<M>> messages = new TreeMap<>();
    private Location location; // null before the first step
    private long locatedAt;
    private long progressAt;
    private boolean isOpen;
    private Probe<M> probe; // the one without an answer, or null
    private long probeAt;
    private Optional<UndeliverableReason> rejection = Optional.empty(); // of the last probe
    private int resent; // this and the next since nothing was in flight
    private long resentBytes;

    Hold(long now) {
      progressAt = now;
    }

    void put(long number, Entry<M> entry) {
      messages.put(number, entry);
      count++;
      bytes += entry.size();
    }

    Entry<M> takeFirst() {
      Entry<M> first = messages.pollFirstEntry().getValue();
      count--;
      bytes -= first.size();
      return first;
    }

    /** A message in flight counts as progress, because its link has a timeout of its own. */
    void observe(Location current, boolean hasInFlight, long now) {
      if (!current.equals(location)) {
        location = current;
        locatedAt = now;
        progressAt = now;
        probeAt = now;
        isOpen = false;
        probe = null;
        rejection = Optional.empty();
      }
      if (hasInFlight) {
        progressAt = now;
      } else {
        resent = 0;
        resentBytes = 0;
      }
    }

    /** So does the answer {@link Restarting}, which a proc gives only for a limited time. */
    void onAnswer(Optional<UndeliverableReason> answer, long now) {
      probe = null;
      probeAt = now + Math.min(LONGEST_PROBE_INTERVAL, (now - locatedAt) / 4 + 1);
      isOpen = answer.stream().allMatch(Holds::isAboutActor);
      rejection = answer;
      if (isOpen || answer.get() instanceof Restarting) {
        progressAt = now;
      }
    }

    Optional<UndeliverableReason> failure(long now) {
      if (location instanceof Gone gone) {
        return Optional.of(gone.why());
      }
      if (now - progressAt < limits.delivery()) {
        return Optional.empty();
      }
      if (location instanceof Absent absent) {
        return Optional.of(absent.why());
      }
      return rejection
          .filter(why -> why.isCertain() && !(why instanceof Restarting))
          .or(() -> Optional.of(new TimedOut(Duration.ofNanos(limits.delivery()))));
    }

    Step<M> probe(Running proc, long now) {
      if (probe != null || now - probeAt < 0) {
        return new Wait<>();
      }
      probe = new Probe<>(proc);
      return probe;
    }

    /** Resends a window at a time, so that the successor is not taken for an actor that lags. */
    Step<M> resend(Running proc) {
      List<M> batch = new ArrayList<>();
      while (!messages.isEmpty()
          && resent <= limits.queued() / 16
          && resentBytes <= limits.credit() / 16) {
        Entry<M> first = takeFirst();
        batch.add(first.message());
        resent++;
        resentBytes += first.size();
      }
      return batch.isEmpty() ? new Wait<>() : new Resend<>(proc, batch);
    }
  }
}
