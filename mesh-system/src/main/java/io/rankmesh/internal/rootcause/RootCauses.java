package io.rankmesh.internal.rootcause;

import static java.util.Objects.requireNonNull;

import io.rankmesh.admin.ErrorOrigin;
import io.rankmesh.admin.FailureGroup;
import io.rankmesh.admin.ProcExit;
import io.rankmesh.admin.ProcHealth;
import io.rankmesh.admin.RankFailure;
import io.rankmesh.admin.StackTrace;
import io.rankmesh.admin.WorldProblems;
import io.rankmesh.admin.WorldProblems.Problem;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * Distinguishes root causes from the failures that they trigger. Only the control plane calls it.
 *
 * <p>A failure is a <em>symptom</em> if its {@link ErrorOrigin} is a peer. Few errors can be
 * recognized, so there is a second rule: if many ranks fail with one type of error while a single
 * rank fails differently, those are symptoms too, unless their origin is the rank itself. All other
 * failures are causes.
 *
 * <p>A symptom is attributed to the earliest cause before it. Reports may be late, so a cause may
 * also be slightly more recent than its symptom. A symptom without such a cause is a cause itself.
 *
 * <p>Causes are ordered by time, except that ranks that are only unreachable come last. No failure
 * is omitted.
 */
public final class RootCauses {
  /** How much later than its symptom a cause may be reported. */
  private static final Duration LATE = Duration.ofSeconds(10);

  /** How much sooner than the failure detector a peer may notice that a host is gone. */
  private static final Duration HOST_DETECTION = Duration.ofMinutes(1);

  /** How long after an actor's failure the exit of a proc may count as its consequence. */
  private static final Duration ACTOR_EFFECT = Duration.ofMinutes(1);

  /**
   * The factor by which an error must hit more ranks than another to count as its possible
   * consequence.
   */
  private static final int CROWD = 3;

  private RootCauses() {}

  /** Finds the causes of failures. The order of the failures has no effect. */
  public static WorldProblems of(Collection<RankFailure> failures) {
    return ofGroups(FailureGroup.of(failures));
  }

  /** Finds the causes of failures that are already grouped. */
  public static WorldProblems ofGroups(Collection<FailureGroup> failures) {
    return new WorldProblems(problems(failures), 0, Optional.empty(), Optional.empty());
  }

  private static List<Problem> problems(Collection<FailureGroup> failures) {
    Optional<Instant> firstEnd =
        failures.stream()
            .filter(group -> group.first().actor().isEmpty())
            .map(RootCauses::began)
            .min(Comparator.naturalOrder());
    Comparator<FailureGroup> order =
        Comparator.comparing((FailureGroup group) -> isOver(group, firstEnd))
            .thenComparing(group -> group.first().isUnreachable())
            .thenComparing(RootCauses::began)
            .thenComparing(group -> group.first().proc());
    List<FailureGroup> sorted = failures.stream().sorted(order).toList();
    Map<FailureGroup, List<FailureGroup>> causes = new LinkedHashMap<>();
    List<FailureGroup> aboutPeer = new ArrayList<>();
    for (FailureGroup group : sorted) {
      if (group.first().isAboutPeer()) {
        aboutPeer.add(group);
      } else {
        causes.put(group, new ArrayList<>());
      }
    }
    List<FailureGroup> crowds = crowds(causes.keySet());
    causes.keySet().removeAll(crowds);
    aboutPeer.addAll(crowds);

    for (FailureGroup symptom : aboutPeer) {
      causes.keySet().stream()
          .filter(cause -> mayCause(cause, symptom))
          .findFirst()
          .ifPresentOrElse(
              cause -> requireNonNull(causes.get(cause)).add(symptom),
              () -> causes.put(symptom, new ArrayList<>()));
    }
    return causes.entrySet().stream()
        .sorted(Map.Entry.comparingByKey(order))
        .map(entry -> new Problem(entry.getKey(), entry.getValue().stream().sorted(order).toList()))
        .toList();
  }

  /**
   * Returns whether the group consists of actor failures that ended too long before the first exit
   * of a proc to have caused that exit.
   */
  private static boolean isOver(FailureGroup group, Optional<Instant> firstEnd) {
    return group.first().actor().isPresent()
        && firstEnd.filter(end -> group.last().plus(ACTOR_EFFECT).isBefore(end)).isPresent();
  }

  private static Instant began(FailureGroup group) {
    Instant at = group.first().at();
    if (group.first().health() instanceof ProcHealth.Exited exited
        && exited.exit().outcome() instanceof ProcExit.Outcome.Unresponsive silent) {
      return at.minus(silent.after());
    }
    return at;
  }

  /** Returns the failures that coincide with a much rarer one, which has probably caused them. */
  private static List<FailureGroup> crowds(Collection<FailureGroup> causes) {
    List<FailureGroup> left = new ArrayList<>(causes);
    List<FailureGroup> crowds = new ArrayList<>();
    List<FailureGroup> found;
    do {
      Map<String, Integer> byType = new HashMap<>();
      left.forEach(group -> byType.merge(type(group), group.ranks().size(), Integer::sum));
      found =
          left.stream()
              .filter(RootCauses::mayFollow)
              .filter(group ->
                  left.stream()
                      .filter(other -> isFarRarer(other, group, byType))
                      .anyMatch(other -> isAtSameTime(other, group)))
              .toList();
      crowds.addAll(found);
    } while (left.removeAll(found)); // removing groups changes the counts by type
    return crowds;
  }

  /**
   * Returns whether one failure has hit far fewer ranks than another. If their exception types
   * differ, compares the totals of those types.
   */
  private static boolean isFarRarer(
      FailureGroup rare, FailureGroup frequent, Map<String, Integer> byType) {
    return type(rare).equals(type(frequent))
        ? CROWD * rare.ranks().size() <= frequent.ranks().size()
        : CROWD * requireNonNull(byType.get(type(rare)))
            <= requireNonNull(byType.get(type(frequent)));
  }

  /** Returns the type of the exception. Without one, only identical failures are of one type. */
  private static String type(FailureGroup group) {
    return group.first().thrown().map(StackTrace::type).orElseGet(group.first()::kind);
  }

  /** Returns false if the group was killed, or has a defect that others cannot cause. */
  private static boolean mayFollow(FailureGroup group) {
    boolean hasEndedItself =
        group.first().actor().isPresent()
            || group.first().isAboutToExit()
            || (group.first().health() instanceof ProcHealth.Exited exited
                && exited.exit().outcome() instanceof ProcExit.Outcome.Exited);
    return hasEndedItself && group.first().origin() != ErrorOrigin.OWN;
  }

  private static boolean isAtSameTime(FailureGroup cause, FailureGroup symptom) {
    return mayCause(cause, symptom) && !cause.last().plus(LATE).isBefore(symptom.first().at());
  }

  private static boolean mayCause(FailureGroup cause, FailureGroup symptom) {
    boolean isSilent =
        cause.first().isUnreachable() || cause.first().health() instanceof ProcHealth.Expired;
    Duration late = isSilent && symptom.first().isAboutPeer() ? HOST_DETECTION : LATE;
    return !began(cause).isAfter(symptom.first().at().plus(late));
  }
}
