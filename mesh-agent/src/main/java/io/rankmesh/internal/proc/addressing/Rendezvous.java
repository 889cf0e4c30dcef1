package io.rankmesh.internal.proc.addressing;

import akka.actor.typed.ActorSystem;
import io.rankmesh.actor.FailureCause;
import io.rankmesh.actor.UndeliverableException;
import io.rankmesh.internal.concurrent.Futures;
import io.rankmesh.internal.messaging.ReplyRefs;
import io.rankmesh.internal.messaging.Router;
import io.rankmesh.internal.proc.ProcSetup;
import io.rankmesh.internal.protocol.EndpointState;
import io.rankmesh.internal.settings.MeshProps;
import io.rankmesh.protocol.proc.ProcMessage;
import io.rankmesh.protocol.proc.ProcMessage.FindMember;
import io.rankmesh.topology.ActorId;
import io.rankmesh.topology.ProcId;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;
import java.util.function.Function;

/**
 * Lets one actor and the other members of its mesh find each other's endpoints for direct
 * connections, as processes do through MPI's process manager. The agents answer the requests, so a
 * member also learns why another one is gone. Thread-safe; no method blocks.
 */
public final class Rendezvous {
  private final ActorSystem<?> system;
  private final ProcSetup setup;
  private final ProcMessaging proc;
  private final ActorId actor;
  private final Optional<String> spawnId;
  private final Map<String, Function<FindMember, EndpointState>> endpoints =
      new ConcurrentHashMap<>();
  private final Set<Runnable> atEnd = ConcurrentHashMap.newKeySet();
  private volatile boolean hasEnded;

  Rendezvous(
      ActorSystem<?> system,
      ProcSetup setup,
      ProcMessaging proc,
      ActorId actor,
      Optional<String> spawnId) {
    this.system = system;
    this.setup = setup;
    this.proc = proc;
    this.actor = actor;
    this.spawnId = spawnId;
  }

  /**
   * Returns the id that the members of one actor mesh share. It distinguishes them from other
   * actors of the same name.
   */
  public Optional<String> spawnId() {
    return spawnId;
  }

  /**
   * Opens an endpoint, and answers the requests for it until it is closed. The proc's agent calls
   * {@code answer} and {@code onEnd}.
   *
   * @param onEnd called if the actor terminates before the endpoint is closed
   * @return closes the endpoint
   * @throws IllegalStateException if the actor has used the name before
   */
  public Runnable open(String name, Function<FindMember, EndpointState> answer, Runnable onEnd) {
    if (endpoints.putIfAbsent(name, answer) != null) {
      throw new IllegalStateException(
          actor + ": has already opened a communicator " + name + "; choose another name");
    }
    atEnd.add(onEnd);
    if (hasEnded) {
      end();
    }
    EndpointState closed = new EndpointState.Gone(actor + " has closed its communicator", false);
    return () -> {
      atEnd.remove(onEnd);
      endpoints.put(name, request -> closed);
    };
  }

  public EndpointState answer(FindMember request) {
    return endpoints
        .getOrDefault(request.endpoint(), early -> new EndpointState.NotOpen())
        .apply(request);
  }

  void end() {
    hasEnded = true;
    for (Runnable action : List.copyOf(atEnd)) {
      if (atEnd.remove(action)) {
        action.run();
      }
    }
  }

  /**
   * Asks for the endpoint of the member on a rank. Waits while the control plane is down, and never
   * completes if the asking actor terminates first.
   *
   * @return fails with {@link io.rankmesh.actor.UndeliverableException} if the proc is lost or
   *     can't be reached
   */
  public CompletableFuture<EndpointState> find(int rank, String endpoint) {
    CompletableFuture<EndpointState> state = new CompletableFuture<>();
    ReplyRefs refs = Router.get(system).refs();
    String replyTo = refs.newName();
    Consumer<Object> handler =
        reply -> state.completeAsync(() -> (EndpointState) reply, MeshProps.executor(system));
    Runnable forget = () -> refs.close(replyTo, handler);
    refs.open(replyTo, handler);
    Futures.always(state, forget);
    int own = actor.owner().rank().value();
    FindMember request = new FindMember(actor.name(), spawnId, endpoint, own, refs.ref(replyTo));
    send(actor.world().proc(rank), request, state, forget);
    return state;
  }

  private void send(
      ProcId to, FindMember request, CompletableFuture<EndpointState> state, Runnable forget) {
    if (hasEnded || state.isDone()) {
      forget.run();
      return;
    }
    proc.deliver(
            actor,
            to.actor(ProcMessage.AGENT_NAME, 0).inbox(),
            request,
            proc.addresses()::onReturned)
        .whenComplete((delivered, failure) -> {
          if (failure != null && !isForLackOfAddress(to, failure)) {
            state.completeExceptionally(failure);
          } else if (!state.isDone()) { // the reply may get lost
            system
                .scheduler()
                .scheduleOnce(
                    setup.settings().retryInterval(),
                    () -> send(to, request, state, forget),
                    MeshProps.executor(system));
          }
        });
  }

  private boolean isForLackOfAddress(ProcId to, Throwable failure) {
    return failure instanceof UndeliverableException undeliverable
        && undeliverable.returned().get(0).cause() instanceof FailureCause.TimedOut
        && !proc.addresses().knows(to);
  }
}
