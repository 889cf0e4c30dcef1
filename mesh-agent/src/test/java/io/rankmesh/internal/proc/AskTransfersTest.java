package io.rankmesh.internal.proc;

import static org.assertj.core.api.Assertions.assertThat;

import akka.actor.testkit.typed.javadsl.TestProbe;
import akka.actor.typed.ActorRef;
import akka.actor.typed.javadsl.Behaviors;
import io.rankmesh.actor.FailureKind;
import io.rankmesh.actor.MeshSerializable;
import io.rankmesh.internal.cast.Caster.Group;
import io.rankmesh.internal.cast.ReplyRefs;
import io.rankmesh.internal.link.core.Target;
import io.rankmesh.protocol.cast.CastAsk;
import io.rankmesh.protocol.cast.CastReply;
import io.rankmesh.protocol.cast.CastReply.Failure;
import io.rankmesh.protocol.cast.CastReply.Progress;
import io.rankmesh.protocol.cast.CastReply.Replies;
import io.rankmesh.testing.Waiting;
import io.rankmesh.topology.RankSet;
import io.rankmesh.topology.Selection;
import io.rankmesh.topology.Slice;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CountDownLatch;
import java.util.stream.Stream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Test;

/** What the caller of an ask learns about slow and failed transfers. */
class AskTransfersTest {
  @AutoClose private static final TestNode HERE = new TestNode(TestNode.SLOW_LINKS);

  @AutoClose
  private static final TestNode THERE =
      new TestNode(TestNode.SLOW_LINKS, "mesh.link.advanced.queue-bytes = 400 KiB");

  private static final CountDownLatch SERIALIZABLE = new CountDownLatch(1);

  /** Rank 3 of the world, which is rank 0 for the caller. */
  private static final Slice MEMBER = Slice.all(CastWorld.SHAPE).select("gpu", Selection.list(3));

  private static final Progress NOTICE = new Progress(RankSet.range(0, 1));

  private final TestProbe<CastReply> replies = HERE.probe(CastReply.class);
  private final TestProbe<Request> asked = HERE.probe(Request.class);
  private int attempts;

  record Request(byte[] data, ActorRef<Object> replyTo) implements MeshSerializable {}

  /** A reply whose serialization takes until {@link #SERIALIZABLE} opens. */
  record Slow(int number) implements MeshSerializable {
    @Override
    public int number() {
      Waiting.await(SERIALIZABLE);
      return number;
    }
  }

  @Test
  @DisplayName("AM-22: the caller is notified while its request waits behind a large cast")
  void aQueuedRequestMakesProgress() {
    CastWorld world = world(THERE);
    Group member = world.of(MEMBER);
    Waiting.until(
        "a notice",
        () -> {
          world.caster.cast(member, new Request(largerData(), ignored()));
          ask(world, Duration.ofMillis(600));
          asked.receiveMessage();
          asked.receiveMessage().replyTo().tell("small");
          return noticesBeforeTheReply() > 0;
        });
  }

  @Test
  @DisplayName("AM-22: the caller is notified while a large reply is being transferred")
  void aLargeReplyMakesProgress() {
    CastWorld world = world(THERE);
    Waiting.until(
        "more notices than the request can cause",
        () -> {
          ask(world, Duration.ofMillis(1));
          asked.receiveMessage().replyTo().tell(largerData());
          return noticesBeforeTheReply() > 2;
        });
  }

  @Test
  @DisplayName("AM-22: the caller is notified while a reply is being serialized")
  void serializingIsProgress() {
    CastWorld world = world(THERE);
    ask(world, Duration.ofMillis(1));
    ActorRef<Object> replyTo = asked.receiveMessage().replyTo();

    THERE.kit.system().executionContext().execute(() -> replyTo.tell(new Slow(1)));

    assertThat(replies.receiveSeveralMessages(5)).containsOnly(NOTICE);
    SERIALIZABLE.countDown();
    noticesBeforeTheReply();
  }

  @Test
  @DisplayName("AM-21: a reply that the link returns fails its member with the reason")
  void aReturnedReplyIsAFailure() {
    CastWorld world = world(THERE);
    Failure failure =
        Waiting.present(
            "a reply that does not fit into the queue behind another one",
            () -> {
              ask(world, Duration.ofHours(1));
              ask(world, Duration.ofHours(1));
              for (Request request : asked.receiveSeveralMessages(2)) {
                request.replyTo().tell(new byte[TestNode.SLOW_BYTES]);
              }
              return replies.receiveSeveralMessages(2).stream()
                  .flatMap(reply -> ((Replies) reply).failures().get(0).stream())
                  .findAny();
            });

    assertThat(failure.kind()).isEqualTo(FailureKind.REPLY_LOST);
    assertThat(failure.cause()).contains("its reply could not be delivered", "queue-bytes");
  }

  @Test
  @DisplayName("AM-4: a request that the link returns fails each member, by its rank in the slice")
  void aReturnedRequestIsAFailure() {
    TestNode lost = new TestNode();
    CastWorld world = world(lost);
    Waiting.get(world.caster.deliver(world.of(MEMBER), request()).outcome());
    long uid = lost.uid();
    lost.close();
    HERE.links.ended(uid);

    ask(world, Duration.ofHours(1));

    Failure failure = replies.expectMessageClass(Replies.class).failures().get(0).orElseThrow();
    assertThat(failure.kind()).isEqualTo(FailureKind.UNDELIVERABLE);
    assertThat(failure.cause()).startsWith("the request could not be delivered: ");
  }

  private CastWorld world(TestNode there) {
    CastWorld world = new CastWorld(HERE, there);
    world.spawn(
        3,
        Request.class,
        ports ->
            Behaviors.receiveMessage(
                request -> {
                  asked.getRef().tell(request);
                  return Behaviors.same();
                }));
    return world;
  }

  /** Sends a small request. The idle timeout only determines how often notices are sent. */
  private void ask(CastWorld world, Duration idleTimeout) {
    world.caster.ask(
        world.of(MEMBER),
        request(),
        new CastAsk(
            ReplyRefs.get(HERE.kit.system()).newName(),
            Target.lane(world.id, CastWorld.ACTOR),
            1,
            Duration.ofHours(1),
            idleTimeout,
            Optional.empty(),
            replies.getRef(),
            Optional.empty(),
            Optional.empty()));
  }

  /** Returns more data with each attempt, so that a transfer outlasts some ticks on any machine. */
  private byte[] largerData() {
    return new byte[++attempts * TestNode.SLOW_BYTES];
  }

  private static Request request() {
    return new Request(new byte[0], ignored());
  }

  private static ActorRef<Object> ignored() {
    return HERE.kit.system().ignoreRef();
  }

  private long noticesBeforeTheReply() {
    return Stream.generate(replies::receiveMessage).takeWhile(NOTICE::equals).count();
  }
}
