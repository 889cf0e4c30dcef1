package io.rankmesh.internal.downing;

import static java.util.Objects.requireNonNull;

import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * Computes when the lease of a host expires (Gray and Cheriton, "Leases", SOSP 1989). Members
 * confirm that they have not seen the host downed. A renewal counts from the time when the host
 * sent its request, so delays only shorten it.
 *
 * <p>A lease is granted by a majority of the voters. If the control plane is a single node, any
 * nodes with a {@linkplain Roster#hasVeto veto} extend one that has not expired, until the grace
 * period after the last grant has expired. Not thread-safe.
 */
final class LeaseExpiry {
  private final Map<String, Confirmation> confirmations = new HashMap<>();
  private final LeaseSettings own;
  private LeaseSettings granted;
  private long grantedNs;
  private long expiryNs;

  private record Confirmation(long askedNs, LeaseSettings settings) {}

  /** Creates a lease that is not held. */
  LeaseExpiry(LeaseSettings settings, long nowNs) {
    this.own = settings;
    this.granted = settings;
    this.grantedNs = nowNs;
    this.expiryNs = nowNs;
  }

  /**
   * Adds the confirmation of a member, which may be the host itself.
   *
   * @param askedNs when the host sent the request
   * @param settings the member's settings; a lease never outlasts what a voter will wait for
   */
  void confirmed(String member, long askedNs, LeaseSettings settings, Roster roster, long nowNs) {
    confirmations.put(member, new Confirmation(askedNs, settings));
    confirmations.values().removeIf(old -> nowNs - old.askedNs > own.duration().toNanos());
    Set<String> side = new HashSet<>(confirmations.keySet());
    side.removeIf(node -> requireNonNull(confirmations.get(node)).askedNs - askedNs < 0);
    List<String> voters = roster.voters().stream().filter(side::contains).toList();
    LeaseSettings terms =
        voters.stream()
            .map(voter -> requireNonNull(confirmations.get(voter)).settings)
            .reduce(own, LeaseSettings::atMost);
    if (roster.hasMajorityOfVoters(side) && voters.size() >= terms.majority()) {
      grantedNs = askedNs;
      granted = terms;
      extend(askedNs);
    } else if (isExtensible(nowNs)
        && roster.hasVeto(side)
        && askedNs - grantedNs < granted.grace().toNanos()) {
      extend(askedNs);
    }
  }

  private boolean isExtensible(long nowNs) {
    return isHeld(nowNs) && granted.majority() == 1;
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

  /** Returns whether the voters have missed renewals, so that the other hosts must be asked. */
  boolean needsHosts(long nowNs) {
    return isExtensible(nowNs) && nowNs - grantedNs > 2 * own.interval().toNanos();
  }
}
