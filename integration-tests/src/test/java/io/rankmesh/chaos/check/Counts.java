package io.rankmesh.chaos.check;

import java.time.Duration;

/**
 * The number of checked items.
 *
 * @param unknownDelivered the number of unknown messages that had been delivered
 * @param large the number of messages that exceed a frame
 * @param unanswered the number of requests that failed
 * @param senderEnded the number of messages without an outcome whose sender ended before one was
 *     due
 * @param takenAlong the number of messages whose receiver was killed while it handled them
 * @param tolerated the number of tolerated disturbances that were checked for a loss of work
 * @param longestOverlap the longest overlap of two incarnations of a rank
 */
public record Counts(
    int sent,
    int delivered,
    int notDelivered,
    int unknown,
    int unknownDelivered,
    int large,
    int largeDelivered,
    int replies,
    int largeReplies,
    int unanswered,
    int senderEnded,
    int takenAlong,
    int lives,
    int commands,
    int decisions,
    int checkpoints,
    int staleUses,
    int tolerated,
    Duration longestOverlap) {
  String text() {
    return "messages: "
        + sent
        + " sent, "
        + delivered
        + " delivered, "
        + notDelivered
        + " returned, "
        + unknown
        + " unknown ("
        + unknownDelivered
        + " of them delivered before), "
        + senderEnded
        + " of senders that ended, "
        + takenAlong
        + " taken along by receivers that were killed\nlarge messages: "
        + large
        + " sent, "
        + largeDelivered
        + " delivered\nrequests: "
        + replies
        + " replies ("
        + largeReplies
        + " of them large), "
        + unanswered
        + " failed\nlives: "
        + lives
        + " of procs and clients, longest overlap "
        + longestOverlap.toMillis()
        + " ms, commands with an epoch: "
        + commands
        + ", decisions of control planes: "
        + decisions
        + "\ncheckpoints: "
        + checkpoints
        + ", uses of stale handles: "
        + staleUses
        + "\ntolerated disturbances judged: "
        + (tolerated > 0 ? tolerated : "none, so this run says nothing about availability");
  }
}
