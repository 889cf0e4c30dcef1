package io.rankmesh.report;

import io.rankmesh.admin.Activity;
import io.rankmesh.admin.RankActivity;
import io.rankmesh.admin.WorldStacks;
import io.rankmesh.stacks.ProgramWaits;
import io.rankmesh.topology.RankSet;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/** Describes the ranks of a world that are programs. */
final class ProgramsText {
  private final WorldStacks stacks;
  private final ProgramWaits waits;

  ProgramsText(WorldStacks stacks) {
    this.stacks = stacks;
    this.waits = new ProgramWaits(stacks.activities());
  }

  boolean exist() {
    return stacks.activities().stream().anyMatch(one -> one.activity() instanceof Activity.Program);
  }

  /**
   * Returns one line, such as {@code python3 sleeps at load(train.py:8), while ... wait at ...}.
   */
  String summary(RankActivity group, Activity.Program program) {
    boolean isOutlier = program.isSuspended() || waits.isAwaited(group);
    return program.command()
        + " "
        + program.activity()
        + program.stack().filter(any -> isOutlier).map(stack -> " at " + stack.place()).orElse("")
        + heldUpBy(group)
            .map(others -> ", while " + others + " wait at " + waits.waitingAt().orElseThrow())
            .orElse("");
  }

  /** Returns the ranks that probably wait for these. */
  Optional<String> heldUpBy(RankActivity group) {
    return waits.isAwaited(group) ? Optional.of(name(waits.waitingRanks())) : Optional.empty();
  }

  /** Returns one sentence for each reason why ranks have no Python frames. */
  List<String> notes() {
    Map<String, List<Integer>> ranks = new TreeMap<>();
    for (RankActivity group : stacks.activities()) {
      if (group.activity() instanceof Activity.Program program
          && program.whyNoStack().isPresent()) {
        group.ranks().stream()
            .forEach(
                ranks.computeIfAbsent(program.whyNoStack().get(), why -> new ArrayList<>())::add);
      }
    }
    return ranks.entrySet().stream()
        .map(
            why -> "No Python frames for " + name(RankSet.of(why.getValue())) + ": " + why.getKey())
        .toList();
  }

  /** Returns the first of the {@link #notes} of these worlds; an overview has room for only one. */
  static Optional<String> firstNote(Collection<WorldStacks> worlds) {
    return worlds.stream()
        .flatMap(stacks -> new ProgramsText(stacks).notes().stream())
        .min(String::compareTo)
        .map(Words::printable);
  }

  private String name(RankSet ranks) {
    return stacks.world() + "[" + ranks + "]";
  }
}
