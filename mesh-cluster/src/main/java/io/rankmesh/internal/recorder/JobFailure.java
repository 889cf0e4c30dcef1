package io.rankmesh.internal.recorder;

import io.rankmesh.admin.RankFailure;
import io.rankmesh.admin.WorldCause;
import io.rankmesh.admin.WorldProblems;
import io.rankmesh.admin.WorldSnapshot;
import io.rankmesh.admin.WorldSnapshot.HostInfo;
import io.rankmesh.admin.WorldStatus;
import java.time.Instant;
import java.util.Optional;

/**
 * The failure of a job in a world whose ranks are healthy, as reported by its caller.
 *
 * @param text the first line of the report
 * @param thrown the exception of a rank, if the report names an actor
 */
record JobFailure(String text, Optional<RankFailure> thrown) {

  static JobFailure of(String report, Instant at) {
    return new JobFailure(report.lines().findFirst().orElse(""), RankFailure.ofReport(report, at));
  }

  /** Returns the snapshot with this failure in place of its earlier, recovered ones. */
  WorldSnapshot addTo(WorldSnapshot world) {
    return new WorldSnapshot(
        world.world(),
        world.uid(),
        world.shape(),
        new WorldStatus.Failed(),
        world.labels(),
        world.hosts(),
        world.procs(),
        world.pending(),
        thrown
            .map(failure -> WorldProblems.of(located(failure, world)))
            .orElseGet(() -> WorldProblems.of(new WorldCause.JobFailed(text))),
        world.restartsLostRanks(),
        world.gracePeriod());
  }

  private static RankFailure located(RankFailure failure, WorldSnapshot world) {
    String node =
        world.hosts().stream()
            .filter(host -> host.ranks().contains(failure.rank()))
            .map(HostInfo::node)
            .findFirst()
            .orElse("");
    return RankFailure.ofActor(
        failure.actor().orElseThrow(), failure.thrown().orElseThrow(), failure.at(), node, 0);
  }
}
