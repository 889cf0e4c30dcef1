package io.rankmesh.internal.link.core;

import io.rankmesh.protocol.routing.Payload;
import io.rankmesh.topology.Labels;
import io.rankmesh.topology.PortId;
import java.util.List;
import java.util.Optional;

/**
 * A batch of messages with consecutive numbers, and an echo of the latest ack.
 *
 * @param from unique id of the sender's node
 * @param to unique id of the receiver's node, or 0 while the sender does not know it
 * @param echo time of the latest {@link LinkAck} received, by the receiver's clock; {@link
 *     #NO_ECHO} if the sender does not want further messages to be delivered
 * @param ackNumber number of that ack
 * @param first number of the first message; in a frame without messages, number of the next message
 */
public record Frame(
    long from, long to, long epoch, long echo, long ackNumber, long first, List<Parcel> parcels) {
  /** The echo of a frame that does not renew the lease. */
  public static final long NO_ECHO = Long.MIN_VALUE;

  /**
   * One message on a link. The first message that needs a name carries it, and later ones carry
   * only its number.
   *
   * @param destination number of the destination in this epoch
   * @param newDestination the destination to which the number refers, if this message is the first
   *     to use it
   * @param type number of the payload's type in this epoch
   * @param newType the type to which the number refers, if this message is the first to use it
   * @param bytes the payload, which must not be modified
   * @param headers the headers, which most messages do not have
   */
  public record Parcel(
      int destination,
      Optional<Target> newDestination,
      int type,
      Optional<PayloadType> newType,
      byte[] bytes,
      Labels headers) {}

  /**
   * Identifies how the bytes of a payload are deserialized.
   *
   * @param serializerId identifier of the serializer in Akka's registry
   * @param manifest manifest for that serializer
   */
  public record PayloadType(int serializerId, String manifest) {
    /** Returns the type of a payload. */
    static PayloadType of(Payload payload) {
      return new PayloadType(payload.serializerId(), payload.manifest());
    }

    /** Returns the bytes as a payload of this type. */
    public Payload payload(byte[] bytes) {
      return new Payload(serializerId, manifest, bytes);
    }
  }

  /**
   * The destination of messages.
   *
   * @param incarnation start of the intended incarnation of the proc, or {@link #ANY_INCARNATION}
   */
  public record Target(PortId port, long incarnation) {
    /** Any incarnation of the proc. */
    public static final long ANY_INCARNATION = -1;

    /**
     * A port of the node itself, which receives messages for many recipients. Its queue limit is
     * that of the whole link.
     */
    public static final long OF_NODE = 0;

    boolean isOfNode() {
      return incarnation == OF_NODE;
    }
  }
}
