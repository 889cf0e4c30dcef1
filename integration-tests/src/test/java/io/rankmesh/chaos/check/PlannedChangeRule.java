package io.rankmesh.chaos.check;

import io.rankmesh.chaos.fact.Entry;
import io.rankmesh.chaos.fact.Fact;
import io.rankmesh.chaos.fact.Fact.Milestone;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;

/**
 * From the moment at which a mesh is steady until the next fault, no member fails, whatever is
 * restarted, moved or drained. A message is handled, or comes back as certainly not delivered
 * because of the change. Applies to runs that have been {@linkplain Milestone#STEADY steady}.
 */
final class PlannedChangeRule implements Rule {
  @Override
  public void judge(History history, Consumer<Violation> breach) {
    List<Entry> steady = history.reached(Milestone.STEADY);
    if (steady.isEmpty()) {
      return;
    }
    List<Entry> faults = history.reached(Milestone.FAULT);
    for (MessageFacts story : history.stories()) {
      Optional<Entry> since = story.sent().flatMap(sent -> lastBefore(sent, steady));
      Optional<Entry> loss = story.loss();
      if (since.isPresent()
          && loss.isPresent()
          && !isRefusedAsPlanned(story, loss.get())
          && noneBetween(since.get(), loss.get(), faults)) {
        breach.accept(story.breaks(Guarantee.PLANNED_CHANGES_LOSE_NOTHING));
      }
    }
    for (Entry entry : history.all(Fact.Failure.class)) {
      Fact.Failure failure = (Fact.Failure) entry.fact();
      if (noneBetween(lastBefore(entry, steady).orElse(entry), entry, faults)) {
        breach.accept(
            new Violation(
                Guarantee.PLANNED_CHANGES_ARE_NO_FAILURES,
                failure.proc(),
                failure.cause(),
                List.of(entry)));
      }
    }
  }

  /** A sender that has missed a drain may only learn that the host has left. */
  private static boolean isRefusedAsPlanned(MessageFacts story, Entry loss) {
    String reason =
        loss.fact() instanceof Fact.Returned back
            ? back.reason()
            : ((Fact.Unanswered) loss.fact()).reason();
    return story.received().isEmpty()
        && !reason.contains("may have been delivered")
        && (story.returned().isEmpty() || story.isCertainlyNotDelivered())
        && (reason.contains("on request") || reason.contains("was removed from the cluster"));
  }

  private static Optional<Entry> lastBefore(Entry limit, List<Entry> entries) {
    return entries.stream().filter(it -> it.nanos() < limit.nanos()).reduce((first, last) -> last);
  }

  private static boolean noneBetween(Entry from, Entry to, List<Entry> entries) {
    return entries.stream().noneMatch(it -> from.nanos() < it.nanos() && it.nanos() < to.nanos());
  }
}
