package io.rankmesh.internal.client;

import io.rankmesh.MeshException;
import java.time.Duration;
import java.util.HashSet;
import java.util.Optional;
import java.util.Set;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Decides how long a client waits for a silent control plane. Hosts may keep their ranks for {@code
 * mesh.tolerated-outage}, so subscriptions and the requests of running jobs wait as long. They
 * share one instance, which warns once per outage. Thread-safe.
 */
final class Outage {
  private static final Logger LOG = LoggerFactory.getLogger(Outage.class);

  private final Duration toleratedOutage;
  private final Duration requestTimeout;
  private final Duration warnAfter;

  /**
   * How long the client waits for an unresponsive control plane. It exceeds {@code
   * tolerated-outage}, because a takeover can begin just before that period ends.
   */
  private final Duration limit;

  private final Set<Object> stale = new HashSet<>();
  private final boolean isOnControlPlaneNode;
  private boolean hasWarned;
  private Optional<String> verdict = Optional.empty();

  /**
   * Creates the outage tracker of one client.
   *
   * @param isOnControlPlaneNode if true, the client warns only of long outages, because its node
   *     already logs their cause
   */
  Outage(ClientSettings settings, boolean isOnControlPlaneNode) {
    this.isOnControlPlaneNode = isOnControlPlaneNode;
    this.toleratedOutage = settings.toleratedOutage();
    this.requestTimeout = settings.controlPlaneTimeout();
    this.warnAfter = requestTimeout.dividedBy(isOnControlPlaneNode ? 1 : 8);
    this.limit = toleratedOutage.plus(requestTimeout);
  }

  /**
   * Returns how long the control plane may be silent before the client warns. A planned hand-over
   * takes less time.
   */
  Duration warnAfter() {
    return warnAfter;
  }

  /** Returns whether a client that has waited this long for the control plane may keep waiting. */
  boolean allows(Duration wait) {
    return wait.compareTo(limit) < 0;
  }

  /**
   * Decides whether to keep waiting for a silent control plane. Requests and subscriptions call
   * this each time that {@code mesh.client.control-plane-timeout} has passed. Once one caller has
   * given up, all do.
   *
   * @return the error with which the wait ends; empty if it continues
   */
  synchronized Optional<MeshException> onSilence(Duration silence) {
    if (verdict.isEmpty() && !allows(silence)) {
      verdict =
          Optional.of(
              ("the control plane has not responded for more than %s s, so the hosts that can't"
                      + " reach it have stopped their ranks; restart it sooner, or raise"
                      + " mesh.tolerated-outage")
                  .formatted(toleratedOutage.toSeconds()));
    }
    warn();
    return verdict.map(why -> new MeshException("system: " + why));
  }

  /** Logs that the control plane is silent, once per outage. */
  synchronized void warn() {
    if (verdict.isEmpty() && !hasWarned) {
      hasWarned = true;
      LOG.warn(
          "system: the control plane does not respond, so the state of the ranks is unknown; this"
              + " client waits for up to {} s (mesh.tolerated-outage), and a new request"
              + " for {} s. Check that the control plane nodes are running, and see their logs",
          toleratedOutage.toSeconds(),
          requestTimeout.toSeconds());
    }
  }

  /** Records that the control plane has responded, which ends an outage. */
  synchronized void onContact() {
    if (hasWarned) {
      LOG.warn("system: the control plane responds again");
    }
    hasWarned = false;
    verdict = Optional.empty();
  }

  /**
   * Records that the control plane responds, but can't bring a subscriber's cached worlds up to
   * date.
   */
  synchronized void onStale(Object subscriber, String reason) {
    onContact();
    if (stale.isEmpty() && !isOnControlPlaneNode) {
      LOG.warn("system: the control plane can't report what happens to the ranks: {}", reason);
    }
    stale.add(subscriber);
  }

  /** Records that a subscriber's cached worlds are up to date. */
  synchronized void onCurrent(Object subscriber) {
    if (stale.remove(subscriber) && stale.isEmpty() && !isOnControlPlaneNode) {
      LOG.warn("system: the control plane reports what happens to the ranks again");
    }
  }

  synchronized void onClosed(Object subscriber) {
    stale.remove(subscriber);
  }

  /** Records that the mesh was shut down, so that requests give up at their next timeout. */
  synchronized void onShutdown() {
    verdict = Optional.of("the mesh was shut down");
  }
}
