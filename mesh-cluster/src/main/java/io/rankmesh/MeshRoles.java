package io.rankmesh;

import akka.annotation.InternalApi;
import io.rankmesh.topology.HostId;
import java.util.Collection;
import java.util.Optional;

/** The cluster roles that make a node part of a mesh. */
public final class MeshRoles {
  /** The node keeps a copy of the mesh's state. The oldest such node runs the control plane. */
  public static final String SYSTEM = "mesh-system";

  /** The node starts procs. */
  public static final String HOST = "mesh-host";

  /**
   * The node is a JVM proc that had to join the cluster ({@code mesh.proc.cluster-member}).
   *
   * @hidden
   */
  @InternalApi public static final String PROC = "mesh-proc";

  /** The node only uses the mesh. */
  public static final String CLIENT = "mesh-client";

  private static final String DEDICATED_PREFIX = "mesh-host-id=";

  private MeshRoles() {}

  /**
   * Returns the additional role of a host that was started for one world and rank.
   *
   * @hidden
   */
  @InternalApi
  public static String dedicated(HostId host) {
    return DEDICATED_PREFIX + host;
  }

  /**
   * Returns the world and rank for which a host was started; empty if any world may use the host.
   *
   * @throws IllegalArgumentException if the role exists but does not name a host
   * @hidden
   */
  @InternalApi
  public static Optional<HostId> dedicated(Collection<String> roles) {
    return roles.stream()
        .filter(role -> role.startsWith(DEDICATED_PREFIX))
        .findFirst()
        .map(role -> HostId.parse(role.substring(DEDICATED_PREFIX.length())));
  }
}
