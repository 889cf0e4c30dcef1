package io.rankmesh.protocol.host;

import io.rankmesh.actor.MeshSerializable;
import io.rankmesh.admin.RankOutput;
import io.rankmesh.topology.ProcStart;
import java.util.List;

/**
 * Reply to {@link HostMessage.ReadOutput}. It fits in a frame of Artery.
 *
 * @param subscription the id in the request
 * @param sequence the number in the request
 * @param session identifies the host's state of the subscription. It changes if the host was
 *     restarted or has forgotten the subscription.
 * @param begun the processes whose streams begin with this batch, even if they are still empty
 * @param events in the order in which the host has read them
 * @param isLast whether the client has acknowledged all output after a request to finish
 */
public record OutputBatch(
    long subscription,
    long sequence,
    long session,
    List<ProcStart> begun,
    List<RankOutput> events,
    boolean isLast)
    implements MeshSerializable {
  public OutputBatch {
    begun = List.copyOf(begun);
    events = List.copyOf(events);
  }
}
