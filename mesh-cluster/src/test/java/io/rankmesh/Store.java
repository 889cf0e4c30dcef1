package io.rankmesh;

import akka.actor.typed.ActorRef;
import akka.actor.typed.Behavior;
import akka.actor.typed.javadsl.Behaviors;
import io.rankmesh.actor.ActorType;
import io.rankmesh.actor.MeshSerializable;
import io.rankmesh.actor.SpawnContext;
import io.rankmesh.testing.Waiting;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CountDownLatch;

/** Keeps the numbers of the chunks that it receives. Tests in the same JVM can hold it up. */
final class Store {
  static final ActorType<Message, String> TYPE =
      ActorType.of("store", Message.class, String.class, Store::create);

  private static final Map<String, CountDownLatch> GATES = new ConcurrentHashMap<>();

  sealed interface Message extends MeshSerializable {}

  record Chunk(int number, byte[] data) implements Message {}

  /** Stores a chunk, and replies with its number. */
  record Put(Chunk chunk, ActorRef<Integer> replyTo) implements Message {}

  record Numbers(ActorRef<Stored> replyTo) implements Message {}

  record Stored(List<Integer> numbers) implements MeshSerializable {}

  /** Blocks the actor until its gate opens. */
  record Hold() implements Message {}

  record Quit() implements Message {}

  static CountDownLatch gate(String name) {
    return GATES.computeIfAbsent(name, unknown -> new CountDownLatch(1));
  }

  static Behavior<Message> create(SpawnContext where, String gate) {
    List<Integer> numbers = new ArrayList<>();
    return Behaviors.receiveMessage(message -> {
      if (message instanceof Chunk chunk) {
        numbers.add(chunk.number());
      } else if (message instanceof Put put) {
        numbers.add(put.chunk().number());
        put.replyTo().tell(put.chunk().number());
      } else if (message instanceof Numbers ask) {
        ask.replyTo().tell(new Stored(List.copyOf(numbers)));
      } else if (message instanceof Hold) {
        Waiting.await(gate(gate));

      } else if (message instanceof Quit) {
        return Behaviors.stopped();
      }
      return Behaviors.same();
    });
  }
}
