package io.rankmesh.testkit;

import static org.assertj.core.api.Assertions.assertThat;

import akka.Done;
import akka.actor.testkit.typed.javadsl.ActorTestKit;
import akka.actor.testkit.typed.javadsl.ManualTime;
import akka.actor.typed.ActorRef;
import akka.actor.typed.javadsl.Behaviors;
import com.typesafe.config.ConfigValueFactory;
import io.rankmesh.ActorMesh;
import io.rankmesh.Ask;
import io.rankmesh.Reply;
import io.rankmesh.actor.MeshSerializable;
import io.rankmesh.service.ServiceSpec;
import io.rankmesh.testing.Waiting;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

/** The asks of a {@link TestActorMesh} whose kit has Akka's {@link ManualTime}. */
class ManualTimeTest {
  private static final Duration TIMEOUT = Duration.ofSeconds(30);

  @AutoClose("shutdownTestKit")
  private final ActorTestKit kit =
      ActorTestKit.create(
          ManualTime.config()
              .withValue(
                  "mesh.link.advanced.queue-bytes", ConfigValueFactory.fromAnyRef("256 KiB")));

  private final ManualTime time = ManualTime.get(kit.system());
  private final TestActorMesh<Get> index = TestActorMesh.ofProbes(kit, "shard=2", Get.class);

  private final AtomicInteger asked = new AtomicInteger();

  record Get(ActorRef<String> replyTo) implements MeshSerializable {}

  private Ask<String> ask(ActorMesh<Get> shards) {
    return shards.ask(String.class, Get::new).withTimeout(TIMEOUT);
  }

  private Get received(int shard) {
    return index.probe(shard).receiveMessage(Waiting.LIMIT);
  }

  @ParameterizedTest
  @ValueSource(longs = {1, 500, 30_000, 86_400_000})
  void anAskExpiresWhenItsTimeoutHasPassed(long millis) {
    Duration timeout = Duration.ofMillis(millis);
    var result = ask(index.handle().at(0)).withTimeout(timeout).gather();
    received(0);

    time.timePasses(timeout);

    assertThat(Waiting.get(result).failures()).singleElement().asString().contains("did not reply");
  }

  @Test
  void anAskIsAnsweredJustBeforeItsTimeout() {
    CompletableFuture<String> result = ask(index.handle().at(0)).one();
    Get request = received(0);

    time.timePasses(TIMEOUT.minusMillis(1));
    request.replyTo().tell("in time");

    assertThat(Waiting.get(result)).isEqualTo("in time");
  }

  @Test
  void aCastToAKilledShardIsReturnedAfterItsTimeout() {
    index.kill(0);
    CompletableFuture<Done> outcome =
        index.handle().at(0).deliver(new Get(kit.system().ignoreRef()));

    Waiting.until(
        "its return",
        () -> {
          time.timePasses(Duration.ofMinutes(10));
          return outcome.isDone();
        });

    assertThat(outcome).isCompletedExceptionally();
  }

  @Test
  void aReadMovesOnFromASilentReplica() {
    ServiceSpec<Get> spec =
        ServiceSpec.of(
                "replicated",
                "shard=1",
                Get.class,
                _ ->
                    Behaviors.<Get>receiveMessage(get -> {
                      if (asked.incrementAndGet() > 1) {
                        get.replyTo().tell("second");
                      }
                      return Behaviors.same();
                    }))
            .withReplicas(2);
    ActorMesh<Get> replicated = TestActorMesh.of(kit, spec).handle();
    CompletableFuture<String> result =
        ask(replicated).withTimeout(Duration.ofHours(1)).asReplicaRead().one();
    Waiting.until("the first request", () -> asked.get() == 1);

    time.timePasses(Duration.ofMinutes(31));

    assertThat(Waiting.get(result)).isEqualTo("second");
  }

  @Test
  void anIdleTimeoutCountsFromTheLatestReply() {
    CompletableFuture<Done> first = new CompletableFuture<>();
    List<Reply<String>> replies = new CopyOnWriteArrayList<>();
    CompletableFuture<Done> result =
        ask(index.handle()).withIdleTimeout(Duration.ofSeconds(10)).stream((_, reply) -> {
          replies.add(reply);
          first.complete(Done.getInstance());
        });
    received(1);
    time.timePasses(Duration.ofSeconds(8));
    received(0).replyTo().tell("first");
    Waiting.get(first);

    time.timePasses(Duration.ofSeconds(11));

    Waiting.get(result);
    assertThat(replies.getLast().toString()).contains("no member has replied for 10000 ms");
  }

  enum Caller {
    WAITS,
    CANCELS,
    THROWS,
    HAS_AN_IDLE_TIMEOUT;

    CompletableFuture<?> send(Ask<String> ask) {
      return switch (this) {
        case WAITS, CANCELS -> ask.gather();
        case THROWS ->
            ask.stream((_, _) -> {
              throw new IllegalStateException("enough");
            });
        case HAS_AN_IDLE_TIMEOUT -> ask.withIdleTimeout(Duration.ofMillis(100)).gather();
      };
    }
  }

  @Test
  void cancelledAsksCountNoLongerThanUntilTheirReplies() {
    for (int sent = 0; sent < 1000; sent++) {
      CompletableFuture<?> result = ask(index.handle().at(0)).one();
      Get request = received(0);
      result.cancel(false);
      request.replyTo().tell("late");
    }

    Waiting.get(index.handle().at(0).deliver(new Get(kit.system().ignoreRef())));
  }

  @ParameterizedTest
  @EnumSource
  @DisplayName("asks that a member leaves open count towards the limit, but only for that member")
  void openAsksOverflow(Caller caller) {
    List<CompletableFuture<?>> open = new ArrayList<>();
    for (int sent = 0; sent < 128; sent++) {
      CompletableFuture<?> result = caller.send(ask(index.handle()));
      open.add(result.handle((_, _) -> null));
      received(0);
      Get healthy = received(1);
      if (caller == Caller.CANCELS) {
        result.cancel(false);
      }
      healthy.replyTo().tell("healthy");
    }
    time.timePasses(Duration.ofSeconds(1));

    Waiting.until("a refusal", this::isRefused);
    CompletableFuture<String> other = ask(index.handle().at(1)).one();
    received(1).replyTo().tell("served");
    assertThat(Waiting.get(other)).isEqualTo("served");

    time.timePasses(TIMEOUT);
    open.forEach(Waiting::get);
    Waiting.until("room", () -> !isRefused());
  }

  private boolean isRefused() {
    CompletableFuture<Done> outcome =
        index.handle().at(0).deliver(new Get(kit.system().ignoreRef()));
    Throwable failure = Waiting.get(outcome.handle((_, thrown) -> thrown));
    return failure != null && failure.getMessage().contains("queue-bytes");
  }
}
