package io.rankmesh.internal.diagnostics;

import com.fasterxml.jackson.annotation.JsonTypeName;
import io.rankmesh.topology.RankSet;
import java.time.Duration;

/**
 * Ranks that are doing the same thing.
 *
 * @param ranks for a {@link Activity.UserThread}, the ranks that it may belong to
 * @param shortest the shortest time that one of the ranks has been doing this; for an idle actor,
 *     the time since its last message; zero if unknown
 * @param longest the longest such time
 * @param minMessages length of the shortest mailbox of these actors
 * @param maxMessages length of the longest mailbox
 */
@JsonTypeName("rank-activity")
public record RankActivity(
    RankSet ranks,
    Activity activity,
    Duration shortest,
    Duration longest,
    int minMessages,
    int maxMessages) {
  /** Mailbox length at which an actor is considered to be falling behind. */
  public static final int LONG_QUEUE = 100;

  /** Creates the activity of ranks without mailboxes, whose duration is unknown. */
  public RankActivity(RankSet ranks, Activity activity) {
    this(ranks, activity, Duration.ZERO, Duration.ZERO, 0, 0);
  }

  /** Returns whether an actor has so many messages in its mailbox that it cannot keep up. */
  public boolean hasLongQueue() {
    return maxMessages >= LONG_QUEUE;
  }
}
