package io.rankmesh.internal.controlplane.core.allocation;

import io.rankmesh.admin.WaitReason;

/** A host takes ranks only if it responds, and is going to stay. */
final class UsableRule implements Rule {
  static final Ruling NO_HOST = new Ruling.No(WaitReason.NO_HOST);

  @Override
  public Ruling check(ServiceRank rank, Host host) {
    return host.isUsable() ? Ruling.YES : NO_HOST;
  }
}
