package io.rankmesh.internal.compute.collective;

/**
 * An operation of a rank in a group.
 *
 * @param text the operation and those of its arguments that must be equal on all ranks, such as
 *     {@code allReduce(float[1000], SUM)}
 * @param tag the user's tag, or {@link Packet#COLLECTIVE}
 */
public record Call(Group group, String text, int tag) {
  boolean isCollective() {
    return tag == Packet.COLLECTIVE;
  }

  @Override
  public String toString() {
    return text + group.qualifier();
  }
}
