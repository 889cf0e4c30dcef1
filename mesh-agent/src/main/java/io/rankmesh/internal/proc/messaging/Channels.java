package io.rankmesh.internal.proc.messaging;

import akka.actor.typed.ActorSystem;
import io.rankmesh.actor.UndeliverableReason.ChannelClosed;
import io.rankmesh.actor.UndeliverableReason.ProcLost;
import io.rankmesh.actor.UndeliverableReason.SenderTerminated;
import io.rankmesh.internal.link.Links;
import io.rankmesh.internal.link.core.ChannelId;
import io.rankmesh.internal.proc.ProcSettings;
import io.rankmesh.internal.proc.ProcSetup;
import io.rankmesh.internal.proc.messaging.MemberChannels.Member;
import io.rankmesh.protocol.proc.ActorSupervisionEvent.Cause;
import io.rankmesh.protocol.proc.MailboxAdminMessage;
import io.rankmesh.protocol.proc.MailboxAdminMessage.NoSuchProc;
import io.rankmesh.protocol.proc.MailboxAdminMessage.Unbind;
import io.rankmesh.protocol.proc.MailboxAdminMessage.UpdateAddress;
import io.rankmesh.protocol.wire.PayloadCodec;
import io.rankmesh.topology.ActorId;
import io.rankmesh.topology.MeshName;
import java.time.Duration;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.stream.Stream;

/**
 * The channels of a proc. Finds the member that a message is meant for, whether it is expected,
 * running or terminated, and tells the channels what the control plane reports about other procs.
 * Thread-safe.
 */
public final class Channels {
  private final ActorSystem<?> system;
  private final ProcSetup setup;
  private final Links links;
  private final Router router;
  private final PayloadCodec codec;
  private final Set<ChannelPeer> remotePeers = ConcurrentHashMap.newKeySet();

  // Guarded by "this". A member is in at most one of these maps.
  private final Map<Member, MemberChannels> expected = new HashMap<>();
  private final Map<Member, MemberChannels> running = new HashMap<>();
  private final Map<Member, MemberChannels> terminated = new LinkedHashMap<>(); // oldest first
  private boolean closed;

  Channels(ActorSystem<?> system, ProcSetup setup, Router router) {
    this.system = system;
    this.setup = setup;
    this.links = Links.get(system);
    this.router = router;
    this.codec = new PayloadCodec(system);
  }

  /** Returns the channels of an actor that is being spawned. */
  public synchronized MemberChannels onSpawned(ActorId actor, Optional<String> spawnId) {
    Member member = new Member(actor, spawnId.orElse(""));
    MemberChannels predecessor = terminated.remove(member);
    MemberChannels channels =
        predecessor == null ? expected.remove(member) : predecessor.successor();
    return running.computeIfAbsent(
        member, none -> channels == null ? new MemberChannels(member, this) : channels);
  }

  /** Closes the channels of an actor, and remembers the cause for later messages. */
  public synchronized void onTerminated(MemberChannels channels, Cause cause) {
    Member member = channels.member();
    running.remove(member);
    channels.close(
        new ChannelClosed(member.actor(), "has " + cause, cause instanceof Cause.Failed));
    terminated.put(member, channels);
    if (terminated.size() > setup.settings().terminatedRetention()) {
      terminated.remove(terminated.keySet().iterator().next());
    }
    remotePeers.removeIf(ChannelPeer::isFinished);
  }

  /** Returns the port of an actor for the messages of a channel. */
  synchronized ChannelPort port(ActorId actor, ChannelId sender) {
    Member member = new Member(actor, sender.owner());
    MemberChannels known = running.getOrDefault(member, terminated.get(member));
    return (known == null ? expected.computeIfAbsent(member, this::expect) : known).portFor(sender);
  }

  private MemberChannels expect(Member member) {
    MemberChannels channels = new MemberChannels(member, this);
    if (closed) {
      channels.close(new ProcLost(setup.proc(), "has exited"));
    } else {
      Duration timeout = Duration.ofNanos(links.settings().delivery());
      schedule(timeout, () -> onSpawnTimeout(member, timeout));
    }
    return channels;
  }

  private synchronized void onSpawnTimeout(Member member, Duration timeout) {
    MemberChannels channels = expected.remove(member);
    if (channels != null) {
      String cause = "was not spawned within %d ms (mesh.link.delivery-timeout)";
      channels.close(new ChannelClosed(member.actor(), cause.formatted(timeout.toMillis()), true));
    }
  }

  /** Tells a peer from now on what the control plane reports about its proc. */
  void watch(ChannelPeer peer) {
    remotePeers.add(peer);
  }

  /** Handles a message of the control plane. */
  void on(MailboxAdminMessage message) {
    remotePeers.removeIf(ChannelPeer::isFinished);
    if (message instanceof UpdateAddress update) {
      peers(update.proc()).forEach(peer -> peer.onAddress(update));
    } else if (message instanceof NoSuchProc missing) {
      ProcLost loss = missing.loss().orElse(new ProcLost(missing.proc(), "does not exist"));
      peers(missing.proc()).forEach(peer -> peer.onLost(loss));
    } else if (message instanceof Unbind unbind) {
      // The others wait for a reply, and may be meant for a successor.
      peers(unbind.prefix())
          .filter(ChannelPeer::isLocated)
          .forEach(
              peer ->
                  peer.onLost(unbind.loss().orElse(new ProcLost(peer.proc(), "was restarted"))));
    }
  }

  /** Asks a new control plane about all peers, because it notifies only the procs that have. */
  public void resolveAgain() {
    remotePeers.stream().map(ChannelPeer::proc).distinct().forEach(router::resolve);
  }

  private Stream<ChannelPeer> peers(MeshName prefix) {
    return remotePeers.stream().filter(peer -> prefix.contains(peer.proc()));
  }

  /** Closes all channels when the proc terminates. Only a kill leaves actors running until then. */
  void close() {
    synchronized (this) {
      closed = true;
      ProcLost killed = new ProcLost(setup.proc(), "was killed");
      running.values().forEach(channels -> channels.close(killed));
      ProcLost exited = new ProcLost(setup.proc(), "has exited");
      expected.values().forEach(channels -> channels.close(exited));
    }
    remotePeers.forEach(peer -> peer.returnUnsent(new SenderTerminated()));
  }

  Duration addressTimeout() {
    return setup.settings().controlPlaneGrace().plusNanos(links.settings().delivery());
  }

  void retryLater(Runnable task) {
    schedule(setup.settings().retryInterval(), task);
  }

  private void schedule(Duration delay, Runnable task) {
    system
        .scheduler()
        .scheduleOnce(delay, task, system.dispatchers().lookup(ProcSettings.AGENT_DISPATCHER));
  }

  Executor executor() {
    return system.executionContext();
  }

  Links links() {
    return links;
  }

  Router router() {
    return router;
  }

  PayloadCodec codec() {
    return codec;
  }
}
