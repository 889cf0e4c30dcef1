package io.rankmesh.internal.feed;

import static org.assertj.core.api.Assertions.assertThat;

import io.rankmesh.testing.Waiting;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Test;

class ReplyCacheTest {
  @Test
  @DisplayName("many scrapers cause one request to the mesh per second")
  void sharesRequests() {
    AtomicLong nanos = new AtomicLong();
    AtomicInteger requests = new AtomicInteger();
    CompletableFuture<Integer> first = new CompletableFuture<>();
    ReplyCache<Integer> shared =
        new ReplyCache<>(
            () ->
                requests.incrementAndGet() == 1
                    ? first
                    : CompletableFuture.completedFuture(requests.get()),
            nanos::get);
    CompletableFuture<Integer> early = shared.get();
    nanos.set(5_000_000_000L);
    assertThat(shared.get()).as("shares a pending request of any age").isNotDone();
    first.complete(1);
    assertThat(early).isCompletedWithValue(1);
    assertThat(shared.get()).isCompletedWithValue(2);
    nanos.addAndGet(999_999_999L);
    assertThat(shared.get()).isCompletedWithValue(2);
    nanos.addAndGet(1);
    assertThat(shared.get()).isCompletedWithValue(3);
  }

  @Test
  void returnsThePreviousReplyAfterTheTimeoutUntilARequestFails() {
    AtomicLong nanos = new AtomicLong();
    List<CompletableFuture<Integer>> replies =
        List.of(CompletableFuture.completedFuture(1), new CompletableFuture<>());
    ReplyCache<Integer> cache = new ReplyCache<>(replies.iterator()::next, nanos::get);
    Duration timeout = Duration.ofDays(1);
    assertThat(cache.getOrLatest(timeout)).isCompletedWithValue(Optional.of(1));

    nanos.addAndGet(timeout.toNanos());
    CompletableFuture<Optional<Integer>> first = cache.getOrLatest(timeout);
    nanos.addAndGet(timeout.toNanos());
    assertThat(Waiting.get(cache.getOrLatest(timeout))).as("counts from the request").contains(1);

    replies.get(1).completeExceptionally(new IllegalStateException("no recorder"));
    assertThat(first).isCompletedWithValue(Optional.empty());
    assertThat(cache.latest()).isEmpty();
  }
}
