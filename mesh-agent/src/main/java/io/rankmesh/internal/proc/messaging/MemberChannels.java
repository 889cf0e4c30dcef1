package io.rankmesh.internal.proc.messaging;

import static java.util.Objects.requireNonNull;

import io.rankmesh.actor.FailureCause;
import io.rankmesh.actor.Ports.Channel;
import io.rankmesh.internal.link.core.ChannelId;
import io.rankmesh.topology.ActorId;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ThreadLocalRandom;
import java.util.function.Consumer;

/**
 * The channels of one member of an actor mesh, from the first message for it until it is forgotten.
 * A restarted member has a new instance. Thread-safe.
 */
public final class MemberChannels {
  private final Member member;
  private final Channels channels;

  /** The port that each sending channel has reached, which may belong to a predecessor. */
  private final Map<ChannelId, ChannelPort> reached;

  private final Map<String, ChannelPort> ports = new HashMap<>(); // guarded by "this", as below
  private final Set<String> opened = new HashSet<>();
  private Optional<FailureCause> end = Optional.empty();

  /** An actor, and the token of its spawn. */
  record Member(ActorId actor, String owner) {}

  MemberChannels(Member member, Channels channels) {
    this(member, channels, new ConcurrentHashMap<>());
  }

  private MemberChannels(Member member, Channels channels, Map<ChannelId, ChannelPort> reached) {
    this.member = member;
    this.channels = channels;
    this.reached = reached;
  }

  Member member() {
    return member;
  }

  /** Returns the channels of the member that replaces this one. */
  MemberChannels successor() {
    return new MemberChannels(member, channels, reached);
  }

  /** Opens a channel, which is already closed if the actor has terminated. */
  <M> Channel<M> open(String name, Class<M> messages, Consumer<M> receiver) {
    requireNonNull(name, "name");
    synchronized (this) {
      if (!opened.add(name)) {
        throw new IllegalStateException(
            member.actor() + ": has already opened a channel " + name + "; choose another name");
      }
    }
    ChannelPort port = port(name);
    port.open(messages, receiver);
    ChannelId id = new ChannelId(member.owner(), name, ThreadLocalRandom.current().nextLong());
    return new MemberChannel<>(member.actor(), id, port, channels);
  }

  /** Returns the port for the messages of a channel. It is the same each time. */
  ChannelPort portFor(ChannelId sender) {
    return reached.computeIfAbsent(sender, first -> port(sender.name()));
  }

  private synchronized ChannelPort port(String name) {
    ChannelPort port =
        ports.computeIfAbsent(
            name, none -> new ChannelPort(member.actor(), name, channels.router()));
    end.ifPresent(port::close);
    return port;
  }

  /** Closes all channels, including those that were never opened. */
  synchronized void close(FailureCause why) {
    end = Optional.of(why);
    ports.values().forEach(port -> port.close(why));
  }
}
