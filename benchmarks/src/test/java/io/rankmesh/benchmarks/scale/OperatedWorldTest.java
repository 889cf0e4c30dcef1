package io.rankmesh.benchmarks.scale;

import static org.assertj.core.api.Assertions.assertThat;

import io.rankmesh.protocol.system.Generation;
import io.rankmesh.protocol.system.Progress;
import io.rankmesh.topology.RankSet;
import org.junit.jupiter.api.Test;

class OperatedWorldTest {
  private final OperatedWorld world = OperatedWorld.live(new Fleet(32), true);

  @Test
  void isLiveAgainAfterEachChange() {
    for (int rank = 0; rank < 32; rank += 5) {
      world.crash(rank);
      world.move(rank);
      world.drainHostOf(rank);
    }

    assertThat(world.snapshot().get(0).status()).hasToString("LIVE");
    assertThat(world.snapshot().get(0).procs()).hasSize(32);
    assertThat(world.records()).isNotEmpty();
  }

  @Test
  void restartsAllRanksWithAnExitAndAJoinEach() {
    Generation restart = world.restartAll();

    for (int report = 0; report < 64; report++) {
      assertThat(world.progress(restart)).isInstanceOf(Progress.Pending.class);
      world.nextReport();
    }

    assertThat(world.progress(restart)).isEqualTo(new Progress.Reached(RankSet.range(0, 32)));
  }
}
