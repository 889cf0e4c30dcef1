package io.rankmesh;

import akka.actor.typed.ActorRef;
import akka.actor.typed.ActorSystem;
import akka.actor.typed.Behavior;
import akka.actor.typed.javadsl.Behaviors;
import io.rankmesh.actor.ActorType;
import io.rankmesh.actor.MeshSerializable;
import io.rankmesh.actor.SpawnContext;
import io.rankmesh.topology.ProcId;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;

/** An actor for procs in this JVM. Its entries outlive it, and each start adds {@link #START}. */
final class Diary {
  static final ActorType<Command, Params> TYPE =
      ActorType.of("diary", Command.class, Params.class, Diary::create);
  static final String START = "start";

  private static final Map<ProcId, Queue<String>> ENTRIES = new ConcurrentHashMap<>();
  private static final Map<ProcId, ActorSystem<?>> NODES = new ConcurrentHashMap<>();

  record Params() implements MeshSerializable {}

  sealed interface Command extends MeshSerializable {}

  record Write(String text) implements Command {}

  /** Is answered with the rank. */
  record Query(String text, ActorRef<String> replyTo) implements Command {}

  /** Like {@link Query}, but no node can copy it for another member. */
  record NestedQuery(Query query) implements Command {}

  record Ignore(String text, ActorRef<String> replyTo) implements Command {}

  record Throw(ActorRef<String> replyTo) implements Command {}

  private Diary() {}

  static List<String> of(ProcId proc) {
    return List.copyOf(ENTRIES.get(proc));
  }

  /** Returns the node on which the actor of a proc was started last. */
  static ActorSystem<?> node(ProcId proc) {
    return NODES.get(proc);
  }

  private static Behavior<Command> create(SpawnContext where, Params params) {
    Queue<String> entries =
        ENTRIES.computeIfAbsent(where.proc(), proc -> new ConcurrentLinkedQueue<>());
    return Behaviors.setup(
        context -> {
          NODES.put(where.proc(), context.getSystem());
          entries.add(START);
          return Behaviors.receiveMessage(command -> on(command, entries, where.rank()));
        });
  }

  private static Behavior<Command> on(Command command, Queue<String> entries, int rank) {
    if (command instanceof Write write) {
      entries.add(write.text());
    } else if (command instanceof Ignore ignore) {
      entries.add(ignore.text());
    } else if (command instanceof Query query) {
      entries.add(query.text());
      query.replyTo().tell("" + rank);
    } else if (command instanceof NestedQuery nested) {
      return on(nested.query(), entries, rank);
    } else {
      throw new IllegalStateException("told to");
    }
    return Behaviors.same();
  }
}
