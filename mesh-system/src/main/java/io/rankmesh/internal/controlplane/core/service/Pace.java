package io.rankmesh.internal.controlplane.core.service;

import io.rankmesh.internal.controlplane.core.state.WorldState;
import io.rankmesh.internal.protocol.HostNode;
import io.rankmesh.internal.protocol.service.ServiceReport;
import io.rankmesh.topology.ProcId;
import io.rankmesh.topology.WorldId;
import java.util.Collection;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;

/**
 * Limits the switches that are not urgent, in one round of planning.
 *
 * <p>A switch takes its rank down if the new member can't start. So a service sends a host one rank
 * as a <em>trial</em>, and further ones when that member has settled. The host itself may be at
 * fault, so it runs one trial at a time until any service has passed one there.
 */
final class Pace {
  /** How many ranks may switch at a time: two or, as in Cluster Sharding, a tenth of all. */
  private static final int MIN_SWITCHES = 2;

  private static final int RANKS_PER_SWITCH = 10;

  private final int limit;

  /** The ranks that are switching, or are about to. */
  private final Set<ProcId> admitted = new HashSet<>();

  /** The hosts on which any service has passed its trial. */
  private final Set<HostNode> proven = new HashSet<>();

  /** The hosts that are getting a rank, or have a member that has only just started. */
  private final Set<HostNode> busy = new HashSet<>();

  private final Set<Trial> begun = new HashSet<>();
  private final Set<Trial> passed = new HashSet<>();

  private record Trial(WorldId service, HostNode host) {}

  /**
   * @param switching the ranks that earlier rounds have stopped, with their new hosts
   */
  Pace(Collection<WorldState> services, Map<ProcId, HostNode> switching) {
    int ranks = services.stream().mapToInt(WorldState::size).sum();
    this.limit = Math.max(MIN_SWITCHES, ranks / RANKS_PER_SWITCH);
    for (WorldState service : services) {
      ServiceMembers.of(service).hosts().forEach(host -> assess(service, host));
    }
    switching.forEach(this::admit);
  }

  private void assess(WorldState service, HostNode host) {
    ServiceMembers members = ServiceMembers.of(service);
    ServiceReport report = members.on(host).orElseThrow();
    Trial trial = new Trial(service.id(), host);
    // A report does not say which members are settling, so a second one counts as a pass.
    if (report.hasSettledMembers() || report.serving().size() > 1) {
      passed.add(trial);
      proven.add(host);
    } else if (!report.serving().isEmpty()) {
      begun.add(trial);
      busy.add(host);
    } else if (service.hosts().processesOn(host).stream()
        .anyMatch(slot -> members.isLoading(slot) && !mayNeverLoad(slot.rank(), report))) {
      begun.add(trial); // a load may be long, so it holds up only its own service
    }
  }

  private static boolean mayNeverLoad(int rank, ServiceReport report) {
    ServiceReport.Loads loads = report.loads();
    return loads.overdue().contains(rank)
        || loads.blocked().orElse(Set.of()).contains(report.layout().shardOf(rank));
  }

  /** Returns whether a further rank of a service must wait for the end of a trial on its host. */
  boolean awaitsTrial(WorldId service, HostNode host) {
    Trial trial = new Trial(service, host);
    return proven.contains(host)
        ? begun.contains(trial) && !passed.contains(trial)
        : begun.contains(trial) || busy.contains(host);
  }

  boolean isAtLimit() {
    return admitted.size() >= limit;
  }

  /** Counts a rank that switches to a host. */
  void admit(ProcId rank, HostNode host) {
    admitted.add(rank);
    begun.add(new Trial(rank.world(), host));
    busy.add(host);
  }
}
