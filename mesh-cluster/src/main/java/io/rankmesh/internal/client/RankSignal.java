package io.rankmesh.internal.client;

import akka.Done;
import akka.actor.typed.javadsl.AskPattern;
import io.rankmesh.MeshException;
import io.rankmesh.admin.Signal;
import io.rankmesh.admin.WorldSnapshot;
import io.rankmesh.internal.membership.NodeActors;
import io.rankmesh.protocol.Ack;
import io.rankmesh.protocol.host.HostMessage;
import io.rankmesh.topology.RankSet;
import io.rankmesh.topology.SliceName;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/** Sends one signal to ranks through their hosts. Each host is asked until it replies. */
public final class RankSignal {
  private final ControlPlaneClient client;
  private final SliceName where;
  private final Signal signal;
  private final String id = ControlPlaneClient.newId();

  private RankSignal(ControlPlaneClient client, SliceName where, Signal signal) {
    this.client = client;
    this.where = where;
    this.signal = signal;
  }

  /** Completes when all hosts of the world have sent the signal. */
  public static CompletableFuture<Done> send(
      ControlPlaneClient client, SliceName where, Signal signal) {
    return new WorldLookup(client)
        .find(where.world())
        .thenCompose(new RankSignal(client, where, signal)::sendToHosts);
  }

  private CompletableFuture<Done> sendToHosts(WorldSnapshot world) {
    RankSet ranks = Ranks.of(where, world).requireAllIn(world).set();
    ClientSettings settings = client.settings();
    long attempts = settings.controlPlaneTimeout().dividedBy(settings.retryInterval());
    CompletableFuture<?>[] replies =
        world.hosts().stream()
            .map(host -> ask(host.node(), ranks, attempts).toCompletableFuture())
            .toArray(CompletableFuture<?>[]::new);
    return CompletableFuture.allOf(replies).thenApply(all -> Done.getInstance());
  }

  private CompletionStage<Ack> ask(String node, RankSet ranks, long attempts) {
    return AskPattern.<HostMessage, Ack>ask(
            NodeActors.hostAgent(client.system(), node),
            replyTo -> new HostMessage.SignalProcs(id, where.world(), ranks, signal, replyTo),
            client.settings().retryInterval(),
            client.system().scheduler())
        .exceptionallyCompose(
            timeout ->
                attempts > 1
                    ? ask(node, ranks, attempts - 1)
                    : CompletableFuture.failedFuture(noReply(node)));
  }

  private MeshException noReply(String node) {
    return new MeshException(
        ("%s: the ranks on %s may not have received SIG%s, because their host does not respond;"
                + " see `%s`")
            .formatted(where, node, signal, client.commands().line("world show", where.world())));
  }
}
