package io.rankmesh.internal.proc;

import static org.assertj.core.api.Assertions.assertThat;

import akka.actor.testkit.typed.javadsl.TestProbe;
import akka.actor.typed.ActorRef;
import akka.actor.typed.javadsl.Behaviors;
import io.rankmesh.actor.FailureCause;
import io.rankmesh.actor.MeshSerializable;
import io.rankmesh.internal.link.FailingLinks;
import io.rankmesh.internal.proc.TestCaster.Answers;
import io.rankmesh.internal.protocol.AskFailure;
import io.rankmesh.testing.Waiting;
import java.util.List;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Test;

/** What the caller of an ask learns about failed transfers. */
class AskTransfersTest {
  @AutoClose private static final TestNode HERE = new TestNode();

  @AutoClose private static final TestNode THERE = new TestNode("mesh.link.advanced.queue = 1");

  private final TestProbe<Request> asked = HERE.probe(Request.class);

  record Request(byte[] data, ActorRef<Object> replyTo) implements MeshSerializable {}

  @Test
  @DisplayName("a reply that a full link returns fails its member, even if the report does not fit")
  void aReturnedReplyIsAFailure() {
    CastWorld world = world(THERE);
    List<Answers> asks = List.of(ask(world), ask(world), ask(world));
    List<Request> requests = asked.receiveSeveralMessages(3);

    FailingLinks.stallDuring(
        THERE.links,
        HERE.address(),
        () -> requests.forEach(request -> request.replyTo().tell("reply")));

    assertThat(asks.get(0).next(1)).containsValue("reply");
    for (Answers overflowed : asks.subList(1, 3)) {
      AskFailure failure = (AskFailure) overflowed.next(1).get(3);
      assertThat(failure.cause()).isInstanceOf(FailureCause.ReplyLost.class);
      assertThat(failure.message()).contains("its reply could not be delivered", "advanced.queue");
    }
  }

  @Test
  @DisplayName("a request that the link returns fails its member")
  void aReturnedRequestIsAFailure() {
    TestNode lost = new TestNode();
    CastWorld world = world(lost);
    Waiting.get(
        world.caster.deliver(world.of(3), new Request(new byte[0], HERE.kit.system().ignoreRef())));
    long uid = lost.uid();
    lost.close();
    HERE.links.ended(uid);

    AskFailure failure = (AskFailure) ask(world).next(1).get(3);
    assertThat(failure.isReturned()).isTrue();
    assertThat(failure.message()).startsWith("the request could not be delivered: ");
  }

  private CastWorld world(TestNode there) {
    CastWorld world = new CastWorld(HERE, there);
    world.spawn(
        3,
        Request.class,
        ports ->
            Behaviors.receiveMessage(request -> {
              asked.getRef().tell(request);
              return Behaviors.same();
            }));
    return world;
  }

  /** Sends a small request. */
  private static Answers ask(CastWorld world) {
    return world.caster.ask(world.of(3), replyTo -> new Request(new byte[0], replyTo));
  }
}
