package io.rankmesh.examples.sieve;

import static org.assertj.core.api.Assertions.assertThat;

import io.rankmesh.World;
import io.rankmesh.admin.ShutdownReport;
import io.rankmesh.admin.SnapshotFilter;
import io.rankmesh.testing.Waiting;
import io.rankmesh.testkit.MeshTest;
import io.rankmesh.testkit.TestMesh;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

@MeshTest
class PrimeSieveTest {
  @ParameterizedTest
  @DisplayName("SH-5, RT-5, SA-16: a sieve that grows over ranks finds the primes, and stops fully")
  @CsvSource({"1, 3, 2", "2, 3, 3", "25, 4, 97", "40, 1, 173"})
  void findsThePrimesAndStopsWithItsWorld(int count, int ranks, int last, TestMesh mesh) {
    World world = mesh.world("slot=" + ranks);

    assertThat(PrimeSieve.findPrimes(world, count)).hasSize(count).isSorted().endsWith(last);

    ShutdownReport report = Waiting.get(world.stop());
    assertThat(report.actorsStopped()).hasSize(count);
    assertThat(report.unresponsive()).isEmpty();
    assertThat(Waiting.get(mesh.mesh().snapshot(SnapshotFilter.all())).worlds()).isEmpty();
  }
}
