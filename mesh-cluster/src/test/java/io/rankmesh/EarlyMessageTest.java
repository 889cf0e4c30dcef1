package io.rankmesh;

import static org.assertj.core.api.Assertions.assertThat;

import akka.actor.DeadLetter;
import akka.actor.typed.ActorRef;
import akka.actor.typed.ActorRefResolver;
import akka.actor.typed.ActorSystem;
import akka.actor.typed.Props;
import akka.actor.typed.javadsl.Adapter;
import akka.actor.typed.javadsl.Behaviors;
import akka.remote.artery.compress.CompressionProtocol$Events$ReceivedClassManifestCompressionTable;
import com.typesafe.config.ConfigFactory;
import io.rankmesh.internal.membership.CompressionCheck;
import io.rankmesh.testing.Waiting;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.function.Consumer;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Test;

/** A message that reaches a starting node before the actor at its path exists. */
class EarlyMessageTest {
  @AutoClose
  private final Nodes nodes =
      new Nodes(
          """
          akka.remote.artery.advanced.compression {
            actor-refs.advertisement-interval = 100ms
            manifests.advertisement-interval = 100ms
          }
          """);

  private final Queue<Object> received = new ConcurrentLinkedQueue<>();
  private final Queue<Object> deadLetters = new ConcurrentLinkedQueue<>();
  private final Queue<Object> tables = new ConcurrentLinkedQueue<>();

  @Test
  @DisplayName("the actor still receives messages after Artery has exchanged compression tables")
  void doesNotMakeThePathUnreachable() {
    ActorSystem<Void> sender = nodes.node();
    ActorSystem<Void> starting = nodes.node();
    subscribe(starting, DeadLetter.class, letter -> deadLetters.add(letter.message()));
    ActorRef<String> byPath =
        ActorRefResolver.get(sender).resolveActorRef(starting.address() + "/system/late");
    byPath.tell("early");
    Waiting.until("the early message", () -> deadLetters.contains("early"));
    spawn(starting, "late", received::add);

    subscribe(
        sender,
        CompressionProtocol$Events$ReceivedClassManifestCompressionTable.class,
        tables::add);
    Waiting.until(
        "three compression tables",
        () -> {
          byPath.tell("traffic"); // Artery sends no tables to an idle node
          return tables.size() >= 3;
        });
    byPath.tell("last");

    Waiting.until(
        "the last message", () -> received.contains("last") || deadLetters.contains("last"));
    assertThat(received).contains("last");
  }

  @Test
  void onlyAnApplicationWithCompressionIsWarned() {
    assertThat(CompressionCheck.complaint(ConfigFactory.defaultReference()).orElseThrow())
        .contains("actor-refs.max = off");
    assertThat(CompressionCheck.complaint(NodeConfig.withRoles().load())).isEmpty();
  }

  private static <T> void subscribe(ActorSystem<?> node, Class<T> type, Consumer<T> handler) {
    node.classicSystem()
        .eventStream()
        .subscribe(Adapter.toClassic(spawn(node, "events", handler)), type);
  }

  private static <T> ActorRef<T> spawn(ActorSystem<?> node, String name, Consumer<T> handler) {
    return node.systemActorOf(
        Behaviors.receiveMessage(
            message -> {
              handler.accept(message);
              return Behaviors.same();
            }),
        name,
        Props.empty());
  }
}
