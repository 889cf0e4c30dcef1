package io.rankmesh.internal.supervision;

import static io.rankmesh.testing.Waiting.get;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.rankmesh.MemberReplacement;
import io.rankmesh.internal.cast.Initialization;
import io.rankmesh.internal.link.core.Holds.Running;
import io.rankmesh.internal.supervision.Successors.Initializer;
import io.rankmesh.testing.Waiting;
import io.rankmesh.topology.ActorId;
import io.rankmesh.topology.Shape;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Test;

class SuccessorsTest {
  @Test
  @DisplayName("AM-51: an initializer that hangs fails the initialization, and names the setting")
  void aHangingInitializerTimesOut() {
    Initializer hangs = (replacement, initialization) -> new CompletableFuture<>();

    assertThatThrownBy(() -> get(initialize(hangs, Duration.ofMillis(1))))
        .hasMessageContainingAll("did not finish within 1 ms", "spawn-timeout");
  }

  @Test
  @DisplayName("AM-51: an initializer that throws fails the initialization with its exception")
  void aThrowingInitializerFails() {
    Initializer fails =
        (replacement, initialization) -> {
          throw new IllegalStateException("no state");
        };

    assertThatThrownBy(() -> get(initialize(fails, Waiting.LIMIT)))
        .hasMessage("its initialization has failed: java.lang.IllegalStateException: no state");
  }

  private static CompletableFuture<?> initialize(Initializer initializer, Duration timeout) {
    ActorId actor = ActorId.parse("train[0].a[0]");
    Successors successors = new Successors(timeout);
    successors.add(initializer);
    return successors.initialize(
        new MemberReplacement(actor, Optional.empty(), 0),
        new Initialization(actor, new Running("n", 2), Shape.of(1)));
  }
}
