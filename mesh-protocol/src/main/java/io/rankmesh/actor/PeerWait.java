package io.rankmesh.actor;

import io.rankmesh.topology.RankSet;
import java.time.Duration;

/**
 * A call in which an actor waits for other members of its actor mesh. Ranks are those of the world.
 */
public sealed interface PeerWait {
  /** Returns the call as people read it, such as {@code allReduce(float[1000], SUM)}. */
  String call();

  /** Returns how long the call has been waiting. Less than a second is normal work. */
  Duration age();

  /**
   * An operation that all members of a group must enter.
   *
   * @param group identifies the group among all groups of the actor mesh; never shown
   * @param number position among the collectives of the group, from 1
   * @param members the ranks of the group
   */
  record Collective(String group, long number, String call, RankSet members, Duration age)
      implements PeerWait {
    public Collective {
      if (number < 1) {
        throw new IllegalArgumentException(
            call + ": collectives are numbered from 1, but this one has number " + number);
      }
    }
  }

  /**
   * A call that waits for one peer, such as {@code receive(source 3, tag 0)}.
   *
   * @param peer the rank that it waits for
   */
  record Message(String call, int peer, Duration age) implements PeerWait {
    public Message {
      if (peer < 0) {
        throw new IllegalArgumentException(call + ": " + peer + " is not a rank");
      }
    }
  }
}
