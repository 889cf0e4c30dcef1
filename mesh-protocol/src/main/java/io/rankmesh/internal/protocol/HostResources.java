package io.rankmesh.internal.protocol;

import com.fasterxml.jackson.annotation.JsonTypeName;
import java.util.Optional;

/**
 * What a host offers to the ranks of services.
 *
 * @param zone the hosts of one zone may fail together
 * @param capacityBytes the memory for the ranks of all services
 */
@JsonTypeName("host-resources")
public record HostResources(Optional<String> zone, long capacityBytes) {
  /** The resources of a host that takes only ranks without a declared size. */
  public static final HostResources NONE = new HostResources(Optional.empty(), 0);
}
