package io.rankmesh.internal.proc;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowable;

import akka.Done;
import akka.actor.testkit.typed.javadsl.TestProbe;
import akka.actor.typed.javadsl.Behaviors;
import io.rankmesh.actor.MeshSerializable;
import io.rankmesh.internal.link.core.Target;
import io.rankmesh.internal.wire.PayloadCodec;
import io.rankmesh.protocol.routing.MessageBody;
import io.rankmesh.testing.Waiting;
import io.rankmesh.topology.PortId;
import java.time.Duration;
import java.util.List;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Semaphore;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Messages from another node whose deserialization is slow, or fails. */
class SlowMessagesTest {
  @AutoClose private static final TestNode HERE = new TestNode();
  @AutoClose private static final TestNode THERE = new TestNode();
  private static final AtomicInteger WORLDS = new AtomicInteger();
  private static final Semaphore ENTERED = new Semaphore(0);
  private static final Semaphore RELEASED = new Semaphore(0);
  private static final ThreadLocal<Boolean> IS_SENDER = ThreadLocal.withInitial(() -> false);

  private final String world = "slow-" + WORLDS.incrementAndGet();
  private final NodeProc near = HERE.proc(world + "[0]");
  private final NodeProc far = THERE.proc(world + "[1]");
  private final ProcClient client = near.client();
  private final TestProbe<Document> handled = THERE.probe(Document.class);

  /** Only its receiver waits or throws in the constructor. */
  record Document(String text) implements MeshSerializable {
    Document {
      if (!IS_SENDER.get() && text.equals("slow")) {
        ENTERED.release();
        RELEASED.acquireUninterruptibly();
      } else if (!IS_SENDER.get() && text.startsWith("bad")) {
        throw new IllegalArgumentException("no such document");
      }
    }
  }

  enum Receiver {
    ACTOR,
    PORT
  }

  @BeforeEach
  void connect() {
    IS_SENDER.set(true);
    near.hears(far);
  }

  private PortId open(Receiver kind, String name, TestProbe<Document> probe) {
    if (kind == Receiver.PORT) {
      return far.client().open(Document.class, probe.ref());
    }
    far.spawn(
        name, Document.class, Behaviors.monitor(Document.class, probe.ref(), Behaviors.ignore()));
    return far.actor(name).inbox();
  }

  @ParameterizedTest
  @EnumSource
  @DisplayName("RT-5: only the receiver of a message waits while that is deserialized")
  void aSlowMessageHoldsUpOnlyItsReceiver(Receiver kind) {
    TestProbe<Document> others = THERE.probe(Document.class);
    PortId slow = open(kind, "slow", handled);
    PortId other = open(Receiver.ACTOR, "other", others);

    try {
      client.send(slow, new Document("slow"));
      client.send(slow, new Document("behind"));
      Waiting.until("the deserializer", ENTERED::tryAcquire);
      Waiting.get(client.deliver(other, new Document("quick")));
      others.expectMessage(new Document("quick"));
      handled.expectNoMessage(Duration.ZERO);
    } finally {
      RELEASED.release();
    }

    handled.expectMessage(new Document("slow"));
    handled.expectMessage(new Document("behind"));
  }

  @Test
  void aMemberThatWaitsForAnotherToReadACastCanBeInterrupted() throws InterruptedException {
    PortId port = open(Receiver.ACTOR, "reader", handled);
    MessageBody shared =
        THERE
            .links
            .ports()
            .find(new Target(port, far.incarnation.number()))
            .read(new PayloadCodec(HERE.kit.system()).encode(new Document("slow")));
    CompletableFuture<Throwable> outcome = new CompletableFuture<>();
    Thread first = Thread.ofPlatform().start(shared::message);
    try {
      Waiting.until("the deserializer", ENTERED::tryAcquire);
      Thread.ofPlatform()
          .start(() -> outcome.complete(catchThrowable(shared::message)))
          .interrupt();

      assertThat(Waiting.get(outcome)).hasMessageContaining("interrupted");
    } finally {
      RELEASED.release();
      first.join();
    }
  }

  @ParameterizedTest
  @EnumSource
  @DisplayName("RT-5: each unreadable message is returned, and each one around it is delivered")
  void unreadableMessagesAreReturnedOneByOne(Receiver kind) {
    PortId port = open(kind, "reader", handled);
    Random random = new Random(1);
    List<Document> sent =
        IntStream.range(0, 3000)
            .mapToObj(i -> new Document((random.nextBoolean() ? "bad " : "good ") + i))
            .toList();

    List<CompletableFuture<Done>> outcomes =
        sent.stream().map(document -> client.deliver(port, document)).toList();

    for (int i = 0; i < sent.size(); i++) {
      Throwable failure = Waiting.get(outcomes.get(i).handle((_, thrown) -> thrown));
      if (sent.get(i).text().startsWith("bad")) {
        assertThat(failure).hasMessageContaining("no such document");
      } else {
        assertThat(failure).isNull();
        handled.expectMessage(sent.get(i));
      }
    }
    handled.expectNoMessage(Duration.ZERO);
  }
}
