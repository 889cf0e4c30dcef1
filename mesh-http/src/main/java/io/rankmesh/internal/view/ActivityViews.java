package io.rankmesh.internal.view;

import io.rankmesh.actor.ActorRuntime.PeerWait;
import io.rankmesh.internal.diagnostics.Activity;
import io.rankmesh.internal.diagnostics.RankActivity;
import io.rankmesh.internal.diagnostics.WorldStacks;
import io.rankmesh.internal.stacks.ActorWaits;
import io.rankmesh.internal.stacks.ProgramWaits;
import io.rankmesh.topology.ActorId;
import io.rankmesh.topology.RankSet;
import io.rankmesh.topology.WorldId;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.LongSummaryStatistics;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/**
 * Builds the views that show what the ranks and actors of a world are doing, and which of them wait
 * for which.
 */
final class ActivityViews {
  private final WorldId world;
  private final ActorWaits actors;
  private final ProgramWaits programs;

  ActivityViews(WorldStacks stacks) {
    this.world = stacks.world();
    this.actors = ActorWaits.of(stacks);
    this.programs = new ProgramWaits(stacks.activities());
  }

  List<ActorId> deadlock() {
    return actors.deadlock();
  }

  StacksView.Group of(RankActivity group) {
    return new StacksView.Group(
        group.ranks(), group.ranks().size(), Words.constant(group.activity()), doing(group));
  }

  private StacksView.Doing doing(RankActivity group) {
    if (group.activity() instanceof Activity.Actor actor) {
      return actor(group, actor);
    }
    if (group.activity() instanceof Activity.Program program) {
      return program(group, program);
    }
    if (group.activity() instanceof Activity.UserThread thread) {
      return new StacksView.UserThread(
          thread.name(), thread.state(), thread.waitsFor(), thread.blocksOthers(), thread.frames());
    }
    Activity.Other other = (Activity.Other) group.activity();
    return new StacksView.Other(
        other.what(), other.needsAttention(), notEntered(group), names(actors.heldUpBy(group)));
  }

  private StacksView.Actor actor(RankActivity group, Activity.Actor actor) {
    return new StacksView.Actor(
        actor.name(),
        actor.state(),
        actor.message(),
        actor.task().map(Activity.Task::name),
        actor.task().map(Activity.Task::details).orElse(List.of()),
        actor.task().filter(Activity.Task::isCancelled).isPresent(),
        calls(actors.peers().calls(group)),
        Optional.of(actors.peers().awaitedRanks(group)).filter(ranks -> !ranks.isEmpty()),
        notEntered(group),
        actor.pendingAsk(),
        actor.state() == Activity.State.BLOCKED ? Optional.empty() : names(actors.awaitedBy(group)),
        names(actors.heldUpBy(group)),
        actor.waitsFor(),
        actor.blocksOthers(),
        actor.frames(),
        group.shortest().toMillis(),
        group.longest().toMillis(),
        group.minMessages(),
        group.maxMessages(),
        group.hasLongQueue());
  }

  private StacksView.Program program(RankActivity group, Activity.Program program) {
    boolean isAwaited = programs.isAwaited(group);
    return new StacksView.Program(
        program.command(),
        program.activity(),
        program.stack().map(Activity.Stack::state),
        program.stack().map(Activity.Stack::frames).orElse(List.of()),
        isAwaited ? Optional.of(world + "[" + programs.waitingRanks() + "]") : Optional.empty(),
        program.lastLine(),
        program
            .stack()
            .filter(any -> isAwaited || program.isSuspended())
            .map(Activity.Stack::place),
        isAwaited ? programs.waitingAt() : Optional.empty());
  }

  /** Returns the collective that peers wait in, and that these ranks have not entered. */
  private Optional<String> notEntered(RankActivity group) {
    List<PeerWait.Collective> collectives = actors.peers().notEntered(group);
    LongSummaryStatistics numbers =
        collectives.stream().mapToLong(PeerWait.Collective::number).summaryStatistics();
    String last = numbers.getMax() == numbers.getMin() ? "" : " to " + numbers.getMax();
    return calls(collectives).map(calls -> calls + ", collective " + numbers.getMin() + last);
  }

  private static Optional<String> calls(List<? extends PeerWait> waits) {
    List<String> calls = waits.stream().map(PeerWait::call).distinct().toList();
    String more = calls.size() > 1 ? " and " + Words.count(calls.size() - 1, "other call") : "";
    return calls.stream().findFirst().map(first -> first + more);
  }

  /** Returns the names of some actors, such as {@code train[0-3].trainer}; empty for none. */
  Optional<String> names(Collection<ActorId> some) {
    Map<String, List<Integer>> ranks = new TreeMap<>();
    for (ActorId actor : some) {
      ranks
          .computeIfAbsent(actor.name(), name -> new ArrayList<>())
          .add(actor.owner().rank().value());
    }
    return ranks.entrySet().stream()
        .map(same -> world + "[" + RankSet.of(same.getValue()) + "]." + same.getKey())
        .reduce((first, second) -> first + ", " + second);
  }
}
