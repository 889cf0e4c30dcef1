package io.rankmesh.internal.compute.job;

import static org.assertj.core.api.Assertions.assertThat;

import io.rankmesh.testkit.MeshTest;
import io.rankmesh.testkit.TestMesh;
import java.time.Duration;
import org.junit.jupiter.api.Test;

/** How long a job or map tries to start on a proc that is unavailable. */
@MeshTest(settings = "mesh.tolerated-outage = 1d")
class FailedStartsTest {
  @Test
  void aStartOutlastsAnOutageOfTheControlPlane(TestMesh mesh) {
    assertThat(FailedStarts.patience(mesh.world("slot=1"))).isGreaterThan(Duration.ofDays(1));
  }
}
