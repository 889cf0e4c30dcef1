package io.rankmesh.internal.compute.closure;

import akka.Done;
import akka.actor.DeadLetterSuppression;
import akka.actor.typed.ActorRef;
import akka.actor.typed.Behavior;
import akka.actor.typed.PostStop;
import akka.actor.typed.javadsl.Behaviors;
import com.fasterxml.jackson.annotation.JsonTypeName;
import io.rankmesh.actor.MeshSerializable;
import io.rankmesh.internal.proc.lifecycle.LocalProc;
import io.rankmesh.internal.time.Timers;
import io.rankmesh.topology.ProcId;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;

/**
 * The {@link DriverSession}s of one proc. Its actor ends a session when the driver releases it,
 * when it times out, or when the proc stops. A stopping proc therefore waits while the sessions'
 * RankLocal values are closed.
 */
public final class Sessions {
  static final String NAME = "compute-sessions";

  sealed interface Command extends DeadLetterSuppression {}

  /**
   * Tells a proc to keep a driver's {@link DriverSession}, if it has one, for another session
   * timeout. Sent by {@link SessionRenewer}.
   *
   * @param unreachable the RankLocals that the driver has garbage collected. If this message is
   *     lost, their values stay until the session ends.
   * @param isLast whether the driver is exiting, which ends the session
   */
  @JsonTypeName("session.renew")
  record Renew(
      ActorRef<CodeServer.Command> driver,
      List<String> unreachable,
      boolean isLast,
      ActorRef<Renewed> replyTo)
      implements Command, MeshSerializable {}

  @JsonTypeName("session.renewed")
  record Renewed() implements MeshSerializable {}

  private record Used(ActorRef<CodeServer.Command> driver) implements Command {}

  private record Expired(ActorRef<CodeServer.Command> driver) implements Command {}

  private record Open(DriverSession session, Duration timeout) {}

  private final ProcId proc;
  private final CompletionStage<ActorRef<Command>> actor;
  private final Map<ActorRef<?>, Open> sessions = new ConcurrentHashMap<>();
  private final Map<ActorRef<?>, Set<String>> lost = new ConcurrentHashMap<>();
  private final CompletableFuture<Done> stopped = new CompletableFuture<>();

  Sessions(LocalProc proc) {
    this.proc = proc.id();
    this.actor = proc.spawn(NAME, Command.class, Timers.withTimers(this::behavior));
    actor.whenComplete((spawned, isStopping) -> {
      if (isStopping != null) {
        stopped.complete(Done.getInstance());
      }
    });
    stopped.thenRun(() -> sessions.keySet().forEach(this::end));
  }

  CompletionStage<Done> whenStopped() {
    return stopped;
  }

  /** Returns the session of a function's driver, and renews it. Thread-safe. */
  DriverSession of(Closure function) {
    DriverSession session =
        sessions
            .computeIfAbsent(
                function.driver(),
                driver ->
                    new Open(
                        new DriverSession(
                            proc,
                            lost.computeIfAbsent(driver, first -> ConcurrentHashMap.newKeySet())),
                        function.sessionTimeout()))
            .session();
    actor.thenAccept(ref -> ref.tell(new Used(function.driver())));
    if (stopped.isDone()) {
      end(function.driver());
    }
    return session;
  }

  private Behavior<Command> behavior(Timers<Command> timers) {
    return Behaviors.receive(Command.class)
        .onMessage(Used.class, used -> renew(timers, used.driver(), List.of()))
        .onMessage(Renew.class, renew -> onRenew(timers, renew))
        .onMessage(Expired.class, expired -> onExpired(expired.driver()))
        .onSignal(PostStop.class, signal -> onPostStop())
        .build();
  }

  private Behavior<Command> onRenew(Timers<Command> timers, Renew renew) {
    if (renew.isLast()) {
      end(renew.driver());
      lost.remove(renew.driver());
    }
    renew(timers, renew.driver(), renew.unreachable());
    renew.replyTo().tell(new Renewed());
    return Behaviors.same();
  }

  private Behavior<Command> renew(
      Timers<Command> timers, ActorRef<CodeServer.Command> driver, List<String> unreachable) {
    Open open = sessions.get(driver);
    if (open != null) {
      timers.startSingleTimer(new Expired(driver), open.timeout());
      open.session().store().discard(unreachable);
    }
    return Behaviors.same();
  }

  /**
   * Ends the session of a silent driver, and remembers which RankLocal values were dropped. A
   * driver that was only suspended then gets an error instead of silently recreated values.
   */
  private Behavior<Command> onExpired(ActorRef<?> driver) {
    Optional.ofNullable(sessions.get(driver))
        .map(Open::session)
        .ifPresent(session -> session.lost().addAll(session.store().values().keySet()));
    end(driver);
    lost.computeIfPresent(driver, (same, keys) -> keys.isEmpty() ? null : keys);
    return Behaviors.same();
  }

  private Behavior<Command> onPostStop() {
    stopped.complete(Done.getInstance());
    return Behaviors.same();
  }

  private void end(ActorRef<?> driver) {
    Optional.ofNullable(sessions.remove(driver)).ifPresent(ended -> ended.session().store().end());
  }
}
