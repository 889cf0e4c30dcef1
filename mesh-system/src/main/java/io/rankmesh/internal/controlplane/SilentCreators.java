package io.rankmesh.internal.controlplane;

import akka.actor.typed.ActorRef;
import io.rankmesh.internal.controlplane.ControlPlaneCommand.CreatorProbed;
import io.rankmesh.internal.controlplane.Membership.Presence;
import io.rankmesh.internal.protocol.Notification;
import io.rankmesh.system.SystemActor;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The creators of worlds whose subscriptions have expired. Each is probed once per subscription
 * timeout. One that has exited loses its worlds at once, but one that may be paused or asleep gets
 * much longer.
 */
final class SilentCreators {
  private static final Logger LOG = LoggerFactory.getLogger(SystemActor.class);

  private final ActorRef<ControlPlaneCommand> self;
  private final Membership membership;
  private final SystemSettings settings;
  private final Map<ActorRef<Notification>, Creator> creators = new HashMap<>();

  private static final class Creator {
    final Membership.Probe probe;
    Duration silence = Duration.ZERO;
    boolean isProbing;
    boolean isLogged;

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

  /**
   * Checks whether a world's creator is alive, each time that it fails to renew its subscription.
   * The result is a {@link CreatorProbed}.
   */
  void probe(ActorRef<Notification> subscriber) {
    Creator creator =
        creators.computeIfAbsent(subscriber, first -> new Creator(membership.probe(first)));
    creator.silence = creator.silence.plus(settings.subscriptionTimeout());
    if (!creator.isProbing) {
      creator.isProbing = true;
      creator.probe.check().thenAccept(found -> self.tell(new CreatorProbed(subscriber, found)));
    }
  }

  void renewed(ActorRef<Notification> subscriber) {
    Creator creator = creators.remove(subscriber);
    if (creator != null && creator.isLogged) {
      LOG.warn("system: the client at {} is back", subscriber.path().address());
    }
  }

  /** Forgets a creator that has no worlds left. */
  void forget(ActorRef<Notification> subscriber) {
    creators.remove(subscriber);
  }

  /**
   * Handles the result of probing a silent creator. Returns how the creator was lost, or empty if
   * it may still return. If the control plane itself may be cut off, the creator is not to blame,
   * so its timeout starts again, extended by one subscription timeout.
   */
  Optional<String> onProbed(
      ActorRef<Notification> subscriber, Presence presence, boolean isCutOff) {
    Creator creator = creators.get(subscriber);
    if (creator == null) {
      return Optional.empty();
    }
    creator.isProbing = false;
    if (isCutOff) {
      creator.silence = settings.subscriptionTimeout().negated();
    }
    Optional<String> loss = loss(presence, creator.silence);
    if (loss.isEmpty() && !isCutOff && !creator.isLogged) {
      creator.isLogged = true;
      LOG.warn(
          "system: the client at {} is silent; its worlds keep running for up to {} s",
          subscriber.path().address(),
          settings.longestCreatorSilence().toSeconds());
    }
    return loss;
  }

  private Optional<String> loss(Presence presence, Duration silence) {
    String time = " for " + silence.toSeconds() + " s";
    String remedy = "; raise mesh.system.silent-creator-timeout to wait longer";
    Duration timeout = settings.longestCreatorSilence();
    return switch (presence) {
      case GONE -> Optional.of("has terminated");
      case UNSUBSCRIBED ->
          Optional.of("has given up the world, or was replaced by another process");
      case REFUSING ->
          after(
              settings.leastCreatorSilence(),
              silence,
              "was silent" + time + ", and its port is closed");
      case SILENT -> after(timeout, silence, "was paused, asleep or unreachable" + time + remedy);
      case RESPONSIVE ->
          after(timeout, silence, "runs, but has not reached the control plane" + time + remedy);
    };
  }

  private static Optional<String> after(Duration timeout, Duration silence, String how) {
    return silence.compareTo(timeout) >= 0 ? Optional.of(how) : Optional.empty();
  }
}
