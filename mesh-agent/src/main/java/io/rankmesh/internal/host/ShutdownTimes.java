package io.rankmesh.internal.host;

import akka.actor.CoordinatedShutdown;
import akka.actor.typed.ActorSystem;
import io.rankmesh.internal.protocol.Timeouts;
import java.time.Duration;
import scala.jdk.javaapi.DurationConverters;

/**
 * How a host divides the time that the application's CoordinatedShutdown gives it. Its ranks stop
 * during three consecutive phases. The last is that of Cluster Sharding, so they have about as long
 * as its entities. A quarter of each phase is left to kill procs and report their exits.
 *
 * @param drain the time in {@code service-stop}, when the restartable ranks begin to stop
 * @param stop the time in {@code before-cluster-shutdown}, when all other ranks begin to stop
 * @param overtime the time in {@code cluster-sharding-shutdown-region}, after which all are killed
 */
public record ShutdownTimes(Duration drain, Duration stop, Duration overtime) {
  public static ShutdownTimes of(ActorSystem<?> system) {
    CoordinatedShutdown shutdown = CoordinatedShutdown.get(system);
    return new ShutdownTimes(
        usable(shutdown, CoordinatedShutdown.PhaseServiceStop()),
        usable(shutdown, CoordinatedShutdown.PhaseBeforeClusterShutdown()),
        usable(shutdown, CoordinatedShutdown.PhaseClusterShardingShutdownRegion()));
  }

  private static Duration usable(CoordinatedShutdown shutdown, String phase) {
    return DurationConverters.toJava(shutdown.timeout(phase)).multipliedBy(3).dividedBy(4);
  }

  /** Returns the longest grace period of a restartable rank, 13 s by default. */
  Duration gracePeriod() {
    return Timeouts.limited(drain.plus(gracePeriodAfterDrain()));
  }

  /**
   * Returns the longest grace period of any other rank, 9 s by default. It ends before the rank is
   * killed, so that interrupted actors can clean up.
   */
  Duration gracePeriodAfterDrain() {
    return stop.plus(overtime.multipliedBy(3).dividedBy(4));
  }
}
