package io.rankmesh.internal.proc;

import static org.assertj.core.api.Assertions.assertThat;

import akka.actor.typed.javadsl.Behaviors;
import io.rankmesh.actor.FailureCause.NoSuchName;
import io.rankmesh.internal.link.core.Target;
import io.rankmesh.testing.Waiting;
import io.rankmesh.topology.PortId;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Nodes that discard what they have not used for twenty seconds. That outlasts a stall of the
 * machine.
 */
@Tag("slow")
class UnusedLinksTest {
  private static final String FORGETFUL =
      "mesh.tolerated-outage = 20s, mesh.link { delivery-timeout = 10s, advanced.echo-ttl = 4s }";

  @AutoClose private final TestNode here = new TestNode(FORGETFUL);
  @AutoClose private final TestNode busy = new TestNode(FORGETFUL);
  @AutoClose private final TestNode idle = new TestNode(FORGETFUL);

  private final NodeProc sender = here.proc("train[0]");
  private final ProcClient client = sender.client();

  @Test
  @DisplayName("an unused link is discarded and starts again, and one with a waiting message stays")
  void onlyAnUnusedLinkIsDiscarded() {
    CountDownLatch released = new CountDownLatch(1);
    PortId slow = connect(busy.proc("train[1]"), released);
    PortId quick = connect(idle.proc("train[2]"), new CountDownLatch(0));
    PortId moved = PortId.parse("train[3].worker[0][0]");
    here.links.ports().handOver(moved.owner().owner(), 1);
    client.send(slow, "blocks");
    CompletableFuture<?> waiting = client.deliver(slow, "waits");
    Waiting.get(client.deliver(quick, "first"));

    Waiting.until("the end of the unused link", () -> here.statsOf(idle).isEmpty());

    released.countDown();
    Waiting.get(waiting);
    Waiting.get(client.deliver(quick, "second"));
    Waiting.untilAsserted(() ->
        assertThat(here.links.ports().find(new Target(moved, 1)).whyClosed())
            .as("a planned stop is forgotten too")
            .containsInstanceOf(NoSuchName.class));
  }

  /** Returns the inbox of an actor that blocks until it is released. */
  private PortId connect(NodeProc proc, CountDownLatch released) {
    proc.spawn(
        "worker",
        String.class,
        Behaviors.receiveMessage(message -> {
          Waiting.await(released);
          return Behaviors.same();
        }));
    PortId port = proc.client().open(String.class, proc.node.probe(String.class).ref());
    // On a busy machine, the first connection can take longer than the delivery timeout.
    Waiting.until(
        "the connection",
        () -> {
          sender.hears(proc);
          return Waiting.get(client.deliver(port, "hello").handle((done, why) -> why == null));
        });
    return proc.actor("worker").inbox();
  }
}
