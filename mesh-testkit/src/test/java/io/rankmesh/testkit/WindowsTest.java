package io.rankmesh.testkit;

import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.rankmesh.MeshException;
import io.rankmesh.WorldSpec;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;

/** A host on Windows runs only local procs. */
@EnabledOnOs(OS.WINDOWS)
@MeshTest
class WindowsTest {
  @Test
  void jvmProcsAreRefusedWithTheRemedy(TestMesh mesh) {
    assertRefuses(mesh, WorldSpec.named("jvms").withJvmProcs());
  }

  @Test
  void programsAreRefusedWithTheRemedy(TestMesh mesh) {
    assertRefuses(mesh, WorldSpec.named("programs").withProgram("hostname"));
  }

  private static void assertRefuses(TestMesh mesh, WorldSpec spec) {
    assertThatThrownBy(() -> mesh.world(spec))
        .isInstanceOf(MeshException.class)
        .hasMessageContainingAll("Windows", "use local procs");
  }
}
