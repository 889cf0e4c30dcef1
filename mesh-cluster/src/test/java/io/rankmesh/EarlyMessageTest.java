package io.rankmesh;

import static io.rankmesh.testing.Waiting.get;
import static org.assertj.core.api.Assertions.assertThat;

import akka.actor.AllDeadLetters;
import akka.actor.Identify;
import akka.actor.typed.ActorRef;
import akka.actor.typed.ActorRefResolver;
import akka.actor.typed.ActorSystem;
import akka.actor.typed.Props;
import akka.actor.typed.javadsl.Adapter;
import akka.actor.typed.javadsl.Behaviors;
import akka.remote.artery.compress.CompressionProtocol$Events$ReceivedActorRefCompressionTable;
import io.rankmesh.internal.link.LinkTransport;
import io.rankmesh.internal.link.Links;
import io.rankmesh.protocol.host.HostMessage;
import io.rankmesh.testing.ReservedPorts;
import io.rankmesh.testing.Waiting;
import java.util.Queue;
import java.util.UUID;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.function.Consumer;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;

/**
 * Messages that reach a node before its mesh has started. Artery enters their recipients into its
 * compression table, which must not make the actors unreachable.
 */
class EarlyMessageTest {
  @AutoClose
  private final Nodes nodes =
      new Nodes(
          "akka.remote.artery.advanced.compression.actor-refs.advertisement-interval = 100ms");

  private final int port = ReservedPorts.next();
  private final Queue<Object> received = new ConcurrentLinkedQueue<>();

  @Test
  void aHostThatWasPolledBeforeItStartedGetsRanks() {
    ActorSystem<Void> control = nodes.control();
    ActorSystem<Void> host = nodes.withoutMesh(port, MeshRoles.HOST);
    subscribe(host, AllDeadLetters.class, letter -> received.add(letter.message()));
    Nodes.join(control, host);
    Waiting.until(
        "a poll", () -> received.stream().anyMatch(HostMessage.Announce.class::isInstance));
    awaitCompression(control, host);

    Mesh.get(host);

    World world = get(Mesh.get(control).createWorld(WorldSpec.named("late").withShape("slot=1")));
    assertThat(world.procs().get(0).node()).isEqualTo(Nodes.address(host));
  }

  @Test
  void aLinkDeliversWhatWasSentBeforeItsPeerStarted() {
    deliverEarly(nodes.node(), nodes.withoutMesh(port), "early");

    Waiting.untilAsserted(() -> assertThat(received).containsExactly("early"));
  }

  @Test
  void aLinkReachesAPeerThatWasRestartedAtTheSameAddress() {
    ActorSystem<Void> sender = nodes.node();
    ActorSystem<Void> first = nodes.withoutMesh(port);
    deliverEarly(sender, first, "first");
    Waiting.until("the first message", () -> received.contains("first"));
    first.terminate();
    get(first.getWhenTerminated());

    deliverEarly(sender, nodes.withoutMesh(port), "second");

    Waiting.untilAsserted(() -> assertThat(received).containsExactly("first", "second"));
  }

  /** Sends a message over a link, and starts the receiver's links once compression is in use. */
  private void deliverEarly(ActorSystem<?> from, ActorSystem<?> to, String message) {
    String actor = ActorRefResolver.get(to).toSerializationFormat(spawn(to, received::add));
    var delivered =
        LinkTransport.get(from).deliver(ActorRefResolver.get(from).resolveActorRef(actor), message);
    awaitCompression(from, to);
    Links.get(to);
    get(delivered);
  }

  private static void awaitCompression(ActorSystem<?> from, ActorSystem<?> to) {
    Queue<Object> tables = new ConcurrentLinkedQueue<>();
    subscribe(from, CompressionProtocol$Events$ReceivedActorRefCompressionTable.class, tables::add);
    Waiting.until(
        "three compression tables",
        () -> {
          // Artery sends no tables to an idle node.
          from.classicSystem()
              .actorSelection(to.address() + "/system")
              .tell(new Identify(0), akka.actor.ActorRef.noSender());
          return tables.size() >= 3;
        });
  }

  private static <T> void subscribe(ActorSystem<?> node, Class<T> type, Consumer<T> handler) {
    node.classicSystem().eventStream().subscribe(Adapter.toClassic(spawn(node, handler)), type);
  }

  private static <T> ActorRef<T> spawn(ActorSystem<?> node, Consumer<T> handler) {
    return node.systemActorOf(
        Behaviors.receiveMessage(message -> {
          handler.accept(message);
          return Behaviors.same();
        }),
        "recorder-" + UUID.randomUUID(),
        Props.empty());
  }
}
