package io.rankmesh.chaos.check;

import io.rankmesh.chaos.fact.Entry;
import io.rankmesh.chaos.fact.Fact;
import io.rankmesh.chaos.fact.MessageId;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.Predicate;

/**
 * Messages and replies arrive intact, and large ones do arrive. A mesh that returned all of them
 * would satisfy the other rules.
 */
final class LargeMessageRule implements Rule {
  @Override
  public void judge(History history, Consumer<Violation> breach) {
    for (Entry entry : history.all(Fact.Damaged.class)) {
      MessageId message = ((Fact.Damaged) entry.fact()).message();
      breach.accept(
          new Violation(
              Guarantee.INTACT, message.destination(), message.toString(), List.of(entry)));
    }
    for (Fact.Route route : Fact.Route.values()) {
      List<MessageFacts> sent =
          history.stories().stream().filter(story -> story.wasSentAs(route)).toList();
      requireAny(
          sent.stream().filter(MessageFacts::isLarge).toList(),
          story -> !story.received().isEmpty(),
          "messages of the route " + route,
          breach);
      if (route == Fact.Route.ASK) {
        requireAny(sent, MessageFacts::hasLargeReply, "replies", breach);
      }
    }
  }

  private static void requireAny(
      List<MessageFacts> attempts,
      Predicate<MessageFacts> arrived,
      String what,
      Consumer<Violation> breach) {
    if (!attempts.isEmpty() && attempts.stream().noneMatch(arrived)) {
      breach.accept(new Violation(Guarantee.LARGE_ARRIVE, "mesh", what, attempts.get(0).facts()));
    }
  }
}
