package io.rankmesh.compute;

import static io.rankmesh.testing.Waiting.get;
import static org.assertj.core.api.Assertions.assertThat;

import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;

/** Waits for failures. */
final class Failures {
  private Failures() {}

  static RankException failureOf(CompletableFuture<?> future) {
    Throwable failure = get(future.handle((result, thrown) -> thrown));
    Throwable cause = failure instanceof CompletionException ? failure.getCause() : failure;
    assertThat(cause).isInstanceOf(RankException.class);
    return (RankException) cause;
  }
}
