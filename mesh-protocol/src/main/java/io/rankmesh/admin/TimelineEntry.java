package io.rankmesh.admin;

import io.rankmesh.topology.RankSet;
import java.time.Instant;

/**
 * Something that has happened in a world. Similar events that are close in time share one entry.
 *
 * @param from time of the first event, or the beginning of a period
 * @param to time of the last event, or the end of a period; not before {@code from}
 * @param ranks the ranks concerned; empty if it concerns the whole world
 * @param text what has happened, in one line, without the ranks
 */
public record TimelineEntry(Instant from, Instant to, Kind kind, RankSet ranks, String text) {

  /** The kinds of entries. */
  public enum Kind {
    /** The world was created, stopped or evicted, or its programs have all exited. */
    WORLD,
    /** Ranks have joined for the first time. */
    START,
    /** Ranks were lost, or their actors have failed. */
    FAILURE,
    /** Ranks have joined again, after a failure or on request. */
    RESTART,
    /** Ranks were moved to another host on request. */
    MOVE,
    /** A checkpoint was committed. */
    CHECKPOINT,
    /** During this period, the other ranks waited for these ranks in collectives. */
    STRAGGLER
  }
}
