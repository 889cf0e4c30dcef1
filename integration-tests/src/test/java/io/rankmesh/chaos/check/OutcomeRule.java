package io.rankmesh.chaos.check;

import io.rankmesh.chaos.fact.Entry;
import io.rankmesh.chaos.fact.Fact;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;

/** Each message has one of three outcomes, and a returned message is not delivered later (RT-5). */
final class OutcomeRule implements Rule {
  private final Bounds bounds;

  OutcomeRule(Bounds bounds) {
    this.bounds = bounds;
  }

  @Override
  public void judge(History history, Consumer<Violation> breach) {
    for (MessageFacts story : history.stories()) {
      judge(story, breach);
    }
    judgeOrder(history, breach);
  }

  private static void judge(MessageFacts story, Consumer<Violation> breach) {
    boolean isDelivered = !story.received().isEmpty();
    if (story.sent().isEmpty()) {
      breach.accept(story.breaks(Guarantee.SENT_BEFORE));
    }
    if (story.received().size() > 1) {
      breach.accept(story.breaks(Guarantee.DELIVERED_ONCE));
    }
    if (story.hasReply() && !isDelivered) {
      breach.accept(story.breaks(Guarantee.REPLY_FOLLOWS_DELIVERY));
    }
    if (story.reports() > 1) {
      breach.accept(story.breaks(Guarantee.ONE_OUTCOME));
    }
    if (isDelivered && story.isCertainlyNotDelivered()) {
      breach.accept(story.breaks(Guarantee.NOT_DELIVERED_MEANS_IT));
    } else if (isDelivered
        && !story.returned().isEmpty()
        && last(story.received()) > story.returned().get(0).nanos()) {
      breach.accept(story.breaks(Guarantee.NEVER_AFTER_ITS_RETURN));
    }
  }

  private static long last(List<Entry> entries) {
    return entries.getLast().nanos();
  }

  /** The order holds across the incarnations of a rank. */
  private void judgeOrder(History history, Consumer<Violation> breach) {
    Pauses pauses = new Pauses(history, bounds);
    Map<String, Entry> latest = new HashMap<>();
    for (Entry entry : history.all(Fact.Received.class)) {
      Fact.Received received = (Fact.Received) entry.fact();
      String flow = received.message().sender() + " to " + received.message().destination();
      Entry before = latest.put(flow, entry);
      if (before != null
          && number(before) > number(entry)
          && (before.pid() == entry.pid() || !pauses.excuse(entry))) {
        breach.accept(
            new Violation(
                Guarantee.IN_ORDER,
                received.message().destination(),
                received.message().toString(),
                List.of(before, entry)));
      }
    }
  }

  private static long number(Entry entry) {
    return ((Fact.Received) entry.fact()).message().number();
  }
}
