package io.rankmesh.internal.controlplane.core.service.rules;

import io.rankmesh.internal.controlplane.core.service.model.Host;
import io.rankmesh.internal.controlplane.core.service.model.Ruling;
import io.rankmesh.internal.controlplane.core.service.model.ServiceRank;

/**
 * The ranks of a host that is not ready are its test. It keeps those that serve, or the test would
 * never end. In an update, it also keeps those that load, and gets no others that serve.
 */
final class TrialRule implements Rule {
  private static final Ruling ON_TRIAL = new Ruling.Declined("a host is not ready");

  @Override
  public Ruling mayLeave(ServiceRank rank, Purpose purpose) {
    boolean isTest =
        rank.isServing() || (rank.state() == ServiceRank.State.LOADING && hasMixedVersions(rank));
    return isTest && !rank.host().report().isReady() ? ON_TRIAL : Ruling.YES;
  }

  @Override
  public Ruling mayTake(ServiceRank rank, Host host, Purpose purpose) {
    return purpose != Purpose.SPREAD && hasMixedVersions(rank) && !host.state().isReady()
        ? ON_TRIAL
        : Ruling.YES;
  }

  private static boolean hasMixedVersions(ServiceRank rank) {
    return rank.service().cluster().state().hasMixedVersions();
  }
}
