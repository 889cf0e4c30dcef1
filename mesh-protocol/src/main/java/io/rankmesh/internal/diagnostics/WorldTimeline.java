package io.rankmesh.internal.diagnostics;

import com.fasterxml.jackson.annotation.JsonTypeName;
import io.rankmesh.internal.diagnostics.WorldUsage.Measure;
import io.rankmesh.protocol.ProtocolMessage;
import io.rankmesh.topology.RankSet;
import io.rankmesh.topology.WorldId;
import java.time.Instant;
import java.util.List;

/**
 * What has happened in a world, and the resources that it has used over time. The size is bounded,
 * regardless of the number of ranks and the age of the world.
 *
 * @param entries ordered by their beginning
 * @param omitted number of entries that were discarded to bound the size
 * @param series one for each measure that has samples
 */
@JsonTypeName("world-timeline")
public record WorldTimeline(
    WorldId world, List<TimelineEntry> entries, int omitted, List<Series> series)
    implements ProtocolMessage {

  public WorldTimeline {
    entries = List.copyOf(entries);
    series = List.copyOf(series);
  }

  /**
   * Something that has happened in a world. Similar events that are close in time share one entry.
   *
   * @param from time of the first event, or the beginning of a period
   * @param to time of the last event, or the end of a period; not before {@code from}
   * @param ranks the ranks concerned; empty if it concerns the whole world
   * @param text what has happened, in one line, without the ranks
   */
  @JsonTypeName("timeline.entry")
  public record TimelineEntry(Instant from, Instant to, Kind kind, RankSet ranks, String text) {

    /** The kinds of entries. */
    @JsonTypeName("timeline.entry.kind")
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

  /**
   * The history of one measure over some ranks, in the unit of the measure.
   *
   * @param points oldest first. Older points may cover longer periods. Periods without samples have
   *     no point.
   */
  @JsonTypeName("timeline.series")
  public record Series(Measure measure, List<Point> points) {

    public Series {
      points = List.copyOf(points);
    }

    /**
     * The values of the ranks during a period.
     *
     * @param at the end of the period
     * @param total the sum over the ranks, in which a shared JVM counts once
     * @param minRank a rank that had the lowest value
     * @param maxRank a rank that had the highest value
     */
    @JsonTypeName("timeline.series.point")
    public record Point(
        Instant at,
        double min,
        double median,
        double max,
        double total,
        int minRank,
        int maxRank) {}
  }
}
