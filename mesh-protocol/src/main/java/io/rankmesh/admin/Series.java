package io.rankmesh.admin;

import java.time.Instant;
import java.util.List;

/**
 * The history of one measure over some ranks, in the unit of the measure.
 *
 * @param points oldest first. Older points may cover longer periods. Periods without samples have
 *     no point.
 */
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
  public record Point(
      Instant at, double min, double median, double max, double total, int minRank, int maxRank) {}
}
