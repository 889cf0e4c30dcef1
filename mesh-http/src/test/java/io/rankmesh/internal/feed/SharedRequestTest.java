package io.rankmesh.internal.feed;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Test;

class SharedRequestTest {
  @Test
  @DisplayName("HT-10: many scrapers cause one request to the mesh per second")
  void sharesRequests() {
    AtomicLong nanos = new AtomicLong();
    AtomicInteger requests = new AtomicInteger();
    CompletableFuture<Integer> first = new CompletableFuture<>();
    SharedRequest<Integer> shared =
        new SharedRequest<>(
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
}
