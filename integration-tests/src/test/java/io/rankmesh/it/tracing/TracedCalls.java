package io.rankmesh.it.tracing;

import akka.actor.typed.ActorRef;
import akka.actor.typed.Behavior;
import akka.actor.typed.javadsl.Behaviors;
import io.opentelemetry.api.GlobalOpenTelemetry;
import io.opentelemetry.api.trace.Span;
import io.opentelemetry.api.trace.TraceId;
import io.opentelemetry.context.Scope;
import io.rankmesh.ActorMesh;
import io.rankmesh.Mesh;
import io.rankmesh.World;
import io.rankmesh.WorldSpec;
import io.rankmesh.actor.ActorType;
import io.rankmesh.actor.MeshSerializable;
import io.rankmesh.actor.SpawnContext;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;

/** Calls three members in many traces, and prints how many of those each side has seen. */
public final class TracedCalls {
  static final int CALLS = 200;
  static final ActorType<Command, Params> TYPE =
      ActorType.of("witness", Command.class, Params.class, (spawn, none) -> member(spawn));

  record Params() implements MeshSerializable {}

  sealed interface Command extends MeshSerializable {}

  /** A cast, whose trace the member remembers. */
  record Note() implements Command {}

  record Look(ActorRef<Seen> replyTo) implements Command {}

  /** Rank 1 answers only at the next {@link Note}, and rank 2 throws. */
  record Uneven(ActorRef<Seen> replyTo) implements Command {}

  record Throw(ActorRef<Seen> replyTo) implements Command {}

  record Seen(String inCast, String inAsk) implements MeshSerializable {}

  private TracedCalls() {}

  static Behavior<Command> member(SpawnContext spawn) {
    String[] noted = {traceId()};
    List<ActorRef<Seen>> delayed = new ArrayList<>();
    return Behaviors.receiveMessage(command -> {
      Seen seen = new Seen(noted[0], traceId());
      if (command instanceof Look look) {
        look.replyTo().tell(seen);
      } else if (command instanceof Uneven uneven) {
        switch (spawn.rank()) {
          case 0 -> uneven.replyTo().tell(seen);
          case 1 -> delayed.add(uneven.replyTo());
          default -> throw new IllegalStateException("corrupt");
        }
      } else if (command instanceof Throw) {
        throw new IllegalStateException("as requested");
      } else {
        noted[0] = traceId();
        delayed.forEach(caller -> caller.tell(seen));
        delayed.clear();
      }
      return Behaviors.same();
    });
  }

  /** Calls actors inside the JVM of a host. */
  public static void main(String[] args) {
    try (Mesh mesh = Mesh.connect()) {
      World world =
          mesh.createWorld(WorldSpec.named("traced").withShape("slot=3").withLocalProcs()).join();
      countTraces(world.spawn("witness", TYPE, new Params()).join());
    }
  }

  /** Every other call is outside any trace, and so must not get that of its neighbours. */
  static void countTraces(ActorMesh<Command> members) {
    List<CompletableFuture<Boolean>> calls = new ArrayList<>();
    for (int i = 0; i < CALLS; i++) {
      calls.add(inTrace("call", () -> call(members)));
      calls.add(call(members));
    }
    System.out.println("right " + calls.stream().filter(CompletableFuture::join).count());
  }

  private static CompletableFuture<Boolean> call(ActorMesh<Command> members) {
    String trace = traceId();
    String span = Span.current().getSpanContext().getSpanId();
    Seen expected = new Seen(trace, trace);
    CompletableFuture<Boolean> delivered =
        members.deliver(new Note()).thenApply(done -> traceId().equals(trace));
    return members
        .ask(Seen.class, Look::new)
        .gather()
        .thenApply(seen ->
            seen.successes().equals(List.of(expected, expected, expected))
                && Span.current().getSpanContext().getSpanId().equals(span))
        .thenCombine(delivered, Boolean::logicalAnd);
  }

  static void askUnevenMembers(ActorMesh<Command> members) {
    int[] results = {0};
    inTrace(
            "uneven",
            () ->
                members.ask(Seen.class, Uneven::new).stream((rank, reply) -> {
                  if (++results[0] == 2) {
                    members.at(1).cast(new Note());
                  }
                }))
        .join();
  }

  /** Prints in how many traces the members start that replace those of a failed request. */
  static void restartMembers(ActorMesh<Command> members) {
    // The first message of a class takes a detour, which the agent does not follow.
    for (int i = 0; i < 2; i++) {
      inTrace("throw", () -> members.ask(Seen.class, Throw::new).gather()).join();
    }
    List<Seen> starts = members.ask(Seen.class, Look::new).gather().join().valuesOrThrow().values();
    System.out.println(
        "traced starts " + starts.stream().map(Seen::inCast).filter(TraceId::isValid).count());
  }

  static <T> T inTrace(String name, Supplier<T> code) {
    Span span = GlobalOpenTelemetry.getTracer("test").spanBuilder(name).setNoParent().startSpan();
    if (!span.getSpanContext().isValid()) {
      throw new IllegalStateException("the agent is not running");
    }
    Scope scope = span.makeCurrent();
    try (scope) {
      return code.get();
    } finally {
      span.end();
    }
  }

  private static String traceId() {
    return Span.current().getSpanContext().getTraceId();
  }
}
