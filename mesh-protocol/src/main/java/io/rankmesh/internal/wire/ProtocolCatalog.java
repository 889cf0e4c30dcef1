package io.rankmesh.internal.wire;

import io.rankmesh.admin.ProcSnapshot;
import io.rankmesh.admin.SystemSnapshot;
import io.rankmesh.admin.WorldEvent;
import io.rankmesh.internal.diagnostics.HostProcs;
import io.rankmesh.internal.diagnostics.MeshLinks;
import io.rankmesh.internal.diagnostics.WorldStacks;
import io.rankmesh.internal.diagnostics.WorldTimeline;
import io.rankmesh.internal.protocol.AskCancelled;
import io.rankmesh.internal.protocol.AskFailure;
import io.rankmesh.internal.protocol.Change;
import io.rankmesh.internal.protocol.ChangeReply;
import io.rankmesh.internal.protocol.CodeMessage;
import io.rankmesh.internal.protocol.EndpointState;
import io.rankmesh.internal.protocol.FindPortReply;
import io.rankmesh.internal.protocol.HistoryReply;
import io.rankmesh.internal.protocol.HostNode;
import io.rankmesh.internal.protocol.JoinLocalReply;
import io.rankmesh.internal.protocol.Notification;
import io.rankmesh.internal.protocol.OutputBatch;
import io.rankmesh.internal.protocol.StoreMessage;
import io.rankmesh.internal.protocol.WorldComparison;
import io.rankmesh.internal.protocol.WorldRecord;
import io.rankmesh.internal.protocol.WorldUpdate;
import io.rankmesh.protocol.Ack;
import io.rankmesh.protocol.host.HostMessage;
import io.rankmesh.protocol.host.HostStopResult;
import io.rankmesh.protocol.proc.ActorSupervisionEvent;
import io.rankmesh.protocol.proc.IntrospectMessage;
import io.rankmesh.protocol.proc.MailboxAdminMessage;
import io.rankmesh.protocol.proc.MeshAgentMessage;
import io.rankmesh.protocol.proc.ProcMessage;
import io.rankmesh.protocol.proc.ProcStopResult;
import io.rankmesh.protocol.proc.ResourceMessage;
import io.rankmesh.protocol.system.HostReport;
import io.rankmesh.protocol.system.JoinReply;
import io.rankmesh.protocol.system.StopReply;
import io.rankmesh.protocol.system.SystemMessage;
import io.rankmesh.protocol.system.UpsertWorldReply;
import io.rankmesh.protocol.system.WorldSupervisionReply;
import java.util.List;

/** The messages of {@code mesh-protocol}. */
public final class ProtocolCatalog implements MessageCatalog {
  @Override
  public List<Class<?>> classes() {
    return List.of(
        Ack.class,
        ActorSupervisionEvent.class,
        AskCancelled.class,
        AskFailure.class,
        Change.class,
        ChangeReply.class,
        CodeMessage.class,
        EndpointState.class,
        FindPortReply.class,
        HistoryReply.class,
        HostMessage.class,
        HostNode.class,
        HostProcs.class,
        HostReport.class,
        HostStopResult.class,
        IntrospectMessage.class,
        JoinLocalReply.class,
        JoinReply.class,
        MailboxAdminMessage.class,
        MeshAgentMessage.class,
        MeshLinks.class,
        Notification.class,
        OutputBatch.class,
        ProcMessage.class,
        ProcSnapshot.class,
        ProcStopResult.class,
        ResourceMessage.class,
        StopReply.class,
        StoreMessage.class,
        SystemMessage.class,
        SystemSnapshot.class,
        UpsertWorldReply.class,
        WorldComparison.class,
        WorldEvent.class,
        WorldRecord.class,
        WorldStacks.class,
        WorldSupervisionReply.class,
        WorldTimeline.class,
        WorldUpdate.class);
  }
}
