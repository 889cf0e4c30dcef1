package io.rankmesh.internal.client;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import akka.actor.testkit.typed.javadsl.ActorTestKit;
import akka.actor.testkit.typed.javadsl.ManualTime;
import akka.actor.testkit.typed.javadsl.TestProbe;
import io.rankmesh.internal.SynchronousKits;
import io.rankmesh.internal.client.WaitLimits.Timeout;
import io.rankmesh.protocol.system.SystemMessage;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** The rules that all waits share, with a manual clock and a state that is one word. */
class WorldWaiterTest {
  private static final Duration IDLE = Duration.ofSeconds(60);
  private static final Duration TOTAL = Duration.ofSeconds(150);

  @AutoClose("shutdownTestKit")
  private static final ActorTestKit KIT = SynchronousKits.create();

  private static final ManualTime TIME = ManualTime.get(KIT.system());

  private final TestProbe<SystemMessage> controlPlane = KIT.createTestProbe(SystemMessage.class);
  private final ControlPlaneClient client =
      new ControlPlaneClient(KIT.system(), controlPlane.ref());
  private final List<CompletableFuture<String>> reads = new ArrayList<>();
  private CompletableFuture<String> result;

  private record Done() implements Goal<String, String> {
    @Override
    public WaitLimits limits() {
      return new WaitLimits(Optional.of(IDLE), Optional.of(TOTAL));
    }

    @Override
    public Verdict<String> judge(String state, Instant now) {
      return state.equals("done")
          ? new Verdict.Reached<>(state)
          : new Verdict.Pending<>(List.of(state));
    }

    @Override
    public String timedOut(Timeout expired, String state) {
      return state + " after " + expired.after().toSeconds() + " s";
    }
  }

  @BeforeEach
  void start() {
    result = WorldWaiter.poll(client, new Done(), this::read);
  }

  private CompletableFuture<String> read() {
    reads.add(new CompletableFuture<>());
    return reads.getLast();
  }

  private void reply(String state) {
    assertThat(reads.getLast().complete(state)).as("a read is in progress").isTrue();
  }

  @Test
  void aStateIsPolledUntilTheGoalIsReached() {
    reply("starting");

    TIME.timePasses(client.settings().subscriptionRenewal());
    reply("done");

    assertThat(result).isCompletedWithValue("done");
  }

  @Test
  void theStateAfterADeadlineDecides() {
    reply("starting");
    TIME.timePasses(IDLE);
    assertThat(result).isNotDone();

    reply("starting");

    assertThatThrownBy(() -> result.getNow("")).hasRootCauseMessage("starting after 60 s");
  }

  @Test
  void progressRevokesTheIdleDeadlineButNotTheTotalOne() {
    for (String state : List.of("first", "second", "third")) {
      reply(state);
      assertThat(result).isNotDone();
      TIME.timePasses(IDLE);
    }

    reply("fourth");

    assertThatThrownBy(() -> result.getNow("")).hasRootCauseMessage("fourth after 150 s");
  }

  @Test
  void cancellingTheResultEndsThePolls() {
    reply("starting");

    result.cancel(false);
    TIME.timePasses(IDLE);

    assertThat(reads).hasSize(1);
  }
}
