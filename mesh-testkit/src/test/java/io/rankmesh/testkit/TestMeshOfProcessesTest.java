package io.rankmesh.testkit;

import io.rankmesh.WorldSpec;
import org.junit.jupiter.api.Tag;

/** The same faults of ranks that have their own JVM. */
@Tag("faults")
class TestMeshOfProcessesTest extends TestMeshTest {
  TestMeshOfProcessesTest(TestMesh mesh) {
    super(mesh);
  }

  @Override
  WorldSpec spec(String name) {
    return super.spec(name).withJvmProcs();
  }
}
