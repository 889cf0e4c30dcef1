package io.rankmesh.internal.proc.lifecycle;

import akka.actor.typed.ActorRef;
import akka.actor.typed.Behavior;
import io.rankmesh.actor.Ports;
import io.rankmesh.actor.Undeliverable;
import io.rankmesh.internal.concurrent.Futures;
import io.rankmesh.internal.proc.ProcAgentCommand;
import io.rankmesh.internal.proc.ProcAgentCommand.NewClient;
import io.rankmesh.internal.proc.ProcAgentCommand.SpawnLocally;
import io.rankmesh.internal.proc.ProcClient;
import io.rankmesh.internal.proc.lifecycle.ActorLifecycle.GuardedActor;
import io.rankmesh.internal.proc.lifecycle.ActorLifecycle.TerminatedActor;
import io.rankmesh.protocol.proc.ProcMessage;
import io.rankmesh.topology.ProcId;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Function;

/**
 * A proc, for code in the same JVM. {@link LocalProcs} finds the procs of an ActorSystem.
 * Thread-safe; no method blocks.
 */
public final class LocalProc {
  private final ProcId id;
  private final ActorRef<ProcMessage> agent;
  private final ActorRef<ProcAgentCommand> commands;
  private final ActorLifecycle actors;
  private final Set<CompletableFuture<?>> pending = ConcurrentHashMap.newKeySet();
  private final WaitedTime waited = new WaitedTime();
  private volatile boolean hasTerminated;

  public LocalProc(
      ProcId id,
      ActorRef<ProcMessage> agent,
      ActorRef<ProcAgentCommand> commands,
      ActorLifecycle actors) {
    this.id = id;
    this.agent = agent;
    this.commands = commands;
    this.actors = actors;
  }

  public ProcId id() {
    return id;
  }

  /** Returns the agent of the proc, {@code proc_agent}. */
  public ActorRef<ProcMessage> agent() {
    return agent;
  }

  /**
   * Starts an actor without a registered type. Like the other actors of the proc, the actor has a
   * unique name, is listed by introspection and stops with the proc.
   *
   * @param messages class of the messages that the actor receives
   * @return the new actor; fails with IllegalStateException if the name is invalid or in use, the
   *     proc is stopping or has terminated, or the behaviour throws on start
   */
  public <M> CompletionStage<ActorRef<M>> spawn(
      String name, Class<M> messages, Behavior<M> behavior) {
    return spawn(name, messages, ports -> behavior);
  }

  /**
   * Starts an actor that sends messages by name.
   *
   * @param behavior creates the behaviour from the ports of the new actor
   */
  public <M> CompletionStage<ActorRef<M>> spawn(
      String name, Class<M> messages, Function<Ports, Behavior<M>> behavior) {

    return request(begun -> new SpawnLocally<>(name, messages, behavior, begun));
  }

  /**
   * Creates a client. A client is not an actor, but has a name, so that it can send messages and
   * receive replies.
   *
   * @param returned receives the client's messages that could not be delivered
   * @return the new client; fails with IllegalStateException if the proc is stopping or has
   *     terminated
   */
  public CompletionStage<ProcClient> newClient(ActorRef<Undeliverable> returned) {
    return request(created -> new NewClient(returned, created));
  }

  @SuppressWarnings("UndefinedEquals") // futures are compared by identity
  private <T> CompletionStage<T> request(Function<CompletableFuture<T>, ProcAgentCommand> command) {
    CompletableFuture<T> reply = new CompletableFuture<>();
    pending.add(reply);
    Futures.always(reply, () -> pending.remove(reply));
    commands.tell(command.apply(reply));
    if (hasTerminated) {
      end();
    }
    return reply;
  }

  /** Fails all pending and later requests, because the agent has terminated and does not reply. */
  public void end() {
    hasTerminated = true;
    IllegalStateException failure = new IllegalStateException(id + ": the proc has terminated");
    pending.forEach(reply -> reply.completeExceptionally(failure));
  }

  /** Returns the actors of this proc that have not terminated. */
  public List<GuardedActor> actors() {
    return actors.running();
  }

  public WaitedTime waited() {
    return waited;
  }

  /** Returns the actor of this proc that terminated most recently. */
  public Optional<TerminatedActor> lastTerminated() {
    return actors.lastTerminated();
  }
}
