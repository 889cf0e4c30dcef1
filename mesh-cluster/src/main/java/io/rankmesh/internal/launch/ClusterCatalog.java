package io.rankmesh.internal.launch;

import io.rankmesh.internal.discovery.Precedence;
import io.rankmesh.internal.discovery.RivalClusters;
import io.rankmesh.internal.downing.DowningActor;
import io.rankmesh.internal.downing.LeaseAgent;
import io.rankmesh.internal.downing.WaitingNode;
import io.rankmesh.internal.membership.ContactList;
import io.rankmesh.internal.membership.ManualDowning;
import io.rankmesh.internal.membership.NodeRevisions;
import io.rankmesh.internal.wire.MessageCatalog;
import java.util.List;

/** The messages of {@code mesh-cluster}. */
public final class ClusterCatalog implements MessageCatalog {
  @Override
  public List<Class<?>> classes() {
    return List.of(
        ContactList.class,
        DowningActor.class,
        LeaseAgent.class,
        ManualDowning.class,
        NodeRevisions.class,
        Precedence.class,
        RivalClusters.class,
        WaitingNode.class);
  }
}
