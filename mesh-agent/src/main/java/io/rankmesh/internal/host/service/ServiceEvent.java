package io.rankmesh.internal.host.service;

import io.rankmesh.internal.proc.service.MemberSetup;
import io.rankmesh.topology.ProcId;
import io.rankmesh.topology.ProcIncarnation;
import io.rankmesh.topology.WorldId;

/** News from another thread, which the host's agent passes to {@link HostedServices}. */
public sealed interface ServiceEvent {

  /** The preparation of a rank has ended, its value has been closed, or either is overdue. */
  record PreparationChanged(ProcId rank) implements ServiceEvent {}

  /** The shards of a service have been listed, or a deletion has ended or is overdue. */
  record DiskChanged(WorldId service) implements ServiceEvent {}

  /** The failed ranks of a service may be tried again. */
  record BackoffEnded(WorldId service) implements ServiceEvent {}

  /** The member of a service has a new state. */
  record MemberChanged(ProcIncarnation proc, MemberSetup.State state) implements ServiceEvent {}
}
