package io.rankmesh.chaos.check;

import io.rankmesh.chaos.fact.Entry;
import io.rankmesh.chaos.fact.Fact;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.function.Predicate;

/** Checks the facts of a run. */
public final class Checker {
  private final Bounds bounds;

  public Checker(Bounds bounds) {
    this.bounds = bounds;
  }

  /** Returns all violations that the facts prove, and the number of checked items. */
  public Verdict judge(Collection<Entry> facts) {
    History history = new History(facts);
    IncarnationRule lives = new IncarnationRule(bounds);
    CompletenessRule account = new CompletenessRule(bounds);
    List<Violation> violations = new ArrayList<>();
    for (Rule rule :
        List.of(
            lives,
            new ControlPlaneRule(bounds),
            new EpochRule(),
            new OutcomeRule(bounds),
            new PlannedChangeRule(),
            new LargeMessageRule(),
            account,
            new StaleHandleRule(),
            new JobRule(),
            new SoloRule(bounds),
            new RecoveryRule(bounds))) {
      rule.judge(history, violations::add);
    }
    return new Verdict(counts(history, lives, account), violations);
  }

  /** Returns the number of messages without an outcome whose senders run. */
  public long open(Collection<Entry> facts) {
    return CompletenessRule.open(new History(facts), bounds);
  }

  private static Counts counts(History history, IncarnationRule lives, CompletenessRule account) {
    int[] sums = new int[5];
    for (MessageFacts story : history.stories()) {
      boolean isBack = !story.returned().isEmpty();
      boolean isDelivered = !story.received().isEmpty();
      boolean isUnknown = isBack && !story.isCertainlyNotDelivered();
      sums[0] += story.sent().isPresent() ? 1 : 0;
      sums[1] += isDelivered && !isBack ? 1 : 0;
      sums[2] += isBack && !isUnknown ? 1 : 0;
      sums[3] += isUnknown ? 1 : 0;
      sums[4] += isUnknown && isDelivered ? 1 : 0;
    }
    return new Counts(
        sums[0],
        sums[1],
        sums[2],
        sums[3],
        sums[4],
        count(history, MessageFacts::isLarge),
        count(history, story -> story.isLarge() && !story.received().isEmpty()),
        count(history, MessageFacts::hasReply),
        count(history, MessageFacts::hasLargeReply),
        history.all(Fact.Unanswered.class).size(),
        account.senderEnded(),
        account.takenAlong(),
        history.instances().size(),
        history.all(Fact.Obeyed.class).size(),
        history.all(Fact.Decided.class).size(),
        history.all(Fact.Checkpointed.class).size(),
        history.all(Fact.StaleUse.class).size(),
        SoloRule.tolerated(history),
        lives.longestOverlap());
  }

  private static int count(History history, Predicate<MessageFacts> which) {
    return (int) history.stories().stream().filter(which).count();
  }
}
