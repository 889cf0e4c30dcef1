package io.rankmesh.internal.proc.messaging;

import akka.actor.typed.ActorSystem;
import io.rankmesh.actor.FailureCause.ChannelClosed;
import io.rankmesh.actor.FailureCause.ProcLost;
import io.rankmesh.internal.link.Links;
import io.rankmesh.internal.link.core.ChannelId;
import io.rankmesh.internal.messaging.Router;
import io.rankmesh.internal.proc.ProcSettings;
import io.rankmesh.internal.proc.ProcSetup;
import io.rankmesh.internal.proc.messaging.MemberChannels.Member;
import io.rankmesh.protocol.proc.ProcMessage.ActorSupervisionEvent.Cause;
import io.rankmesh.topology.ActorId;
import java.time.Duration;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.Executor;

/**
 * The channels of a proc. Finds the member that a message is meant for, whether it is expected,
 * running or terminated. Thread-safe.
 */
public final class Channels {
  private final ActorSystem<?> system;
  private final ProcSetup setup;
  private final Links links;
  private final Router router;
  private final AddressBook addresses;

  // Guarded by "this". A member is in at most one of these maps.
  private final Map<Member, MemberChannels> expected = new HashMap<>();
  private final Map<Member, MemberChannels> running = new HashMap<>();
  private final Map<Member, MemberChannels> terminated = new LinkedHashMap<>(); // oldest first
  private boolean closed;

  Channels(ActorSystem<?> system, ProcSetup setup, AddressBook addresses) {
    this.system = system;
    this.setup = setup;
    this.links = Links.get(system);
    this.router = Router.get(system);
    this.addresses = addresses;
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
    addresses.forgetFinishedChannels();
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
      channels.close(
          new ChannelClosed(
              member.actor(),
              "was not spawned within %d ms (mesh.link.delivery-timeout)"
                  .formatted(timeout.toMillis()),
              true));
    }
  }

  /** Closes all channels when the proc terminates. Only a kill leaves actors running until then. */
  synchronized void close() {
    closed = true;
    ProcLost killed = new ProcLost(setup.proc(), "was killed");
    running.values().forEach(channels -> channels.close(killed));
    ProcLost exited = new ProcLost(setup.proc(), "has exited");
    expected.values().forEach(channels -> channels.close(exited));
  }

  private void schedule(Duration delay, Runnable task) {
    system
        .scheduler()
        .scheduleOnce(delay, task, system.dispatchers().lookup(ProcSettings.AGENT_DISPATCHER));
  }

  Executor executor() {
    return system.executionContext();
  }

  Router router() {
    return router;
  }

  AddressBook addresses() {
    return addresses;
  }
}
