package io.rankmesh.internal.stacks;

import io.rankmesh.internal.diagnostics.Activity;
import io.rankmesh.internal.diagnostics.Activity.Stack;
import io.rankmesh.internal.diagnostics.Activity.State;
import io.rankmesh.internal.diagnostics.RankActivity;
import io.rankmesh.topology.RankSet;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;

/**
 * Infers from the stacks of programs which ranks the others wait for, because programs do not
 * report it. If most ranks wait below the same call, they wait for those that are busy. If none is
 * busy, they wait for those that wait in another function.
 */
public final class ProgramWaits {
  private final List<RankActivity> waiting; // the majority; empty if there is none
  private final List<RankActivity> awaited;

  /** Analyzes merged activities. */
  public ProgramWaits(List<RankActivity> activities) {
    int all =
        count(
            activities.stream().filter(one -> one.activity() instanceof Activity.Program).toList());
    List<RankActivity> blocked = inState(activities, State.WAITING);
    List<RankActivity> busy = inState(activities, State.BUSY);
    List<RankActivity> most = deepestMajority(blocked, all);
    List<List<String>> functions = most.stream().map(ProgramWaits::functions).toList();
    this.waiting = most;
    if (most.isEmpty()) {
      this.awaited = List.of();
    } else {
      this.awaited =
          busy.isEmpty()
              ? blocked.stream().filter(one -> !functions.contains(functions(one))).toList()
              : busy;
    }
  }

  private static List<RankActivity> inState(List<RankActivity> activities, State state) {
    return activities.stream()
        .filter(one -> stack(one).filter(stack -> stack.state() == state).isPresent())
        .toList();
  }

  /** Follows the call tree from its root as long as more than half of the ranks take one branch. */
  private static List<RankActivity> deepestMajority(List<RankActivity> blocked, int all) {
    List<RankActivity> most = List.of();
    Optional<List<RankActivity>> branch = branch(blocked, 0, all);
    for (int depth = 1; branch.isPresent(); depth++) {
      most = branch.get();
      branch = branch(most, depth, all);
    }
    return most;
  }

  private static Optional<List<RankActivity>> branch(List<RankActivity> ranks, int depth, int all) {
    Map<String, List<RankActivity>> byFrame =
        ranks.stream()
            .filter(one -> frames(one).size() > depth)
            .collect(Collectors.groupingBy(one -> frames(one).get(frames(one).size() - 1 - depth)));
    return byFrame.values().stream().filter(same -> 2 * count(same) > all).findFirst();
  }

  private static int count(List<RankActivity> activities) {
    return activities.stream().mapToInt(one -> one.ranks().size()).sum();
  }

  /** Returns the stack of a program, if it is known. */
  public static Optional<Stack> stack(RankActivity one) {
    return one.activity() instanceof Activity.Program program ? program.stack() : Optional.empty();
  }

  private static List<String> frames(RankActivity one) {
    return stack(one).orElseThrow().frames();
  }

  /** Returns a stack without line numbers, which differ between the ranks of one collective. */
  private static List<String> functions(RankActivity one) {
    return frames(one).stream().map(frame -> frame.replaceFirst(":\\d+\\)$", "")).toList();
  }

  /** Returns whether most ranks probably wait for these. */
  public boolean isAwaited(RankActivity one) {
    return awaited.contains(one);
  }

  /** Returns the ranks that probably wait for the {@linkplain #isAwaited awaited} ones. */
  public RankSet waitingRanks() {
    return RankSet.of(waiting.stream().flatMapToInt(one -> one.ranks().stream()));
  }

  /** Returns the line at which most of the {@link #waitingRanks} wait. */
  public Optional<String> waitingAt() {
    return waiting.stream()
        .max(Comparator.comparingInt(one -> one.ranks().size()))
        .flatMap(ProgramWaits::stack)
        .map(Stack::place);
  }
}
