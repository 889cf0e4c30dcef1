package io.rankmesh.internal.service;

import static org.assertj.core.api.Assertions.assertThat;

import io.rankmesh.testing.Waiting;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Test;

class EarlyMessagesTest {
  private final EarlyMessages early = new EarlyMessages();

  /** The attempts so far, each with the name of its message. */
  private final List<Sent> sent = new ArrayList<>();

  private record Sent(
      String name, EarlyMessages.Attempt attempt, CompletableFuture<String> result) {}

  private CompletableFuture<String> send(String name) {
    return early.send(attempt -> {
      sent.add(new Sent(name, attempt, new CompletableFuture<>()));
      return sent.getLast().result();
    });
  }

  @Test
  @DisplayName("AM-17: early messages are sent again in their order, before any later one")
  void theyAreSentAgainInOrder() {
    CompletableFuture<String> first = send("a");
    var _ = send("b");

    early.repeat();
    var _ = send("c");

    assertThat(sent).map(Sent::name).containsExactly("a", "b", "a", "b", "c");
    assertThat(sent)
        .map(it -> it.attempt().mayReport())
        .containsExactly(false, false, true, true, true);
    assertThat(first).isNotDone();
    sent.get(2).result().complete("reply");
    assertThat(Waiting.get(first)).isEqualTo("reply");
    assertThat(early.whenRepeated()).isNotDone();
    sent.get(3).result().complete("reply");
    assertThat(early.whenRepeated()).isDone();
  }

  @Test
  void aMessageThatHasBegunToFailOrWasCancelledIsNotSentAgain() {
    var _ = send("expired");
    send("cancelled").cancel(false);
    assertThat(sent.getFirst().attempt().mayReport()).isTrue();

    early.repeat();

    assertThat(sent).hasSize(2);
    assertThat(sent.getLast().result()).isCancelled();
  }

  @Test
  void aServiceWithoutFurtherReplicasGetsEachMessageAsItWasSent() {
    CompletableFuture<String> reply = send("a");

    early.release();
    early.repeat();
    sent.getFirst().result().complete("reply");

    assertThat(sent).hasSize(1);
    assertThat(Waiting.get(reply)).isEqualTo("reply");
    assertThat(early.isNeeded()).isFalse();
  }
}
