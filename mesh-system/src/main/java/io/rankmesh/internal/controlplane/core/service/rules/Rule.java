package io.rankmesh.internal.controlplane.core.service.rules;

import io.rankmesh.internal.controlplane.core.service.model.Host;
import io.rankmesh.internal.controlplane.core.service.model.Ruling;
import io.rankmesh.internal.controlplane.core.service.model.ServiceRank;

/**
 * A condition on a start, a move or a stop. A plan may ask a rule millions of times, so it must be
 * quick, and it must change nothing.
 *
 * <p>A rule sees the placement that the plan is working towards, in which a moving rank is already
 * on its new host. A limit that must also hold during a move has to count what a host {@link
 * Host#holds}, as {@link RoomRule} does. Other ranks give way only to an objection of that rule.
 */
interface Rule {

  /** Returns whether a rank may give up the place that the plan has for it so far. */
  default Ruling mayLeave(ServiceRank rank, Purpose purpose) {
    return Ruling.YES;
  }

  /** Returns whether a rank may go to a host, among whose {@link Host#ranks} it is not yet. */
  default Ruling mayTake(ServiceRank rank, Host host, Purpose purpose) {
    return Ruling.YES;
  }

  /** Returns whether a rank that needs a host may have another one move or stop for it. */
  default Ruling mayDisplace(ServiceRank rank, ServiceRank other, Purpose purpose) {
    return Ruling.YES;
  }
}
