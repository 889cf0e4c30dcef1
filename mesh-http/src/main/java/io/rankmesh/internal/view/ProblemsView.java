package io.rankmesh.internal.view;

import static java.util.concurrent.TimeUnit.MILLISECONDS;

import io.rankmesh.admin.FailureGroup;
import io.rankmesh.admin.RankFailure;
import io.rankmesh.admin.StackTrace;
import io.rankmesh.admin.WorldCause;
import io.rankmesh.admin.WorldProblems;
import io.rankmesh.admin.WorldSnapshot;
import io.rankmesh.topology.ActorId;
import io.rankmesh.topology.ProcId;
import io.rankmesh.topology.RankSet;
import io.rankmesh.topology.Shape;
import java.time.Instant;
import java.util.List;
import java.util.Optional;

/**
 * The failures of a world: what failed first, and what followed from it.
 *
 * @param omitted the number of failed ranks that are not listed
 * @param withoutHost the lost ranks whose host is gone, and that will restart on another host
 * @param hostProblems the hosts that do not respond, are loading, can't start or stop ranks or hold
 *     up moves, and the ranks that have no place, with the remedies
 * @param keptUntil when the world is evicted or removed
 */
public record ProblemsView(
    List<Failure> causes,
    int omitted,
    Optional<Restarts> restarts,
    RankSet withoutHost,
    Optional<String> hostProblems,
    Optional<Instant> keptUntil) {

  /** The restarts that a world has used in a period. */
  public record Restarts(int used, int max, long windowMs) {}

  /**
   * Ranks that have failed in the same way. Most components describe the first of them.
   *
   * @param how the cause without the exception
   * @param lostHost the host with which the ranks were lost; the cause is then a whole sentence
   * @param last when the last of the ranks failed
   * @param followed the failures that this one has led to
   */
  public record Failure(
      ProcId proc,
      int rank,
      Optional<String> point,
      Optional<ActorId> actor,
      Instant at,
      String cause,
      String how,
      Optional<String> lostHost,
      Optional<Integer> exitCode,
      Optional<String> error,
      Optional<String> frame,
      List<String> output,
      String node,
      long pid,
      int count,
      RankSet ranks,
      Instant last,
      List<Failure> followed) {

    static Failure of(FailureGroup group, List<FailureGroup> followed, Shape shape) {
      RankFailure first = group.first();
      boolean hasPoint = shape.isKnown() && shape.contains(first.proc().rank());
      return new Failure(
          first.proc(),
          first.rank(),
          hasPoint ? Optional.of(shape.point(first.rank()).toString()) : Optional.empty(),
          first.actor(),
          first.at(),
          group.cause(),
          first.lostHost().isPresent() ? group.cause() : first.how(),
          first.lostHost(),
          first.exitCode(),
          first.thrown().map(StackTrace::error),
          first.thrown().flatMap(StackTrace::frame),
          first.output(),
          first.node(),
          first.pid(),
          group.ranks().size(),
          group.ranks(),
          group.last(),
          followed.stream().map(later -> of(later, List.of(), shape)).toList());
    }
  }

  /** Returns the view of the causes in an event. */
  public static ProblemsView of(WorldProblems problems, Shape shape) {
    return of(problems, shape, RankSet.none());
  }

  static ProblemsView of(WorldSnapshot world) {
    return of(world.problems(), world.shape(), withoutHost(world));
  }

  private static ProblemsView of(WorldProblems problems, Shape shape, RankSet withoutHost) {
    return new ProblemsView(
        problems.problems().stream()
            .map(one -> Failure.of(one.cause(), one.followed(), shape))
            .toList(),
        problems.omitted(),
        problems
            .restarts()
            .map(restarts ->
                new Restarts(
                    restarts.used(), restarts.max(), MILLISECONDS.convert(restarts.window()))),
        withoutHost,
        hostProblems(problems),
        problems.keptUntil());
  }

  private static Optional<String> hostProblems(WorldProblems problems) {
    return problems.others().stream()
        .filter(cause ->
            cause instanceof WorldCause.SilentHosts
                || cause instanceof WorldCause.BrokenHost
                || cause instanceof WorldCause.Loading
                || cause instanceof WorldCause.MoveDelayed
                || cause instanceof WorldCause.Unplaced
                || cause instanceof WorldCause.CannotStart
                || cause instanceof WorldCause.CannotStop
                || cause instanceof WorldCause.MemberHangs)
        .map(Object::toString)
        .reduce((first, second) -> first + "; " + second);
  }

  private static RankSet withoutHost(WorldSnapshot world) {
    WorldProblems problems = world.problems();
    boolean isRestarting =
        problems
            .restarts()
            .map(restarts -> restarts.used() < restarts.max() || problems.keptUntil().isEmpty())
            .orElse(world.restartsLostRanks());
    if (!isRestarting || world.status().isOver()) {
      return RankSet.none();
    }
    return RankSet.of(
        world.procs().stream()
            .filter(proc -> RankCondition.of(proc) == RankCondition.LOST)
            .map(proc -> proc.proc().rank().value())
            .filter(rank -> world.hosts().stream().noneMatch(host -> host.ranks().contains(rank)))
            .toList());
  }
}
