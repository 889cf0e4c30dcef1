package io.rankmesh.internal.compute;

import io.rankmesh.actor.ActorType;
import io.rankmesh.actor.ActorTypeProvider;
import io.rankmesh.internal.compute.closure.CodeServer;
import io.rankmesh.internal.compute.closure.Sessions;
import io.rankmesh.internal.compute.collective.PeerMessage;
import io.rankmesh.internal.compute.job.JobMember;
import io.rankmesh.internal.compute.task.TaskWorker;
import io.rankmesh.internal.wire.MessageCatalog;
import java.util.List;

/** The messages and the actor types of {@code mesh-compute}, which other nodes know by name. */
public final class ComputeCatalog implements MessageCatalog, ActorTypeProvider {
  @Override
  public List<Class<?>> classes() {
    return List.of(
        CodeServer.class, JobMember.class, PeerMessage.class, Sessions.class, TaskWorker.class);
  }

  @Override
  public List<ActorType<?, ?>> actorTypes() {
    return List.of(JobMember.TYPE, TaskWorker.TYPE);
  }
}
