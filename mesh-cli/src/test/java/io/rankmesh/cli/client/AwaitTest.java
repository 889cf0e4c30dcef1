package io.rankmesh.cli.client;

import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;
import org.junit.jupiter.api.Test;

class AwaitTest {
  private static final IllegalStateException FAILURE = new IllegalStateException("host is gone");

  @Test
  void throwsTheFailureOfTheStage() {
    CompletionStage<String> failed = CompletableFuture.failedStage(FAILURE);

    assertThatThrownBy(() -> Await.value(failed)).isSameAs(FAILURE);
    assertThatThrownBy(() -> Await.value(failed.thenApply(String::strip))).isSameAs(FAILURE);
  }

  @Test
  void wrapsACheckedFailure() {
    IOException checked = new IOException("disk");

    assertThatThrownBy(() -> Await.value(CompletableFuture.failedStage(checked)))
        .isInstanceOf(CompletionException.class)
        .hasCause(checked);
  }
}
