package io.rankmesh.internal.proc.inspection;

import static org.assertj.core.api.Assertions.assertThat;

import akka.actor.typed.Behavior;
import akka.actor.typed.javadsl.Behaviors;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Test;

/** The source lines that handle a message, for each way to write a behaviour. */
class MessageHandlersTest {
  private sealed interface Command {}

  private record Step() implements Command {}

  private record Load() implements Command {}

  private int stepLine;

  private Behavior<Command> onAny(Command command) {
    return command instanceof Step step ? onStep(step) : Behaviors.same();
  }

  private Behavior<Command> onStep(Step step) {
    stepLine = new Throwable().getStackTrace()[0].getLineNumber();
    return Behaviors.same();
  }

  private static String linesOf(Behavior<Command> behavior, Class<?> message) {
    return new MessageHandlers()
        .find(behavior, Command.class, message.getSimpleName())
        .orElseThrow();
  }

  @Test
  @DisplayName("ST-2: the lines are those of the method for the message, behind a common function")
  void findsTheMethodForAMessage() {
    onStep(new Step());

    assertThat(linesOf(Behaviors.receiveMessage(this::onAny), Step.class))
        .isEqualTo("MessageHandlersTest.java:%s-%s".formatted(stepLine, stepLine + 1));
  }

  @Test
  @DisplayName("ST-2: a message without its own method has the lines of the common function")
  void findsTheCommonMethod() {
    assertThat(linesOf(Behaviors.receiveMessage(this::onAny), Load.class))
        .matches("MessageHandlersTest.java:\\d+");
  }

  @Test
  @DisplayName("ST-2: the lines are those of the function that is registered for the message")
  void findsARegisteredFunction() {
    onStep(new Step());
    Behavior<Command> behavior =
        Behaviors.receive(Command.class)
            .onMessage(Load.class, load -> Behaviors.same())
            .onMessage(Step.class, this::onStep)
            .build();

    assertThat(linesOf(behavior, Step.class))
        .isEqualTo("MessageHandlersTest.java:%s-%s".formatted(stepLine, stepLine + 1));
  }
}
