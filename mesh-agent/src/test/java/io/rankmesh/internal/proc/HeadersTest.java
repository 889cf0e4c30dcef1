package io.rankmesh.internal.proc;

import static org.assertj.core.api.Assertions.assertThat;

import akka.actor.testkit.typed.javadsl.TestProbe;
import akka.actor.typed.javadsl.Behaviors;
import io.rankmesh.actor.Ports;
import io.rankmesh.actor.Undeliverable;
import io.rankmesh.protocol.routing.CurrentHeaders;
import io.rankmesh.testing.Waiting;
import io.rankmesh.topology.ActorId;
import io.rankmesh.topology.Labels;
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
  @DisplayName("RT-1: headers travel with a message and with those that its handler sends")
  void headersArePassedOn() {
    ActorId third = spawn(far, "third", (ports, message) -> {});
    ActorId second = spawn(far, "second", (ports, message) -> ports.send(third, message));
    ActorId first = spawn(near, "first", (ports, message) -> ports.send(second, message));

    near.client().send(first.inbox(), 1, TRACE);
    expectHeaders(TRACE, TRACE, TRACE);

    near.client().send(first, 2);
    expectHeaders(Labels.none(), Labels.none(), Labels.none());
  }

  @Test
  @DisplayName("RT-1: a handler can replace the headers")
  void headersCanBeReplaced() {
    Labels other = Labels.of("trace-id", "other");
    ActorId second = spawn(far, "second", (ports, message) -> {});
    ActorId first =
        spawn(near, "first", (ports, message) -> ports.send(second.inbox(), message, other));

    near.client().send(first.inbox(), 1, TRACE);

    expectHeaders(TRACE, other);
  }

  @Test
  @DisplayName("RT-1: a cast has the headers of the message that is being handled")
  void castsHaveHeaders() {
    for (NodeProc proc : world.procs) {
      spawn(proc, CastWorld.ACTOR, (ports, message) -> {});
    }
    ActorId first = spawn(near, "first", (ports, message) -> world.caster.cast(world.all(), 2));

    near.client().send(first.inbox(), 1, TRACE);

    expectHeaders(TRACE, TRACE, TRACE, TRACE, TRACE);
  }

  @Test
  @DisplayName("RT-1: an actor starts with the headers of the message that caused it")
  void startedActorsHaveHeaders() {
    ActorId last = spawn(far, "last", (ports, message) -> {});
    ActorId first =
        spawn(
            near,
            "first",
            (ports, message) ->
                near.local()
                    .spawn(
                        "started",
                        Integer.class,
                        started ->
                            Behaviors.setup(
                                context -> {
                                  started.send(last, 2);
                                  return Behaviors.empty();
                                })));

    near.client().send(first.inbox(), 1, TRACE);

    expectHeaders(TRACE, TRACE);
  }

  @Test
  @DisplayName("RT-1: a returned message keeps its headers when it is resent")
  void returnedMessagesKeepTheirHeaders() {
    ProcClient client = near.client();
    client.send(far.actor("late").inbox(), 1, TRACE);
    Undeliverable returned = near.returned.receiveMessage();
    spawn(far, "late", (ports, message) -> {});

    client.sendAgain(returned);

    expectHeaders(TRACE);
    assertThat(CurrentHeaders.get()).isEqualTo(Labels.none());
  }

  /** Starts an actor that reports the headers of each message before it handles the message. */
  private ActorId spawn(NodeProc proc, String name, BiConsumer<Ports, Integer> handler) {
    Waiting.get(
        proc.local()
            .spawn(
                name,
                Integer.class,
                ports ->
                    Behaviors.receiveMessage(
                        message -> {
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
