package io.rankmesh.internal.downing;

import static java.util.Objects.requireNonNull;

import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;

/**
 * Computes when the lease of a host expires (Gray and Cheriton, "Leases", SOSP 1989). Members
 * confirm that they have not seen the host downed. A renewal counts from the time when the host
 * sent its request, so delays only shorten it.
 *
 * <p>A majority of the control plane nodes (the voters) grants a lease. More than half of the hosts
 * extend one that has not expired, but only for {@link LeaseSettings#grace} after all voters have
 * confirmed it. So each voter knows by itself when a silent host can no longer extend its lease.
 * Not thread-safe.
 */
final class LeaseExpiry {
  private final Map<String, Confirmation> confirmations = new HashMap<>();
  private final LeaseSettings own;
  private LeaseSettings granted;
  private long graceEndNs;
  private long expiryNs;

  private record Confirmation(long askedNs, LeaseSettings settings) {}

  /**
   * Creates a lease that starts out expired, until enough members confirm the host's membership.
   */
  LeaseExpiry(LeaseSettings settings, long nowNs) {
    this.own = settings;
    this.granted = settings;
    this.graceEndNs = nowNs;
    this.expiryNs = nowNs;
  }

  /**
   * Records that a member, possibly the host itself, has confirmed the host's membership. Extends
   * the host's lease if enough members have done so.
   *
   * @param askedNs when the host sent the request
   * @param settings the member's settings; a lease never outlasts what a control plane node will
   *     wait for
   */
  void confirmed(String member, long askedNs, LeaseSettings settings, Roster roster, long nowNs) {
    confirmations.put(member, new Confirmation(askedNs, settings));
    confirmations.values().removeIf(old -> nowNs - old.askedNs > own.duration().toNanos());
    Set<String> side = new HashSet<>(confirmations.keySet());
    side.removeIf(node -> requireNonNull(confirmations.get(node)).askedNs - askedNs < 0);
    Set<String> voters = roster.names(node -> node.isVoter() && node.status() == Roster.Status.UP);
    voters.retainAll(side);
    LeaseSettings terms =
        voters.stream()
            .map(voter -> requireNonNull(confirmations.get(voter)).settings)
            .reduce(own, LeaseSettings::atMost);
    if (roster.hasMostVoters(side) && voters.size() >= terms.majority()) {
      granted = terms;
      extend(askedNs);
      if (roster.hasAllVoters(side)) {
        graceEndNs = askedNs + terms.grace().toNanos();
      }
    } else if (isHeld(nowNs) && roster.hasMostHosts(side) && askedNs - graceEndNs < 0) {
      extend(askedNs);
    }
  }

  private void extend(long askedNs) {
    expiryNs += Math.max(0, askedNs + granted.duration().toNanos() - expiryNs);
  }

  long expiryNs() {
    return expiryNs;
  }

  boolean isHeld(long nowNs) {
    return expiryNs - nowNs > 0;
  }

  /**
   * Returns whether this host must ask the other hosts to extend its lease: it still holds the
   * lease, but has missed two renewals.
   */
  boolean needsHosts(long nowNs) {
    return isHeld(nowNs)
        && expiryNs - nowNs < granted.duration().minus(own.interval().multipliedBy(2)).toNanos();
  }
}
