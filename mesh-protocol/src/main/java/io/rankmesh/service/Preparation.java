package io.rankmesh.service;

import static java.util.Objects.requireNonNull;

import akka.annotation.InternalApi;
import akka.japi.function.Function;
import io.rankmesh.topology.Point;
import java.time.Duration;

/**
 * The slow part of a member's start, such as loading an index or a model. In a planned move, it
 * runs on the rank's new node while the old member still serves. Immutable.
 *
 * <pre>{@code
 * Preparation<Store> load = Preparation.of(at -> Store.load(at.rank()), Duration.ofMinutes(2));
 * }</pre>
 *
 * <p>A preparation must only read what the nodes share, because another member may be writing it.
 * Its value may therefore be out of date when the member starts, and may never be used.
 *
 * <p>A value that is {@link AutoCloseable} is closed exactly once: after its last member has
 * terminated, or when its move is cancelled. It stays open for the asks that its members have begun
 * and not answered, and for their blocking tasks, but at most for {@code
 * mesh.proc.ongoing-work-timeout}. A node prepares the same shard again only after the close. If
 * that takes longer than 15 s, the node logs a warning, and the rank may load on another node.
 *
 * @param <P> type of the prepared value
 */
public final class Preparation<P> {
  private static final Duration MAX_LEAVE_TIMEOUT = Duration.ofDays(1);

  private final Function<Point, P> load;
  private final Duration leaveTimeout;

  private Preparation(Function<Point, P> load, Duration leaveTimeout) {
    if (leaveTimeout.isNegative() || leaveTimeout.compareTo(MAX_LEAVE_TIMEOUT) > 0) {
      throw new IllegalArgumentException(
          "leaveTimeout must be between zero and one day, was " + leaveTimeout);
    }
    this.load = requireNonNull(load, "load");
    this.leaveTimeout = leaveTimeout;
  }

  /**
   * Describes a preparation.
   *
   * @param load returns the value for a shard, given its position in the shape. It may block its
   *     thread for any time, and is interrupted when its value is no longer needed. An exception
   *     cancels the move.
   * @param leaveTimeout how long a node that shuts down keeps serving while other nodes prepare its
   *     ranks. A load that takes longer than this may be overtaken by one on another node.
   * @throws IllegalArgumentException if the timeout is negative or longer than a day
   */
  public static <P> Preparation<P> of(Function<Point, P> load, Duration leaveTimeout) {
    return new Preparation<>(load, leaveTimeout);
  }

  /**
   * Prepares a rank on the calling thread. The caller must close the value.
   *
   * @hidden
   */
  @InternalApi
  public P load(Point shard) throws Exception {
    return requireNonNull(load.apply(shard), "the preparation has returned null");
  }

  public Duration leaveTimeout() {
    return leaveTimeout;
  }
}
