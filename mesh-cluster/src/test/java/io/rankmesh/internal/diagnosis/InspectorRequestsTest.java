package io.rankmesh.internal.diagnosis;

import static org.assertj.core.api.Assertions.assertThat;

import akka.actor.testkit.typed.javadsl.ActorTestKit;
import akka.actor.testkit.typed.javadsl.ManualTime;
import akka.actor.testkit.typed.javadsl.TestProbe;
import akka.actor.typed.ActorRef;
import io.rankmesh.internal.SynchronousKits;
import io.rankmesh.internal.client.ControlPlaneClient;
import io.rankmesh.internal.wire.TypedSelection;
import io.rankmesh.testing.Waiting;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;

/** Requests of an {@link Inspector} to many recipients. */
class InspectorRequestsTest {
  @AutoClose("shutdownTestKit")
  private static final ActorTestKit KIT = SynchronousKits.create();

  private static final ManualTime TIME = ManualTime.get(KIT.system());
  private static final Duration TIMEOUT = Duration.ofSeconds(2);

  private final TestProbe<Ask> asked = KIT.createTestProbe(Ask.class);
  private CompletableFuture<Map<Integer, Integer>> result;

  record Ask(int who, ActorRef<Integer> replyTo) {}

  @Test
  void completesWithTheAnswersOfAll() {
    start(2);
    answerNext();
    answerNext();

    assertThat(Waiting.get(result)).isEqualTo(Map.of(0, 0, 1, 1));
  }

  @Test
  void omitsMissingAnswers() {
    start(2);
    Ask first = asked.receiveMessage();
    asked.receiveMessage();
    first.replyTo().tell(first.who());
    letTimePass();

    assertThat(Waiting.get(result)).isEqualTo(Map.of(first.who(), first.who()));
  }

  @Test
  void completesImmediatelyWithoutRecipients() {
    start(0);

    assertThat(Waiting.get(result)).isEmpty();
  }

  @Test
  void limitsTheRequestsInProgress() {
    start(Inspector.MAX_OUTSTANDING + 2);
    Ask first = asked.receiveMessage();
    for (int i = 1; i < Inspector.MAX_OUTSTANDING; i++) {
      asked.receiveMessage();
    }
    asked.expectNoMessage();

    first.replyTo().tell(first.who());
    answerNext();
    answerNext();
    letTimePass();

    assertThat(Waiting.get(result)).hasSize(3);
  }

  private void start(int members) {
    Map<Integer, TypedSelection<Ask>> whom = new HashMap<>();
    for (int i = 0; i < members; i++) {
      whom.put(i, new TypedSelection<>(KIT.system(), asked.ref().path().toString()));
    }
    result =
        new Inspector(new ControlPlaneClient(KIT.system(), KIT.system().ignoreRef()))
            .ask(whom, Ask::new);
  }

  private void answerNext() {
    Ask ask = asked.receiveMessage();
    ask.replyTo().tell(ask.who());
  }

  private void letTimePass() {
    TIME.timePasses(TIMEOUT);
  }
}
