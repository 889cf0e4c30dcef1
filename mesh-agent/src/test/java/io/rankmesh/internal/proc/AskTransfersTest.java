package io.rankmesh.internal.proc;

import static org.assertj.core.api.Assertions.assertThat;

import akka.actor.testkit.typed.javadsl.TestProbe;
import akka.actor.typed.ActorRef;
import akka.actor.typed.javadsl.Behaviors;
import io.rankmesh.actor.FailureKind;
import io.rankmesh.actor.MeshSerializable;
import io.rankmesh.internal.cast.ReplyRefs;
import io.rankmesh.internal.link.core.Target;
import io.rankmesh.protocol.cast.CastAsk;
import io.rankmesh.protocol.cast.Replies;
import io.rankmesh.protocol.cast.Replies.Failure;
import io.rankmesh.testing.Waiting;
import io.rankmesh.topology.Selection;
import io.rankmesh.topology.Slice;
import java.time.Duration;
import java.util.Optional;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Test;

/** What the caller of an ask learns about failed transfers. */
class AskTransfersTest {
  @AutoClose private static final TestNode HERE = new TestNode(TestNode.SLOW_LINKS);

  @AutoClose
  private static final TestNode THERE =
      new TestNode(TestNode.SLOW_LINKS, "mesh.link.advanced.queue-bytes = 400 KiB");

  /** Rank 3 of the world, which is rank 0 for the caller. */
  private static final Slice MEMBER = Slice.all(CastWorld.SHAPE).select("gpu", Selection.list(3));

  private final TestProbe<Replies> replies = HERE.probe(Replies.class);
  private final TestProbe<Request> asked = HERE.probe(Request.class);

  record Request(byte[] data, ActorRef<Object> replyTo) implements MeshSerializable {}

  @Test
  @DisplayName("a reply that the link returns fails its member with the reason")
  void aReturnedReplyIsAFailure() {
    CastWorld world = world(THERE);
    Failure failure =
        Waiting.present(
            "a reply that does not fit into the queue behind another one",
            () -> {
              ask(world);
              ask(world);
              for (Request request : asked.receiveSeveralMessages(2)) {
                request.replyTo().tell(new byte[TestNode.SLOW_BYTES]);
              }
              return replies.receiveSeveralMessages(2).stream()
                  .flatMap(reply -> reply.failures().get(0).stream())
                  .findAny();
            });

    assertThat(failure.kind()).isEqualTo(FailureKind.REPLY_LOST);
    assertThat(failure.cause()).contains("its reply could not be delivered", "queue-bytes");
  }

  @Test
  @DisplayName("a request that the link returns fails each member, by its rank in the slice")
  void aReturnedRequestIsAFailure() {
    TestNode lost = new TestNode();
    CastWorld world = world(lost);
    Waiting.get(world.caster.deliver(world.of(MEMBER), request()).outcome());
    long uid = lost.uid();
    lost.close();
    HERE.links.ended(uid);

    ask(world);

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

  /** Sends a small request. */
  private void ask(CastWorld world) {
    world.caster.ask(
        world.of(MEMBER),
        request(),
        size ->
            new CastAsk(
                ReplyRefs.get(HERE.kit.system()).newName(),
                Target.lane(world.id, CastWorld.ACTOR),
                1,
                Duration.ofHours(1),
                false,
                replies.getRef(),
                Optional.empty()));
  }

  private static Request request() {
    return new Request(new byte[0], ignored());
  }

  private static ActorRef<Object> ignored() {
    return HERE.kit.system().ignoreRef();
  }
}
