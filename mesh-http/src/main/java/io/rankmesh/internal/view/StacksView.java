package io.rankmesh.internal.view;

import com.fasterxml.jackson.annotation.JsonIgnore;
import com.fasterxml.jackson.annotation.JsonUnwrapped;
import io.rankmesh.internal.diagnostics.Activity;
import io.rankmesh.internal.diagnostics.AskProgress;
import io.rankmesh.internal.diagnostics.RankActivity;
import io.rankmesh.internal.diagnostics.WorldStacks;
import io.rankmesh.internal.stacks.StackAnalysis;
import io.rankmesh.topology.ActorId;
import io.rankmesh.topology.RankSet;
import io.rankmesh.topology.WorldId;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/**
 * What the ranks of a world are doing, the most suspicious first.
 *
 * @param deadlock actors that each wait for the next; the last waits for the first
 * @param notes why ranks have no Python frames
 * @param deadlockInBrief the same actors by name, such as {@code train[0-63].trainer}
 */
public record StacksView(
    WorldId world,
    List<Group> activities,
    List<Ask> asks,
    List<String> deadlock,
    List<String> notes,
    Optional<Slowest> slowest,
    @JsonIgnore Optional<String> deadlockInBrief) {

  /** Ranks with the same activity. */
  public record Group(RankSet ranks, int count, String kind, @JsonUnwrapped Doing doing) {}

  /** The keys that depend on the kind of the activity. */
  public sealed interface Doing {}

  record Actor(
      String actor,
      Activity.State state,
      String message,
      Optional<String> task,
      List<String> taskDetails,
      boolean cancelled,
      Optional<String> waitsIn,
      Optional<RankSet> awaitsRanks,
      Optional<String> notEntered,
      Optional<String> pendingAsk,
      Optional<String> awaitsReplyFrom,
      Optional<String> holdsUp,
      Optional<String> waitsFor,
      boolean blocksOthers,
      List<String> frames,
      long shortestMs,
      long longestMs,
      int minMessages,
      int maxMessages,
      @JsonIgnore boolean hasLongQueue)
      implements Doing {}

  record UserThread(
      String thread,
      Activity.State state,
      Optional<String> waitsFor,
      boolean blocksOthers,
      List<String> frames)
      implements Doing {}

  /**
   * A rank that is a program.
   *
   * @param place where it is, if it is an outlier
   * @param othersPlace where the ranks wait that it holds up
   */
  record Program(
      String command,
      String activity,
      Optional<Activity.State> state,
      List<String> frames,
      Optional<String> holdsUp,
      String lastLine,
      @JsonIgnore Optional<String> place,
      @JsonIgnore Optional<String> othersPlace)
      implements Doing {}

  record Other(
      String activity,
      boolean needsAttention,
      Optional<String> notEntered,
      Optional<String> holdsUp)
      implements Doing {}

  /** A recent ask. */
  public record Ask(
      String actor,
      String message,
      boolean open,
      long ageMs,
      int asked,
      RankSet missing,
      Optional<Integer> slowestRank,
      long slowestMs,
      long medianMs,
      @JsonIgnore Optional<String> caller) {

    static Ask of(AskProgress ask) {
      return new Ask(
          ask.actor(),
          ask.message(),
          ask.isOpen(),
          ask.age().toMillis(),
          ask.asked(),
          ask.missing(),
          Optional.of(ask.slowest()).filter(rank -> rank >= 0),
          ask.slowestTime().toMillis(),
          ask.medianTime().toMillis(),
          ask.caller().map(StacksView::name));
    }
  }

  /** The rank that was the last to reply to most asks. */
  public record Slowest(int rank, String actor, int times, int asks, long ms, long othersMs) {
    static Optional<Slowest> of(WorldStacks stacks) {
      return StackAnalysis.slowest(stacks)
          .map(slow ->
              new Slowest(
                  slow.rank(),
                  slow.actor(),
                  slow.times(),
                  slow.of(),
                  slow.time().toMillis(),
                  slow.othersTime().toMillis()));
    }
  }

  public static StacksView of(WorldStacks stacks) {
    ActivityViews views = new ActivityViews(stacks);
    List<ActorId> deadlock = views.deadlock();
    return new StacksView(
        stacks.world(),
        StackAnalysis.shown(stacks).stream().map(views::of).toList(),
        stacks.asks().stream().map(Ask::of).toList(),
        deadlock.stream().map(StacksView::name).toList(),
        notes(stacks),
        Slowest.of(stacks),
        views.names(deadlock));
  }

  private static String name(ActorId actor) {
    return actor.owner() + "." + actor.name();
  }

  /** Returns one sentence for each reason why ranks have no Python frames. */
  static List<String> notes(WorldStacks stacks) {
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
        .map(why ->
            "No Python frames for %s[%s]: %s"
                .formatted(stacks.world(), RankSet.of(why.getValue()), why.getKey()))
        .toList();
  }
}
