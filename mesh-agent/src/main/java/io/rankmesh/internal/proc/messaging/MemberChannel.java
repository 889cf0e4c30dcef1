package io.rankmesh.internal.proc.messaging;

import akka.Done;
import io.rankmesh.actor.Ports.Channel;
import io.rankmesh.internal.link.core.ChannelId;
import io.rankmesh.topology.ActorId;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Function;

/** A channel that an actor has opened: its port, and the members that it has sent messages to. */
final class MemberChannel<M> implements Channel<M> {
  private final ActorId actor;
  private final ChannelId id;
  private final ChannelPort port;
  private final Channels channels;
  private final Map<Integer, ChannelPeer> peers = new ConcurrentHashMap<>(); // by rank
  private final CompletableFuture<Done> closed;

  MemberChannel(ActorId actor, ChannelId id, ChannelPort port, Channels channels) {
    this.actor = actor;
    this.id = id;
    this.port = port;
    this.channels = channels;
    // The agent closes ports, and must not run the continuations of users.
    this.closed = port.whenClosed().thenApplyAsync(Function.identity(), channels.executor());
  }

  @Override
  public CompletableFuture<Done> deliver(int rank, M message) {
    ChannelPeer peer = peers.get(rank);
    return (peer == null ? peers.computeIfAbsent(rank, this::peer) : peer).deliver(message);
  }

  private ChannelPeer peer(int rank) {
    ActorId member = actor.world().proc(rank).actor(actor.name(), 0);
    return new ChannelPeer(actor, id, port, member, channels);
  }

  @Override
  public CompletableFuture<Done> whenClosed() {
    return closed.copy();
  }

  @Override
  public void close() {
    port.close("has closed the channel " + id.name(), /* isFailure= */ false);
  }

  @Override
  public String toString() {
    return "channel " + id.name() + " of " + actor;
  }
}
