package io.rankmesh.internal.messaging;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import akka.actor.testkit.typed.javadsl.ActorTestKit;
import akka.actor.typed.ActorRef;
import io.rankmesh.testing.TestKits;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Test;

class TemplateTest {
  private static final ActorTestKit KIT = TestKits.create();

  private final ActorRef<Object> asked = KIT.createTestProbe().getRef();
  private final ActorRef<Object> own = KIT.createTestProbe().getRef();

  private record Question(String text, int number, ActorRef<Object> replyTo) {}

  private record Bare(ActorRef<Object> replyTo) {}

  record Twice(ActorRef<Object> first, ActorRef<Object> second) {}

  record Wrapped(Question question) {}

  record Anything(Object thing) {}

  record Plain(String text) {}

  /** An accessor that throws. */
  record Broken(ActorRef<Object> replyTo) {
    @Override
    public ActorRef<Object> replyTo() {
      throw new UnsupportedOperationException("not to be read");
    }
  }

  @AfterAll
  static void stop() {
    KIT.shutdownTestKit();
  }

  @Test
  @DisplayName("each member receives the question with its own reply reference")
  void replacesTheReplyReference() {
    Question question = new Question("what?", 7, asked);
    String slot = Template.slot(question, asked).orElseThrow();

    Object made = with(question, slot, own);

    assertThat(slot).isEqualTo("replyTo");
    assertThat(made).isEqualTo(new Question("what?", 7, own));
    assertThat(question.replyTo()).isEqualTo(asked);
  }

  @Test
  @DisplayName("a question may be a private record with only a reply reference")
  void acceptsAPrivateRecord() {
    Bare question = new Bare(asked);

    assertThat(with(question, Template.slot(question, asked).orElseThrow(), own))
        .isEqualTo(new Bare(own));
  }

  @Test
  @DisplayName("the reply reference may be a component of a wider type")
  void acceptsAComponentOfAWiderType() {
    Anything question = new Anything(asked);

    assertThat(with(question, Template.slot(question, asked).orElseThrow(), own))
        .isEqualTo(new Anything(own));
  }

  @Test
  @DisplayName("a question without exactly one reply reference is not a template")
  void refusesOtherNumbersOfReplyReferences() {
    assertThat(Template.slot(new Twice(asked, asked), asked)).isEmpty();
    assertThat(Template.slot(new Twice(asked, own), asked)).hasValue("first");
    assertThat(Template.slot(new Wrapped(new Question("", 0, asked)), asked)).isEmpty();
    assertThat(Template.slot(new Plain("what?"), asked)).isEmpty();
    assertThat(Template.slot("no record", asked)).isEmpty();
    assertThat(Template.slot(new Anything(null), asked)).isEmpty();
  }

  @Test
  @DisplayName("a name without a reply reference is refused")
  void refusesANameWithoutReplyReference() {
    assertThatIllegalArgumentException()
        .isThrownBy(() -> with(new Question("", 0, asked), "caller", own))
        .withMessageContaining("Question");
    assertThatIllegalArgumentException()
        .isThrownBy(() -> with(new Question("", 0, asked), "number", own));
    assertThatIllegalArgumentException().isThrownBy(() -> with("no record", "replyTo", own));
    assertThatIllegalArgumentException()
        .isThrownBy(() -> with(new Broken(asked), "replyTo", own))
        .withMessageContaining("not to be read");
  }

  private static Object with(Object message, String slot, ActorRef<?> replyTo) {
    return Template.with(message, Template.indexOf(message, slot), replyTo);
  }
}
