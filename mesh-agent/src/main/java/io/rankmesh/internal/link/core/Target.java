package io.rankmesh.internal.link.core;

import io.rankmesh.topology.ActorId;
import io.rankmesh.topology.PortId;
import io.rankmesh.topology.WorldId;
import java.util.List;
import java.util.Optional;

/**
 * The destination of messages.
 *
 * @param incarnation start of the intended incarnation of the proc, or one of the constants
 * @param lane messages keep their order within a lane, and do not wait for those of other lanes
 * @param channel present if the messages are from this channel. They then go to the corresponding
 *     channel of the port's owner.
 */
public record Target(PortId port, long incarnation, String lane, Optional<ChannelId> channel) {
  /** Any incarnation of the proc. */
  public static final long ANY_INCARNATION = -1;

  /**
   * A port for replies, of whichever process runs at the address. Its messages need no lease, so
   * they are delivered a round trip sooner, and even if their sender exits. In return, one that was
   * returned as unknown may still be delivered.
   */
  public static final long FOR_REPLIES = -2;

  /** Creates the target for a port. */
  public Target(PortId port, long incarnation, String lane) {
    this(port, incarnation, lane, Optional.empty());
  }

  /** Creates the target for a port of an actor, in the lane of that actor. */
  public Target(PortId port, long incarnation) {
    this(port, incarnation, lane(port.owner().owner().world(), port.owner().name()));
  }

  /** Returns the target for the messages of a channel, which has its own lane. */
  public static Target ofChannel(ActorId member, long incarnation, ChannelId channel) {
    String lane = lane(member.world(), member.name()) + "/" + channel.name();
    return new Target(member.inbox(), incarnation, lane, Optional.of(channel));
  }

  /** Returns the lane of the messages to the actors of this name, on all ranks of a world. */
  public static String lane(WorldId world, String actor) {
    return world + "." + actor;
  }

  /** Returns what the messages to one receiver have in common, whatever its incarnation. */
  public Object receiver() {
    return channel.isEmpty() ? port : List.of(port, channel.get());
  }

  public boolean isForReplies() {
    return incarnation == FOR_REPLIES;
  }
}
