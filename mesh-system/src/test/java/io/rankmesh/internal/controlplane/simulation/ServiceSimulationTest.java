package io.rankmesh.internal.controlplane.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.stream.LongStream;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Checks the promises of services under random faults. See {@link Seeds}. */
class ServiceSimulationTest {

  @Test
  @DisplayName(
      "SA-26, SA-32, SA-35, SA-36, SA-45, SA-47: services keep their promises at each step, and settle")
  void servicesMoveAndSettle() {
    Seeds.run(Seeds.selectedOr(LongStream.range(0, 40)), ServiceSimulation::new);
  }

  /**
   * These seeds have shown the leave of a node that was gone, a stop that had waited for the store,
   * a service that started beside its stuck member, a value that outlived its stopped service, a
   * trial that a rebalance kept undoing, a return timeout that began again, a leaving node that
   * gave up a shard whose room was coming, the spread of lasting faults, and errors of the model. A
   * change of the model changes their histories, so each fault also has a test of its own.
   */
  @ParameterizedTest
  @ValueSource(
      longs = {
        91_700_254,
        5152,
        5285,
        5290,
        5388,
        129,
        114,
        47,
        1271,
        1474,
        1526,
        1610,
        1736,
        338,
        810_008_390,
        920_007_075,
        920_007_964,
        920_008_946,
        920_009_312,
        617,
        1241,
        1494,
        3040,
        3110,
        116_000_872,
        116_102_367,
        116_102_545,
        116_106_496,
        118_003_327,
        118_003_796,
        1_919_115_663,
        770_130_887_098L,
        927_882_377_722L,
        657_145_786_017L,
        657_145_786_478L,
        930_000_000_186L,
        930_000_000_608L,
        950_000_002_257L,
        960_000_008_159L,
        271_000_000_013L,
        275_000_002_547L,
        275_000_002_642L,
        275_000_004_055L
      })
  void aSeedThatHasOnceFailedPasses(long seed) {
    Seeds.run(LongStream.of(seed), ServiceSimulation::new);
  }

  @Test
  @Tag("faults")
  @DisplayName(
      "SA-26, SA-32, SA-35, SA-36: the same holds in further histories, which include every event")
  void servicesMoveAndSettleInFurtherHistories() {
    assertThat(Seeds.run(LongStream.range(40, 500), ServiceSimulation::new))
        .contains("prepared switch", "replica switch", "preparation failed")
        .contains(
            "load hangs", "preparation discarded", "member failed", "member stuck", "member hangs")
        .contains("target vanishes", "source vanishes", "control plane vanishes")
        .contains("LEAVING with consent", "LEAVING after a timeout", "GONE after a timeout")
        .contains("Restart accepted", "Move accepted", "Drain accepted", "takeover timed out")
        .contains("service stopped", "write waits for a member", "KEEP_MAJORITY downs all")
        .contains("KEEP_MAJORITY keeps a side", "KEEP_OLDEST keeps a side")
        .contains("LEASE_MAJORITY keeps a side", "load overdue", "replica evicted")
        .contains("BrokenShard", "FullDisk", "StuckCall", "call stuck", "disk full")
        .contains("spare copy deleted", "loads of a lasting fault counted")
        .contains(
            "replicas set", "replicas declared", "replica given up", "loads of a resize counted")
        .contains("host of a resize vanishes", "control plane of a resize vanishes")
        .contains("loads counted", "ends COMPLETE", "ends UNDER_REPLICATED", "ends DOWN")
        .contains(
            "replica suspended",
            "replica waits for its node",
            "files deleted",
            "deletion expired",
            "cold loads counted");
  }

  @Test
  @Tag("nightly")
  @DisplayName("SA-26, SA-32, SA-35, SA-36: the same holds for new seeds")
  void servicesMoveAndSettleInNewHistories() {
    Seeds.run(Seeds.fresh(10_000), ServiceSimulation::new);
  }
}
