package io.rankmesh.internal.link.core;

import io.rankmesh.internal.settings.Settings;
import java.time.Duration;

/**
 * The settings in the section {@code mesh.link}, in messages, bytes and nanoseconds. A message has
 * <em>begun</em> once its actor starts to handle it.
 *
 * @param delivery time without progress after which the messages of a link are returned
 * @param echoTtl the time to live of an echo: how long after an echoed ack was sent handling may
 *     begin
 * @param queued maximum number of messages to one receiver that have not begun
 * @param queueBytes total size of the messages that have not begun, at which a node refuses to send
 *     more; also the memory of a node for reassembly
 * @param credit total size of the messages that another node may send before they have begun
 * @param window maximum size of the frames that are sent but not acknowledged
 * @param frameBytes maximum size of a frame; larger messages are fragmented
 * @param largest size of the largest message that this node can receive
 * @param ackEvery number of messages after which an ack is sent immediately
 * @param ackDelay time after which an ack is sent for fewer messages
 * @param probeAfter initial time without progress after which the sender probes
 */
public record LinkSettings(
    long delivery,
    long echoTtl,
    int queued,
    long queueBytes,
    long credit,
    long window,
    int frameBytes,
    long largest,
    int ackEvery,
    long ackDelay,
    long probeAfter) {
  /** Safety factor for clock drift and scheduling delays. */
  private static final double DRIFT = 1.2;

  /** Space in an Artery frame for names, types and Artery's overhead. */
  private static final int ENVELOPE_BYTES = 8 * 1024;

  public LinkSettings {
    if (delivery < 2 * fence(echoTtl)) {
      throw new IllegalArgumentException(
          "mesh.link.delivery-timeout must be at least %s ms, 2.4 times mesh.link.advanced.echo-ttl, was %s ms"
              .formatted(
                  Duration.ofNanos(2 * fence(echoTtl)).toMillis(),
                  Duration.ofNanos(delivery).toMillis()));
    }
  }

  /**
   * Reads the settings.
   *
   * @param in the section {@code mesh.link}
   * @param autoDelivery the delivery timeout if its setting is "auto"
   * @param arteryFrame maximum size of an Artery frame, in bytes
   * @param heap maximum size of this JVM's heap, in bytes
   * @throws IllegalArgumentException if a value is invalid; the message names its path
   */
  public static LinkSettings from(Settings in, Duration autoDelivery, int arteryFrame, long heap) {
    long frame = in.bytes("advanced.frame-bytes", 1024, Integer.MAX_VALUE);
    return new LinkSettings(
        in.positiveDurationOrAuto("delivery-timeout", autoDelivery).toNanos(),
        in.positiveDuration("advanced.echo-ttl").toNanos(),
        in.integer("advanced.queue", 1, 1_000_000),
        Math.min(heap / 4, in.bytes("advanced.queue-bytes", 1024, Long.MAX_VALUE)),
        Math.min(heap / 8, in.bytes("advanced.credit", 1024, Long.MAX_VALUE)),
        in.bytes("advanced.window", 1024, Integer.MAX_VALUE),
        (int) Math.min((arteryFrame - ENVELOPE_BYTES) / 2, frame),
        heap / 2, // the serialized and the deserialized message exist at the same time
        in.integer("advanced.ack-every", 1, 1_000_000),
        in.positiveDuration("advanced.ack-delay").toNanos(),
        in.positiveDuration("advanced.probe-after").toNanos());
  }

  private static long fence(long echoTtl) {
    return (long) (echoTtl * DRIFT);
  }

  /** Returns how long a node that exits waits for messages that make no progress. */
  public long patience() {
    return 5 * probeAfter;
  }

  /** Returns how long a node that exits waits for a node that should respond at once. */
  public long linger() {
    return 3 * patience();
  }

  /** Returns the time after which all echoes sent so far have expired. */
  public long fence() {
    return fence(echoTtl);
  }
}
