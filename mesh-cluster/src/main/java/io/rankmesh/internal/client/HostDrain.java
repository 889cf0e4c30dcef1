package io.rankmesh.internal.client;

import akka.Done;
import io.rankmesh.MeshException;
import io.rankmesh.admin.SnapshotFilter;
import io.rankmesh.admin.SystemSnapshot;
import io.rankmesh.admin.WorldSnapshot;
import io.rankmesh.protocol.system.DrainReply;
import io.rankmesh.protocol.system.SystemMessage.DrainHost.Step;
import io.rankmesh.protocol.time.AwakeClock;
import java.time.Duration;
import java.util.Comparator;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;

/** Drains a host and waits until it has shut down. The drain continues even if the wait fails. */
public final class HostDrain {
  private final ControlPlaneClient client;
  private final String node;
  private final Duration idleTimeout;
  private List<String> remaining = List.of();
  private long changedAtNanos = AwakeClock.nanos();

  private HostDrain(ControlPlaneClient client, String node, SystemSnapshot system) {
    this.client = client;
    this.node = node;
    Duration longestGracePeriod =
        system.worlds().stream()
            .map(WorldSnapshot::gracePeriod)
            .max(Comparator.naturalOrder())
            .orElse(Duration.ZERO);
    this.idleTimeout = client.settings().createWorldTimeout().plus(longestGracePeriod);
  }

  /**
   * Drains the host.
   *
   * @param isForced whether ranks that cannot move are stopped
   */
  public static CompletableFuture<Done> start(
      ControlPlaneClient client, String node, boolean isForced) {
    Step step = isForced ? Step.FORCE : Step.BEGIN;
    return client
        .snapshot(SnapshotFilter.all())
        .thenApply(system -> new HostDrain(client, node, system))
        .thenCompose(drain -> client.drain(node, step).thenCompose(drain::onReply));
  }

  /** Cancels the drain of the host. */
  public static CompletableFuture<Done> cancel(ControlPlaneClient client, String node) {
    return client
        .drain(node, Step.CANCEL)
        .thenCompose(
            reply ->
                reply instanceof DrainReply.Refused refused
                    ? failed(refused.refusal().toString())
                    : CompletableFuture.completedFuture(Done.getInstance()));
  }

  private CompletableFuture<Done> onReply(DrainReply reply) {
    if (reply instanceof DrainReply.Refused refused) {
      return failed(refused.refusal().toString());
    }
    if (reply instanceof DrainReply.NotDraining notDraining) {
      return notDraining.isRunning()
          ? failed("host on " + node + ": its drain was cancelled")
          : CompletableFuture.completedFuture(Done.getInstance());
    }
    List<String> now = ((DrainReply.Draining) reply).remaining();
    if (!now.equals(remaining)) {
      remaining = now;
      changedAtNanos = AwakeClock.nanos();
    } else if (AwakeClock.since(changedAtNanos).compareTo(idleTimeout) > 0) {
      return failed(
          "host on %s: it is still being drained; no progress for %s ms%s"
              .formatted(node, idleTimeout.toMillis(), TerminationCause.lines(now)));
    }
    Executor later =
        CompletableFuture.delayedExecutor(
            client.settings().retryInterval().toMillis(), TimeUnit.MILLISECONDS);
    return CompletableFuture.supplyAsync(() -> client.drain(node, Step.OBSERVE), later)
        .thenCompose(next -> next)
        .thenCompose(this::onReply);
  }

  private static CompletableFuture<Done> failed(String why) {
    return CompletableFuture.failedFuture(new MeshException(why));
  }
}
