package io.rankmesh.internal.link.core;

import io.rankmesh.topology.PortId;
import io.rankmesh.topology.WorldId;

/**
 * The destination of messages.
 *
 * @param incarnation start of the intended incarnation of the proc, or one of the constants
 * @param lane messages keep their order within a lane, and do not wait for those of other lanes
 */
public record Target(PortId port, long incarnation, String lane) {
  /** Any incarnation of the proc. */
  public static final long ANY_INCARNATION = -1;

  /**
   * A port for replies, of whichever process runs at the address. Its messages need no echo, so
   * they are delivered a round trip sooner, and even if their sender exits. In return, one that was
   * returned as unknown may still be delivered.
   */
  public static final long FOR_REPLIES = -2;

  /** Creates the target for a port of an actor, in the lane of that actor. */
  public Target(PortId port, long incarnation) {
    this(port, incarnation, lane(port.owner().owner().world(), port.owner().name()));
  }

  /** Returns the lane of the messages to the actors of this name, on all ranks of a world. */
  public static String lane(WorldId world, String actor) {
    return world + "." + actor;
  }

  public boolean isForReplies() {
    return incarnation == FOR_REPLIES;
  }
}
