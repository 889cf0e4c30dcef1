package io.rankmesh.internal.controlplane;

import akka.actor.typed.ActorRef;
import io.rankmesh.internal.controlplane.ControlPlaneCommand.CreatorProbed;
import io.rankmesh.internal.controlplane.Membership.Presence;
import io.rankmesh.protocol.system.SystemMessage.WorldUpdate;
import io.rankmesh.system.SystemActor;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The creators of worlds whose subscriptions have expired. Each is probed once per lease. One that
 * has exited loses its worlds at once, but one that may be paused or asleep gets much longer.
 */
final class SilentCreators {
  private static final String TERMINATED = "has terminated";
  private static final Logger LOG = LoggerFactory.getLogger(SystemActor.class);

  private final ActorRef<ControlPlaneCommand> self;
  private final Membership membership;
  private final SystemSettings settings;
  private final Map<ActorRef<WorldUpdate>, Creator> creators = new HashMap<>();

  private static final class Creator {
    final Membership.Probe probe;
    Duration silence = Duration.ZERO;
    boolean isProbing;
    Optional<Presence> presence = Optional.empty();

    Creator(Membership.Probe probe) {
      this.probe = probe;
    }
  }

  SilentCreators(
      ActorRef<ControlPlaneCommand> self, Membership membership, SystemSettings settings) {
    this.self = self;
    this.membership = membership;
    this.settings = settings;
  }

  /** Probes a creator that has missed another lease. The result is a {@link CreatorProbed}. */
  void probe(ActorRef<WorldUpdate> subscriber) {
    Creator creator =
        creators.computeIfAbsent(
            subscriber, first -> new Creator(membership.probe(first.path().address())));
    creator.silence = creator.silence.plus(settings.subscriptionLease());
    if (!creator.isProbing) {
      creator.isProbing = true;
      creator.probe.check().thenAccept(found -> self.tell(new CreatorProbed(subscriber, found)));
    }
  }

  /** Forgets a creator that has renewed its subscription, or has no worlds left. */
  void forget(ActorRef<WorldUpdate> subscriber) {
    creators.remove(subscriber);
  }

  /** Returns how the creator was lost, or nothing if it may return. */
  Optional<String> onProbed(ActorRef<WorldUpdate> subscriber, Presence presence) {
    Creator creator = creators.get(subscriber);
    if (creator == null) {
      return Optional.empty();
    }
    boolean isRepeated = creator.presence.equals(Optional.of(presence));
    creator.presence = Optional.of(presence);
    creator.isProbing = false;
    return switch (presence) {
      case GONE -> Optional.of(TERMINATED);
      // A node that has just resumed renews within a lease. Otherwise, the creator is not on it.
      case RESPONSIVE -> isRepeated ? Optional.of(TERMINATED) : Optional.empty();
      case SILENT -> onSilent(subscriber, creator.silence, isRepeated);
    };
  }

  private Optional<String> onSilent(
      ActorRef<WorldUpdate> creator, Duration silence, boolean isRepeated) {
    if (silence.compareTo(settings.silentCreatorTimeout()) >= 0) {
      return Optional.of(
          "was paused, asleep or unreachable for %s s; raise mesh.system.silent-creator-timeout to wait longer"
              .formatted(silence.toSeconds()));
    }
    if (!isRepeated) {
      LOG.warn(
          "system: the client at {} is silent; its worlds keep running for up to {} s",
          creator.path().address(),
          settings.silentCreatorTimeout().toSeconds());
    }
    return Optional.empty();
  }
}
