package io.rankmesh.internal.link;

import akka.Done;
import akka.actor.CoordinatedShutdown;
import akka.actor.typed.ActorSystem;
import akka.actor.typed.Behavior;
import akka.actor.typed.PostStop;
import akka.actor.typed.javadsl.Behaviors;
import io.rankmesh.actor.FailureCause;
import io.rankmesh.actor.FailureCause.NodeRemoved;
import io.rankmesh.actor.FailureCause.ProcLost;
import io.rankmesh.actor.FailureCause.SenderTerminated;
import io.rankmesh.internal.link.core.LinkSettings;
import io.rankmesh.internal.time.AwakeClock;
import io.rankmesh.topology.ProcId;
import java.time.Duration;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Supplier;

/**
 * Closes the links of a node that exits, so that the other nodes know each outcome. Thread-safe.
 */
public final class NodeExit {
  private final Links links;
  private final LinkSettings settings;
  private final Set<ProcId> finished = ConcurrentHashMap.newKeySet();
  private final AtomicBoolean isClosing = new AtomicBoolean();
  private final CompletableFuture<Done> closed = new CompletableFuture<>();
  private volatile Supplier<CompletionStage<Done>> beforeClose =
      () -> CompletableFuture.completedFuture(Done.getInstance());

  NodeExit(Links links) {
    this.links = links;
    this.settings = links.settings();
  }

  void follow(ActorSystem<?> system) {
    CoordinatedShutdown.get(system)
        .addTask(
            CoordinatedShutdown.PhaseBeforeActorSystemTerminate(),
            "mesh-links",
            () -> close(new NodeRemoved(links.self())));
    system.systemActorOf(untilTermination(), "mesh-end-of-links", Links.PROPS);
  }

  /**
   * Returns an actor that marks the links as closed when it stops. It stops during shutdown even if
   * a blocked actor keeps the ActorSystem from terminating.
   */
  private Behavior<Void> untilTermination() {
    return Behaviors.receive(Void.class)
        .onSignal(
            PostStop.class,
            stopped -> {
              closed.complete(Done.getInstance());
              links.undelivered().endInterval();
              return Behaviors.same();
            })
        .build();
  }

  /**
   * Closes all links. Waits only briefly for an outgoing link that makes no progress, because its
   * peer may be exiting, too. Only the first call has an effect. Completes at the latest after the
   * delivery timeout.
   *
   * @param why the reason with which unhandled and later messages to this node are returned
   */
  public CompletionStage<Done> close(FailureCause why) {
    if (isClosing.compareAndSet(false, true)) {
      CompletableFuture<Done> flushed = new CompletableFuture<>();
      links.endpoint.tell(new LinkEndpoint.Flush(flushed));
      flushed
          .thenCompose(done -> beforeClose.get())
          .thenCompose(done -> links.drain(settings.patience()))
          .thenRun(() -> sendFin(why));
      AwakeClock.completeOnTimeout(
          closed, Done.getInstance(), Duration.ofNanos(settings.delivery()));
    }
    return closed;
  }

  /**
   * Records that a JVM proc has finished its planned stop. Closes the links when all procs of this
   * node have finished.
   */
  public CompletionStage<Done> closeAfterLast(ProcId proc, FailureCause why) {
    finished.add(proc);
    return finished.containsAll(links.ports().procs())
        ? close(why)
        : CompletableFuture.completedFuture(Done.getInstance());
  }

  /**
   * Sends a FIN on each outgoing link, and the final acks on the incoming ones. Waits longer for
   * the confirmations after a planned restart or move, because only then must each outcome be
   * certain.
   */
  private void sendFin(FailureCause why) {
    links.reportToAll((sender, now) -> sender.terminate(new SenderTerminated(), now));
    boolean isPlanned = why instanceof ProcLost || links.ports().hasHandedOver();
    Duration timeout = Duration.ofNanos(isPlanned ? settings.linger() : settings.probeAfter());
    links.endpoint.tell(new LinkEndpoint.Exit(why, timeout, closed));
  }

  /** Sets the task that sends the last messages of this node. It must complete in bounded time. */
  public void beforeClose(Supplier<CompletionStage<Done>> task) {
    beforeClose = task;
  }

  /**
   * Completes when all echoes that this node has sent so far have expired, or when this node has
   * closed its links to exit.
   */
  CompletableFuture<?> afterEchoesOrExit() {
    return CompletableFuture.anyOf(closed, AwakeClock.after(Duration.ofNanos(settings.fence())));
  }
}
