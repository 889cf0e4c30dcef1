package io.rankmesh.internal.link.core;

import io.rankmesh.protocol.settings.Settings;
import java.time.Duration;

/**
 * The settings in the section {@code mesh.link}, in messages, bytes and nanoseconds.
 *
 * @param delivery maximum time that a message may be in transit before it is returned
 * @param lease how long after an echoed ack was sent handling may begin
 * @param queued maximum number of messages that are queued or in flight
 * @param bytes maximum total size of the messages whose handling has not begun
 * @param perDestination maximum number of messages to one destination that have not begun
 * @param inFlight maximum number of messages that are sent but not acknowledged
 * @param frameBytes maximum size of a frame, unless a single message is larger
 * @param messageBytes maximum size of a payload
 * @param ackEvery number of messages after which an ack is sent immediately
 * @param ackDelay time after which an ack is sent for fewer messages
 * @param resendAfter initial time without an ack after which a frame is retransmitted
 */
public record LinkSettings(
    long delivery,
    long lease,
    int queued,
    long bytes,
    int perDestination,
    int inFlight,
    int frameBytes,
    int messageBytes,
    int ackEvery,
    long ackDelay,
    long resendAfter) {
  /** Safety factor for clock drift and scheduling delays. */
  private static final double DRIFT = 1.2;

  /** Space in an Artery frame for names, types and Artery's overhead. */
  private static final int ENVELOPE_BYTES = 8 * 1024;

  public LinkSettings {
    if (delivery < 2 * fence(lease)) {
      throw new IllegalArgumentException(
          "mesh.link.delivery-timeout must be at least %s ms, 2.4 times mesh.link.advanced.lease, was %s ms"
              .formatted(
                  Duration.ofNanos(2 * fence(lease)).toMillis(),
                  Duration.ofNanos(delivery).toMillis()));
    }
  }

  /**
   * Reads the settings.
   *
   * @param in the section {@code mesh.link}
   * @param arteryFrame maximum size of an Artery frame, in bytes
   * @throws IllegalArgumentException if a value is invalid; the message names its path
   */
  public static LinkSettings from(Settings in, int arteryFrame) {
    int messageBytes = arteryFrame - ENVELOPE_BYTES;
    return new LinkSettings(
        in.positiveDuration("delivery-timeout").toNanos(),
        in.positiveDuration("advanced.lease").toNanos(),
        in.integer("advanced.queue", 1, 1_000_000),
        in.bytes("advanced.queue-bytes", 1024, Long.MAX_VALUE),
        in.integer("advanced.destination-queue", 1, 1_000_000),
        in.integer("advanced.in-flight", 1, 1_000_000),
        (int) Math.min(messageBytes / 2, in.bytes("advanced.frame-bytes", 1024, Integer.MAX_VALUE)),
        messageBytes,
        in.integer("advanced.ack-every", 1, 1_000_000),
        in.positiveDuration("advanced.ack-delay").toNanos(),
        in.positiveDuration("advanced.retransmit-after").toNanos());
  }

  private static long fence(long lease) {
    return (long) (lease * DRIFT);
  }

  /** Returns the share of a cast in {@link #maxCastLoad}: 1, and more if its messages are large. */
  public int castLoad(long payloadBytes) {
    return 1 + (int) (payloadBytes * queued / bytes);
  }

  /**
   * Returns the maximum load of the casts that wait for one actor. This is half of a link's queue,
   * so that a link can always transfer casts to the other actors.
   */
  public int maxCastLoad() {
    return Math.max(1, queued / 2);
  }

  /** Returns the time after which all leases renewed so far have expired. */
  public long fence() {
    return fence(lease);
  }
}
