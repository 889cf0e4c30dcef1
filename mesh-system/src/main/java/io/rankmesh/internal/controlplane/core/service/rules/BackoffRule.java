package io.rankmesh.internal.controlplane.core.service.rules;

import io.rankmesh.internal.controlplane.core.service.model.Host;
import io.rankmesh.internal.controlplane.core.service.model.Ruling;
import io.rankmesh.internal.controlplane.core.service.model.ServiceRank;
import io.rankmesh.internal.protocol.service.ServiceReport;
import io.rankmesh.service.WaitReason;

/**
 * No member moves to a host on which its start is likely to fail. A rank without a member has
 * nothing to lose, so it may try any host.
 */
final class BackoffRule implements Rule {
  private static final Ruling BACKING_OFF = new Ruling.Wait(WaitReason.FAILED_START);
  private static final Ruling BROKEN_RELEASE = new Ruling.No(WaitReason.FAILED_START);

  @Override
  public Ruling mayTake(ServiceRank rank, Host host, Purpose purpose) {
    ServiceReport.FailedStarts failed = host.report().failed();
    if (failed.ranks().isEmpty() || !rank.hasMember()) {
      return Ruling.YES;
    }
    boolean isAvoidable = host.state().hasFailedStarts() && !rank.isUrgent();
    if (isAvoidable && failed.hasCausedOutage() && !rank.host().hasVersionOf(host)) {
      return BROKEN_RELEASE;
    }
    return failed.isBackingOff() && (isAvoidable || host.hasFaultWith(rank.shard()))
        ? BACKING_OFF
        : Ruling.YES;
  }
}
