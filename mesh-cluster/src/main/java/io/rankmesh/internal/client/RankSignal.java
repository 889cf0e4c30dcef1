package io.rankmesh.internal.client;

import akka.Done;
import io.rankmesh.MeshException;
import io.rankmesh.admin.Signal;
import io.rankmesh.admin.SnapshotFilter;
import io.rankmesh.admin.WorldSnapshot;
import io.rankmesh.internal.membership.NodeActors;
import io.rankmesh.protocol.Ack;
import io.rankmesh.protocol.host.HostMessage;
import io.rankmesh.topology.RankSet;
import io.rankmesh.topology.SliceName;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.stream.Stream;

/** Sends one signal to ranks through their hosts. Each host is asked until it replies. */
public final class RankSignal {
  private final ControlPlaneClient client;
  private final WorldSnapshot world;
  private final SliceName where;
  private final Signal signal;
  private final String id = ControlPlaneClient.newId();

  private RankSignal(
      ControlPlaneClient client, WorldSnapshot world, SliceName where, Signal signal) {
    this.client = client;
    this.world = world;
    this.where = where;
    this.signal = signal;
  }

  /** Completes when all hosts of the world have sent the signal. */
  public static CompletableFuture<Done> send(
      ControlPlaneClient client, SliceName where, Signal signal) {
    return new WorldLookup(client)
        .find(where.world())
        .thenCompose(world -> new RankSignal(client, world, where, signal).sendToHosts());
  }

  /** Sends the signal to all ranks of the matching worlds. */
  public static CompletableFuture<Done> send(
      ControlPlaneClient client, SnapshotFilter worlds, Signal signal) {
    return client
        .snapshot(worlds)
        .thenCompose(found ->
            all(
                found.worlds().stream()
                    .map(world ->
                        new RankSignal(client, world, SliceName.all(world.world()), signal)
                            .sendToHosts())));
  }

  private static CompletableFuture<Done> all(Stream<CompletableFuture<?>> replies) {
    return CompletableFuture.allOf(replies.toArray(CompletableFuture<?>[]::new))
        .thenApply(all -> Done.getInstance());
  }

  private CompletableFuture<Done> sendToHosts() {
    RankSet ranks = Ranks.of(where, world).requireAllIn(world).set();
    ClientSettings settings = client.settings();
    long attempts = settings.controlPlaneTimeout().dividedBy(settings.retryInterval());
    return all(
        world.hosts().stream()
            .map(host -> ask(host.node(), ranks, attempts).toCompletableFuture()));
  }

  private CompletionStage<Ack> ask(String node, RankSet ranks, long attempts) {
    return NodeActors.hostAgent(client.system(), node)
        .<Ack>ask(
            replyTo -> new HostMessage.SignalProcs(id, world.ref(), ranks, signal, replyTo),
            client.settings().retryInterval())
        .exceptionallyCompose(timeout ->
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
