package io.rankmesh.internal.view;

import io.rankmesh.admin.FailureGroup;
import io.rankmesh.admin.WorldSnapshot;
import io.rankmesh.admin.WorldStatus;
import java.time.Duration;
import java.time.Instant;
import java.util.Set;
import java.util.stream.Collectors;

/** The severity of a world's state, the worst first. The overview sorts worlds by it. */
public enum Severity {
  /** Its programs have exited, at least one with a failure. */
  FAILED,
  RANKS_LOST,
  RANKS_UNREACHABLE,
  ACTORS_FAILED,
  /** It is up, but had a failure within {@link #RECENT}, as in a crash loop. */
  RECENT_FAILURE,
  /** Some ranks hold up the others, or stand out in their resource usage. */
  OUTLIERS,
  /** Ranks are starting, and nothing has failed. */
  STARTING,
  HEALTHY;

  /** How long a failure counts as recent. */
  static final Duration RECENT = Duration.ofMinutes(10);

  /** Returns the severity of a world at the time of its snapshot. */
  static Severity of(WorldSnapshot world, boolean hasOutliers, Instant now) {
    WorldStatus status = world.status();
    if (status.isOver()) {
      return status instanceof WorldStatus.Failed ? FAILED : HEALTHY;
    }
    Set<RankCondition> states =
        world.procs().stream().map(RankCondition::of).collect(Collectors.toSet());
    if (states.contains(RankCondition.LOST)) {
      return RANKS_LOST;
    }
    if (states.contains(RankCondition.UNREACHABLE)) {
      return RANKS_UNREACHABLE;
    }
    if (states.contains(RankCondition.ACTOR_FAILED)) {
      return ACTORS_FAILED;
    }
    if (!status.isUp() && world.problems().first().isPresent()) {
      return RANKS_LOST; // failed ranks are restarting, and have not joined yet
    }
    if (world.problems().groups().stream().anyMatch(failures -> isRecent(failures, now))) {
      return RECENT_FAILURE;
    }
    if (hasOutliers) {
      return OUTLIERS;
    }
    return status.isUp() ? HEALTHY : STARTING;
  }

  private static boolean isRecent(FailureGroup failures, Instant now) {
    return failures.last().plus(RECENT).isAfter(now);
  }

  boolean hasFailures() {
    return compareTo(RECENT_FAILURE) <= 0;
  }

  boolean isHealthy() {
    return this == HEALTHY;
  }

  /**
   * Returns the text that follows the status of a world that is up, such as {@code but has
   * outliers}; empty if there is no warning.
   */
  String warning(WorldStatus status) {
    if (!status.isUp()) {
      return "";
    }
    return hasFailures() ? "but had recent failures" : this == OUTLIERS ? "but has outliers" : "";
  }
}
