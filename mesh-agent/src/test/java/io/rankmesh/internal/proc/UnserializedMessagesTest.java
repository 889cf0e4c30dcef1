package io.rankmesh.internal.proc;

import static org.assertj.core.api.Assertions.assertThat;

import akka.Done;
import akka.actor.testkit.typed.javadsl.TestProbe;
import akka.actor.typed.ActorRef;
import akka.actor.typed.javadsl.Behaviors;
import io.rankmesh.actor.MeshSerializable;
import io.rankmesh.internal.messaging.Directory.Location;
import io.rankmesh.internal.messaging.Directory.Location.Restart;
import io.rankmesh.internal.messaging.Receivers;
import io.rankmesh.testing.Waiting;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicReference;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Test;

/** Casts that stay on their node at first, and so are not serialized. */
class UnserializedMessagesTest {
  @AutoClose private final TestNode here = new TestNode();
  @AutoClose private final TestNode there = new TestNode();

  record Vector(float[] values) implements MeshSerializable {}

  @Test
  @DisplayName("AM-8: a message follows its rank to another node as it was at the time of the call")
  void aMessageFollowsItsRankUnchanged() {
    NodeProc old = here.proc("moving[0]");
    NodeProc next = there.proc("moving[0]", 2);
    TestProbe<Vector> before = here.probe(Vector.class);
    TestProbe<Vector> after = there.probe(Vector.class);
    ActorRef<Vector> first = spawn(old, before);
    spawn(next, after);
    AtomicReference<Location> location =
        new AtomicReference<>(new Location.Running(here.address(), 1, true, Restart.BY_PROC));
    Receivers member = Receivers.of(_ -> location.get(), old.id.world(), "member", IntStream.of(0));
    TestCaster caster = new TestCaster(here, _ -> {});
    Waiting.get(caster.deliver(member, new Vector(new float[] {1})));
    here.kit.stop(old.agent);
    before.expectTerminated(first);

    float[] reused = {2};
    CompletableFuture<Done> outcome = caster.deliver(member, new Vector(reused));
    reused[0] = 3;
    location.set(new Location.Running(there.address(), 2, true, Restart.BY_PROC));

    assertThat(after.receiveMessage().values()).containsExactly(2);
    Waiting.get(outcome);
  }

  private static ActorRef<Vector> spawn(NodeProc proc, TestProbe<Vector> probe) {
    return proc.spawn(
        "member", Vector.class, Behaviors.monitor(Vector.class, probe.ref(), Behaviors.ignore()));
  }
}
