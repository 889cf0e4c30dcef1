package io.rankmesh.internal.protocol;

import com.fasterxml.jackson.annotation.JsonTypeName;
import io.rankmesh.admin.RankOutput;
import io.rankmesh.protocol.ProtocolMessage;
import io.rankmesh.protocol.host.HostMessage;
import io.rankmesh.topology.ProcIncarnation;
import java.util.List;

/**
 * The next part of the output of a host's procs, in reply to {@link HostMessage.ReadOutput}. It
 * fits in one Artery frame.
 *
 * @param subscription the id in the request
 * @param sequence the number in the request
 * @param session identifies the host's state of the subscription. It changes if the host was
 *     restarted or has forgotten the subscription.
 * @param begun the processes whose streams begin with this batch, even if they are still empty
 * @param events in the order in which the host has read them
 * @param isLast whether the client has acknowledged all output after a request to finish
 */
@JsonTypeName("output-batch")
public record OutputBatch(
    long subscription,
    long sequence,
    long session,
    List<ProcIncarnation> begun,
    List<RankOutput> events,
    boolean isLast)
    implements ProtocolMessage {
  public OutputBatch {
    begun = List.copyOf(begun);
    events = List.copyOf(events);
  }
}
