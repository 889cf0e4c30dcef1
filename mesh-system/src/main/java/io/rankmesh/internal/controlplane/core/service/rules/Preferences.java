package io.rankmesh.internal.controlplane.core.service.rules;

import io.rankmesh.internal.controlplane.core.service.model.Decision;
import io.rankmesh.internal.controlplane.core.service.model.Host;
import io.rankmesh.internal.controlplane.core.service.model.ServiceRank;
import io.rankmesh.internal.controlplane.core.service.model.Shard;
import io.rankmesh.internal.protocol.service.ServiceReport;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;

/** Chooses among the hosts that the {@link Rules} allow for a rank. */
public final class Preferences {

  /** A property of hosts. The lower the cost, the better the host suits the rank. */
  private interface Preference {
    double cost(ServiceRank rank, Host host);
  }

  /** All preferences. A later one only decides among hosts that are equal in the earlier ones. */
  private static final List<Preference> ALL =
      List.of(
          Preferences::isLikelyToFail,
          (rank, host) -> cost(host.hasFaultWith(rank.shard())),
          Preferences::hasFaultOnVersion,
          Preferences::wasTriedLately,
          Preferences::isAnotherHost,
          ServiceRank::replicasInZoneOf,
          Preferences::isUnproven,
          Preferences::exceedsItsShare,
          (rank, host) -> cost(!host.hasFilesOf(rank.shard())),
          Preferences::isOutgoingVersion,
          (rank, host) -> host.unfairness(host.load(), rank.shard().weight()),
          Preferences::usedShare,
          (rank, host) -> host.room().rankCount());

  private Preferences() {}

  /** A host that serves, and whose backoff has ended, may have recovered from its failed starts. */
  private static int isLikelyToFail(ServiceRank rank, Host host) {
    ServiceReport report = host.report();
    boolean mayHaveRecovered =
        host.state().hasFailedStarts()
            && !report.failed().isBackingOff()
            && (rank.lastRanOn(host) || !report.serving().isEmpty());
    return cost(host.hasFaultWith(rank.shard()) || !(host.state().isHealthy() || mayHaveRecovered));
  }

  /** A shard that has failed on one version, and does not serve on it, may work on another. */
  private static int hasFaultOnVersion(ServiceRank rank, Host host) {
    Shard shard = rank.shard();
    return cost(
        !shard.faultyHosts().isEmpty()
            && !shard.servesOnVersionOf(host)
            && shard.faultyHosts().stream().anyMatch(host::hasVersionOf));
  }

  /** The attempts of a failing rank go round the hosts, because any of them may have recovered. */
  private static int wasTriedLately(ServiceRank rank, Host host) {
    return rank.rescues().hosts().indexOf(host.id());
  }

  /** A rank that merely restarts stays where it is. */
  private static int isAnotherHost(ServiceRank rank, Host host) {
    return cost(!rank.lastRanOn(host));
  }

  /**
   * The loads of a new host may hang. So a shard that is down goes to a host that has finished a
   * load, and other urgent ranks at least avoid a host that has begun some and finished none. A
   * host with the shard's files is worth that risk.
   */
  private static int isUnproven(ServiceRank rank, Host host) {
    if (host.report().loads().hasFinishedAny()
        || !rank.isDisplaced()
        || host.hasFilesOf(rank.shard())) {
      return 0;
    }
    return cost(host.hadRanks() || rank.isShardLost());
  }

  /** Keeps a node that has many files, or the newest version, from getting all ranks. */
  private static int exceedsItsShare(ServiceRank rank, Host host) {
    return cost(host.load() - rank.shard().weight() >= host.fairLoad());
  }

  /** With half of the rank, which makes this the host that the balance would choose too. */
  private static double usedShare(ServiceRank rank, Host host) {
    long bytes = rank.shard().bytes();
    return bytes == 0 ? 0 : host.room().shareOf(host.room().weight() + bytes / 2.0);
  }

  /** In a rolling update, a rank that goes to a new node need not move again. */
  private static int isOutgoingVersion(ServiceRank rank, Host host) {
    return cost(!host.hasIncomingVersion());
  }

  private static int cost(boolean isWorse) {
    return isWorse ? 1 : 0;
  }

  /** Returns the best of the permitted ones among some hosts. */
  public static Optional<Host> best(
      ServiceRank rank, List<Host> hosts, Predicate<Host> isPermitted) {
    Host best = null;
    double[] lowest = new double[ALL.size()];
    for (Host host : hosts) {
      if ((best == null || compare(rank, host, lowest) < 0) && isPermitted.test(host)) {
        best = host;
        lowest = costs(rank, host);
      }
    }
    return Optional.ofNullable(best);
  }

  /** Gives a rank that may leave its place the best of some hosts, if the rules allow any. */
  public static boolean moveToBest(ServiceRank rank, List<Host> hosts, Purpose purpose) {
    Optional<Host> best =
        best(
            rank,
            hosts,
            host -> !rank.isPlannedOn(host) && Rules.mayTake(rank, host, purpose).isYes());
    best.ifPresent(host -> rank.decide(Decision.on(host)));
    return best.isPresent();
  }

  /** Orders hosts for a rank, the best first. */
  public static Comparator<Host> bestFirst(ServiceRank rank) {
    return (one, other) -> compare(rank, one, costs(rank, other));
  }

  private static double[] costs(ServiceRank rank, Host host) {
    double[] costs = new double[ALL.size()];
    Arrays.setAll(costs, index -> ALL.get(index).cost(rank, host));
    return costs;
  }

  private static int compare(ServiceRank rank, Host host, double[] otherCosts) {
    for (int index = 0; index < otherCosts.length; index++) {
      double order = ALL.get(index).cost(rank, host) - otherCosts[index];
      if (order != 0) {
        return order < 0 ? -1 : 1;
      }
    }
    return 0;
  }
}
