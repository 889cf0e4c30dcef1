package io.rankmesh.internal.launch;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.rankmesh.MeshRoles;
import io.rankmesh.topology.HostId;
import java.util.Set;
import org.junit.jupiter.api.Test;

class MeshRolesTest {
  @Test
  void aDedicatedHostIsReadFromItsRoles() {
    HostId host = HostId.parse("hosttrain[3]");
    assertThat(MeshRoles.dedicated(Set.of(MeshRoles.HOST, MeshRoles.dedicated(host))))
        .contains(host);
  }

  @Test
  void aHostWithoutSuchARoleServesAnyWorld() {
    assertThat(MeshRoles.dedicated(Set.of(MeshRoles.HOST, "dc-default"))).isEmpty();
  }

  @Test
  void anInvalidHostRoleIsRefused() {
    assertThatThrownBy(() -> MeshRoles.dedicated(Set.of("mesh-host-id=train[3]")))
        .isInstanceOf(IllegalArgumentException.class)
        .hasMessageContaining("train[3]");
  }
}
