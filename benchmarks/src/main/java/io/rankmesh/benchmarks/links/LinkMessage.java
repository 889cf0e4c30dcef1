package io.rankmesh.benchmarks.links;

/** Messages to the actors at both sides of a link. */
sealed interface LinkMessage {
  /**
   * The record that the measured link transfers.
   *
   * @param sender index of the sender, starting at 0
   * @param number sequence number of the record, starting at 0
   * @param reply true if the receiver sends the record back through the measured link
   * @param filler random bytes that determine the size of the record
   */
  record Numbered(int sender, long number, boolean reply, byte[] filler) implements LinkMessage {}

  /** Confirms to a sender that a number of records has arrived. Always sent by plain Akka. */
  record Credit(int count) implements LinkMessage {}

  /**
   * Registers a sender with the receiver, which replies with {@link Welcome}.
   *
   * @param replies link address for replies
   * @param credits the actor that receives {@link Credit} and {@link Welcome}
   */
  record Hello(int sender, String replies, String credits) implements LinkMessage {}

  /** Tells a sender the link address for its records. */
  record Welcome(String records) implements LinkMessage {}

  /**
   * Sent by a link to its own actor. Permits a number of additional messages to a peer.
   *
   * @param peer the index that was passed to {@link Link#connect}
   * @param outlet the outlet to use from now on
   */
  record Granted(int peer, Outlet outlet, int count) implements LinkMessage {}

  /** Tells a sender to start or to stop sending at the maximum rate, without replies. */
  record Flood(boolean on) implements LinkMessage {}

  /**
   * Tells a sender to restart its sequence numbers at 0 and to measure round trips against this
   * schedule.
   */
  record Paced(Pace pace) implements LinkMessage {}

  /** Tells a sender to send an additional number of records and to request replies. */
  record Due(long count) implements LinkMessage {}
}
