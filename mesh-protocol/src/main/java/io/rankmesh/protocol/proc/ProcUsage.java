package io.rankmesh.protocol.proc;

import io.rankmesh.actor.MeshSerializable;
import io.rankmesh.admin.Measure;
import java.util.Map;

/**
 * Reply to {@link IntrospectMessage.ReadUsage}.
 *
 * @param values those of HEAP, GC, TRAFFIC and WAIT that are known
 */
public record ProcUsage(Map<Measure, Double> values) implements MeshSerializable {
  public ProcUsage {
    values = Map.copyOf(values);
  }
}
