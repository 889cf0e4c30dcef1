package io.rankmesh.internal.proc;

import akka.actor.testkit.typed.javadsl.TestProbe;
import akka.actor.typed.javadsl.Behaviors;
import io.rankmesh.actor.Ports;
import io.rankmesh.testing.Waiting;
import io.rankmesh.topology.ActorId;
import io.rankmesh.topology.Labels;
import java.util.List;
import java.util.function.BiConsumer;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Test;

class HeadersTest {
  private static final Labels TRACE = Labels.of("trace-id", "caf\u00e9").with("span", "7");
  private static TestNode here;
  private static TestNode there;

  private CastWorld world;
  private NodeProc near;
  private NodeProc far;
  private TestProbe<Labels> received;

  @BeforeAll
  static void startNodes() {
    here = new TestNode();
    there = new TestNode();
  }

  @AfterAll
  static void stopNodes() {
    here.close();
    there.close();
  }

  @BeforeEach
  void startProcs() {
    world = new CastWorld(here, there);
    near = world.procs.get(0);
    far = world.procs.get(1);
    received = here.probe(Labels.class);
  }

  @Test
  @DisplayName("RT-1: headers reach a receiver on the same node and on another")
  void headersReachTheReceiver() {
    for (NodeProc proc : List.of(near, far)) {
      ActorId receiver = spawn(proc, "receiver", (ports, message) -> {});

      near.client().send(receiver.inbox(), 1, TRACE);
      near.client().send(receiver, 2);

      expectHeaders(TRACE, Labels.none());
    }
  }

  @Test
  @DisplayName("RT-1: a message has only the headers that its sender gives it")
  void aMessageHasOnlyItsOwnHeaders() {
    Labels other = Labels.of("trace-id", "other");
    ActorId third = spawn(far, "third", (ports, message) -> {});
    ActorId second = spawn(far, "second", (ports, message) -> ports.send(third, message));
    ActorId first =
        spawn(near, "first", (ports, message) -> ports.send(second.inbox(), message, other));

    near.client().send(first.inbox(), 1, TRACE);

    expectHeaders(TRACE, other, Labels.none());
  }

  /** Starts an actor that reports the headers of each message before it handles the message. */
  private ActorId spawn(NodeProc proc, String name, BiConsumer<Ports, Integer> handler) {
    Waiting.get(
        proc.local()
            .spawn(
                name,
                Integer.class,
                ports ->
                    Behaviors.receiveMessage(message -> {
                      received.getRef().tell(ports.currentHeaders());
                      handler.accept(ports, message);
                      return Behaviors.same();
                    })));
    return proc.actor(name);
  }

  private void expectHeaders(Labels... expected) {
    for (Labels headers : expected) {
      received.expectMessage(headers);
    }
  }
}
