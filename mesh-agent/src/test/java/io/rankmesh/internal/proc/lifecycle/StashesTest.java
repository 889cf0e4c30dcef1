package io.rankmesh.internal.proc.lifecycle;

import static org.assertj.core.api.Assertions.assertThat;

import akka.actor.testkit.typed.javadsl.BehaviorTestKit;
import akka.actor.typed.Behavior;
import akka.actor.typed.SupervisorStrategy;
import akka.actor.typed.javadsl.AbstractBehavior;
import akka.actor.typed.javadsl.ActorContext;
import akka.actor.typed.javadsl.Behaviors;
import akka.actor.typed.javadsl.Receive;
import akka.actor.typed.javadsl.StashBuffer;
import java.util.function.BiFunction;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

class StashesTest {
  private ActorContext<String> context;
  private StashBuffer<String> stash;

  interface Style extends BiFunction<ActorContext<String>, StashBuffer<String>, Behavior<String>> {}

  private record Chain(@Nullable Chain next) {}

  /** Has more data than the search reads, in a field that comes before its stash. */
  private static final class Writer extends AbstractBehavior<String> {
    final Chain data = Stream.iterate(new Chain(null), Chain::new).skip(5000).findFirst().get();
    final StashBuffer<String> stash;

    Writer(ActorContext<String> context, StashBuffer<String> stash) {
      super(context);
      this.stash = stash;
    }

    @Override
    public Receive<String> createReceive() {
      return newReceiveBuilder().build();
    }
  }

  static Stream<Style> styles() {
    Style builder =
        (context, stash) ->
            Behaviors.receive(String.class)
                .onMessageEquals("other", Behaviors::same)
                .onAnyMessage(any -> stash.unstashAll(Behaviors.same()))
                .build();
    return Stream.of(
        Writer::new,
        builder,
        (context, stash) -> Behaviors.receiveMessage(any -> stash.unstashAll(Behaviors.same())),
        (context, stash) ->
            Behaviors.supervise(builder.apply(context, stash))
                .onFailure(SupervisorStrategy.restart()));
  }

  @ParameterizedTest
  @MethodSource("styles")
  void findsAStashOnlyWhileItHasAMessage(Style style) {
    Behavior<String> behavior = start(style);
    assertThat(Stashes.holdAny(behavior, context)).isFalse();

    stash.stash("a write");

    assertThat(Stashes.holdAny(behavior, context)).isTrue();
  }

  @Test
  void ignoresTheStashOfAnotherActor() {
    Behavior<String> other = start(Writer::new);
    stash.stash("a write");

    Behavior<String> behavior = start((context, stash) -> Behaviors.receiveMessage(any -> other));

    assertThat(Stashes.holdAny(behavior, context)).isFalse();
  }

  private Behavior<String> start(Style style) {
    return BehaviorTestKit.create(
            Behaviors.<String>setup(started ->
                Behaviors.withStash(
                    10,
                    buffer -> {
                      context = started;
                      stash = buffer;
                      return style.apply(started, buffer);
                    })))
        .currentBehavior();
  }
}
