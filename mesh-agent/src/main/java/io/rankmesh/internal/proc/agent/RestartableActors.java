package io.rankmesh.internal.proc.agent;

import akka.actor.typed.ActorRef;
import akka.actor.typed.ActorSystem;
import akka.actor.typed.javadsl.AskPattern;
import akka.pattern.Patterns;
import io.rankmesh.internal.link.Links;
import io.rankmesh.internal.proc.Command;
import io.rankmesh.internal.proc.ProcSetup;
import io.rankmesh.internal.proc.core.ActorLedger;
import io.rankmesh.internal.proc.messaging.ProcMessaging;
import io.rankmesh.protocol.Ack;
import io.rankmesh.protocol.host.HostMessage;
import io.rankmesh.protocol.host.HostMessage.HandingOver;
import io.rankmesh.protocol.time.Timers;
import io.rankmesh.topology.ActorId;
import io.rankmesh.topology.ProcStart;
import java.time.Duration;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Passes the names of restartable actors from one start of a rank to the next, by way of the host
 * and the control plane. Messages to these names are held until the successors have started.
 */
final class RestartableActors {
  /** Limits the size of the messages that carry the names. Further actors count as stopped. */
  private static final int MAX_NAMES = 1000;

  /** How often the names are sent to a host that does not reply. */
  private static final int ATTEMPTS = 5;

  private final ActorSystem<?> system;
  private final Timers<Command> timers;
  private final ProcSetup setup;
  private final ActorLedger ledger;
  private final ProcMessaging messaging;

  RestartableActors(
      ActorSystem<?> system,
      Timers<Command> timers,
      ProcSetup setup,
      ActorLedger ledger,
      ProcMessaging messaging) {
    this.system = system;
    this.timers = timers;
    this.setup = setup;
    this.ledger = ledger;
    this.messaging = messaging;
  }

  /** Gives the owners of the expected actors, who now learn of this proc, time to spawn them. */
  void onJoined() {
    if (!setup.expected().isEmpty()) {
      awaitSpawns();
    }
  }

  /** Gives the owner of a successor that has terminated before it was opened another try. */
  void onTerminated(String name) {
    if (messaging.expected().stream().anyMatch(actor -> actor.name().equals(name))) {
      awaitSpawns();
    }
  }

  private void awaitSpawns() {
    Duration timeout = Duration.ofNanos(Links.get(system).settings().delivery());
    timers.startSingleTimer(this, new Command.Resume(this::onSpawnTimeout), timeout);
  }

  private void onSpawnTimeout() {
    if (!ledger.isStopping()) {
      messaging.expected().stream()
          .filter(actor -> !ledger.isRunning(actor, Optional.empty()))
          .forEach(messaging::forget);
    }
  }

  /** Returns the actors that would have successors. Call it before they are stopped. */
  Set<String> names() {
    return Stream.concat(ledger.restartable().stream(), messaging.expected().stream())
        .map(ActorId::name)
        .distinct()
        .limit(MAX_NAMES)
        .collect(Collectors.toUnmodifiableSet());
  }

  /**
   * Tells this node and the host the {@link #names}. Completes when the proc may exit, which is at
   * once if the host is in this JVM.
   */
  CompletionStage<?> announce() {
    Set<String> names = names();
    Links.get(system).handOver(setup.proc(), setup.incarnation().start(), names);
    if (setup.host().isEmpty() || names.isEmpty() && setup.expected().isEmpty()) {
      return CompletableFuture.completedFuture(new Ack());
    }
    ProcStart proc = new ProcStart(setup.proc(), setup.incarnation().start());
    ActorRef<HostMessage> host = setup.host().get();
    if (host.path().address().hasLocalScope()) {
      host.tell(new HandingOver(proc, names, system.ignoreRef()));
      return CompletableFuture.completedFuture(new Ack());
    }
    return Patterns.retry(
            () ->
                AskPattern.<HostMessage, Ack>ask(
                    host,
                    replyTo -> new HandingOver(proc, names, replyTo),
                    setup.settings().retryInterval(),
                    system.scheduler()),
            ATTEMPTS,
            system.executionContext())
        .exceptionally(silence -> new Ack());
  }
}
