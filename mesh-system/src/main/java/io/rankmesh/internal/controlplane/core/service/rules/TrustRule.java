package io.rankmesh.internal.controlplane.core.service.rules;

import io.rankmesh.internal.controlplane.core.service.model.Host;
import io.rankmesh.internal.controlplane.core.service.model.NodeState;
import io.rankmesh.internal.controlplane.core.service.model.Ruling;
import io.rankmesh.internal.controlplane.core.service.model.ServiceRank;

/** A rank that has a place leaves it only for a host whose state promises something better. */
final class TrustRule implements Rule {
  private static final Ruling UNTRUSTED = new Ruling.Declined("the host's state does not suit");

  @Override
  public Ruling mayTake(ServiceRank rank, Host host, Purpose purpose) {
    boolean suits =
        switch (purpose) {
          // A host without any trust is better than none, or than a replica that has to stop.
          case CONTINUE, START, MAKE_ROOM, PREEMPT, TRIAL -> true;
          // A rank that fails everywhere would hold up the readiness of a new host.
          case RESCUE -> host.state().isReady();
          case OVERTAKE ->
              !host.isDoubtfulFor(rank)
                  && host.report().loads().hasFinishedAny()
                  && !rank.runsOn(host);
          case SWAP, SPREAD, BALANCE -> !host.isDoubtfulFor(rank);
          case PROBE -> host.state() == NodeState.SUSPECT;
        };
    return suits ? Ruling.YES : UNTRUSTED;
  }
}
