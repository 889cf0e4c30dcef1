package io.rankmesh.internal.downing;

import static java.util.concurrent.CompletableFuture.completedFuture;

import akka.actor.Address;
import akka.actor.Identify;
import akka.actor.typed.ActorSystem;
import akka.cluster.Cluster;
import akka.pattern.Patterns;
import io.rankmesh.internal.controlplane.Membership;
import io.rankmesh.internal.controlplane.Membership.Presence;
import java.time.Duration;
import java.util.concurrent.CompletionStage;

/** Probes the node of a world's creator: first its port, and then its ActorSystem. */
public final class CreatorProbe implements Membership.Probe {
  /** How long the port, and then the ActorSystem, may take to respond. */
  private static final Duration TIMEOUT = Duration.ofSeconds(2);

  private static final int POLLS = 20;

  private final ActorSystem<?> system;
  private final Address node;
  private final ProcessProbe port;

  public CreatorProbe(ActorSystem<?> system, Address node) {
    this.system = system;
    this.node = node;
    this.port = ProcessProbe.of(node);
  }

  @Override
  public CompletionStage<Presence> check() {
    return ClusterInternals.hasRemoved(Cluster.get(system), node.toString())
        ? completedFuture(Presence.GONE)
        : checkPort(POLLS);
  }

  private CompletionStage<Presence> checkPort(int polls) {
    return switch (port.ask()) {
      case REFUSED -> completedFuture(Presence.GONE);
      case OPEN -> identify();
      case NONE ->
          polls == 0
              ? completedFuture(Presence.SILENT)
              : Patterns.after(TIMEOUT.dividedBy(POLLS), system, () -> checkPort(polls - 1));
    };
  }

  private CompletionStage<Presence> identify() {
    return Patterns.ask(
            system.classicSystem().actorSelection(node + "/system"), new Identify(0), TIMEOUT)
        .handle((reply, timedOut) -> timedOut == null ? Presence.RESPONSIVE : Presence.SILENT);
  }
}
