package io.rankmesh.internal.controlplane.core.service.rules;

import io.rankmesh.internal.controlplane.core.service.model.Phase;
import io.rankmesh.internal.controlplane.core.service.model.Ruling;
import io.rankmesh.internal.controlplane.core.service.model.ServiceRank;

/** No phase changes the decision of an earlier one that {@linkplain Phase#isFinal is final}. */
final class PhaseRule implements Rule {
  private static final Ruling FINAL = new Ruling.Declined("an earlier phase has decided");

  @Override
  public Ruling mayLeave(ServiceRank rank, Purpose purpose) {
    Phase current = rank.service().cluster().journal().phase();
    return rank.phase().isFinal() && rank.phase() != current ? FINAL : Ruling.YES;
  }
}
