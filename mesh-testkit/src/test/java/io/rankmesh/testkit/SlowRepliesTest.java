package io.rankmesh.testkit;

import static org.assertj.core.api.Assertions.assertThat;

import akka.actor.testkit.typed.javadsl.ActorTestKit;
import akka.actor.testkit.typed.javadsl.ManualTime;
import akka.actor.typed.ActorRef;
import io.rankmesh.MeshException;
import io.rankmesh.actor.MeshSerializable;
import io.rankmesh.testing.Waiting;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Semaphore;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;

/** Replies whose deserialization is slow, or never ends. */
class SlowRepliesTest {
  private static final Duration TIMEOUT = Duration.ofSeconds(30);
  private static final Semaphore ENTERED = new Semaphore(0);
  private static final Semaphore RELEASED = new Semaphore(0);
  private static final ThreadLocal<Boolean> IS_MEMBER = ThreadLocal.withInitial(() -> false);

  @AutoClose("shutdownTestKit")
  private final ActorTestKit kit = ActorTestKit.create(ManualTime.config());

  private final ManualTime time = ManualTime.get(kit.system());
  private final TestActorMesh<Get> index = TestActorMesh.ofProbes(kit, "shard=1", Get.class);

  record Get(ActorRef<Slow> replyTo) implements MeshSerializable {}

  record Slow(String text) implements MeshSerializable {
    Slow {
      if (!IS_MEMBER.get()) {
        ENTERED.release();
        RELEASED.acquireUninterruptibly();
      }
    }
  }

  private CompletableFuture<Slow> askUntilTheReplyIsBeingRead() {
    IS_MEMBER.set(true);
    var result = index.handle().ask(Slow.class, Get::new).withTimeout(TIMEOUT).one();
    index.probe(0).receiveMessage(Waiting.LIMIT).replyTo().tell(new Slow("in time"));
    Waiting.until("the deserializer", ENTERED::tryAcquire);
    return result;
  }

  @Test
  void aReplyCountsAlthoughItIsStillBeingReadAtTheTimeout() {
    CompletableFuture<Slow> result = askUntilTheReplyIsBeingRead();

    time.timePasses(TIMEOUT.plusSeconds(1));
    RELEASED.release();

    assertThat(Waiting.get(result).text()).isEqualTo("in time");
  }

  @Test
  void anAskFailsIfTheReadingOfAReplyNeverEnds() {
    CompletableFuture<Slow> result = askUntilTheReplyIsBeingRead();
    try {
      Waiting.until(
          "the end of the ask",
          () -> {
            time.timePasses(TIMEOUT);
            return result.isDone();
          });

      assertThat(result.exceptionNow())
          .isInstanceOf(MeshException.class)
          .hasMessageContainingAll("is still being deserialized", Slow.class.getName());
    } finally {
      RELEASED.release();
    }
  }
}
