package io.rankmesh.internal.controlplane.core.service.rules;

/** Why a rank is to start, move or stop. The purpose selects the {@link Rules} that apply. */
public enum Purpose {
  /** Its move has begun in an earlier plan. */
  CONTINUE,
  /** It needs a host, or an operator wants it on another. */
  START,
  /** It moves to make room for a rank that needs a host. */
  MAKE_ROOM,
  /** It stops to make room for a rank that needs a host. */
  PREEMPT,
  /** It has just been placed, and swaps hosts with another such rank for better zones. */
  SWAP,
  /** Its member can't start, and the fault may be the host's. */
  RESCUE,
  /** Its load hangs, and another host may finish first. */
  OVERTAKE,
  /** It tests a host that is not ready. */
  TRIAL,
  /** It does not serve yet, and improves the balance or the zones. */
  SPREAD,
  /** It improves the balance or the zones, at the cost of a load if it serves. */
  BALANCE,
  /** Like {@link #BALANCE}, but it also tests a host on which starts have failed. */
  PROBE
}
