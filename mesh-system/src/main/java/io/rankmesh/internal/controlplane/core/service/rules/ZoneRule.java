package io.rankmesh.internal.controlplane.core.service.rules;

import io.rankmesh.internal.controlplane.core.service.model.Host;
import io.rankmesh.internal.controlplane.core.service.model.Ruling;
import io.rankmesh.internal.controlplane.core.service.model.ServiceRank;

/** No move for balance takes a replica to a zone that has more of the others. */
final class ZoneRule implements Rule {
  private static final Ruling SHARED = new Ruling.Declined("the zone has more other replicas");

  @Override
  public Ruling mayTake(ServiceRank rank, Host host, Purpose purpose) {
    return rank.replicasInZoneOf(host) > rank.replicasInZoneOf(rank.plannedHost())
        ? SHARED
        : Ruling.YES;
  }
}
