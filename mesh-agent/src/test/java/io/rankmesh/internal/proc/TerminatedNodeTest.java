package io.rankmesh.internal.proc;

import static org.assertj.core.api.Assertions.assertThat;

import io.rankmesh.actor.FailureCause.SenderTerminated;
import io.rankmesh.internal.link.core.Outgoing;
import io.rankmesh.internal.link.core.Target;
import io.rankmesh.internal.messaging.Router;
import io.rankmesh.internal.protocol.ReturnedMessage;
import io.rankmesh.protocol.routing.MessageEnvelope;
import io.rankmesh.topology.PortId;
import io.rankmesh.topology.WorldId;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Test;

class TerminatedNodeTest {
  @Test
  @DisplayName("RT-5: a node that has terminated returns messages, and nobody waits for its links")
  void returnsMessages() {
    TestNode node = new TestNode();
    Router router = Router.get(node.kit.system());
    PortId port = WorldId.SYSTEM.proc(1).actor("worker", 0).inbox();
    var envelope = MessageEnvelope.of(Router.CLIENT, port, router.serialize("late"));
    String other = node.address().replace("mesh@", "other@");
    List<ReturnedMessage> returned = new ArrayList<>();
    node.close();

    router
        .links()
        .to(other)
        .post(List.of(new Outgoing(envelope, new Target(port, 1), returned::add)));

    assertThat(returned).map(ReturnedMessage::cause).containsExactly(new SenderTerminated());
    assertThat(node.links.drain(Long.MAX_VALUE)).isDone();
    assertThat(node.report().links()).isEmpty();
  }
}
