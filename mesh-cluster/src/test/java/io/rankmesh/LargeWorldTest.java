package io.rankmesh;

import static io.rankmesh.testing.Waiting.get;
import static org.assertj.core.api.Assertions.assertThat;

import io.rankmesh.admin.ProcInfo;
import io.rankmesh.admin.ShutdownReport;
import io.rankmesh.admin.SnapshotFilter;
import io.rankmesh.admin.WorldSnapshot;
import java.util.List;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** A flood of joins and stops from two hosts. */
@Tag("faults")
class LargeWorldTest {
  private static final int PROCS = 20_000;

  @Test
  @Tag("nightly")
  @DisplayName("SA-7, SA-16: a world of 20,000 procs becomes LIVE and stops completely")
  void startsAndStopsTwentyThousandProcs() {
    try (Nodes nodes = new Nodes()) {
      var control = nodes.control();
      Nodes.join(control, nodes.host("hostmany[0]"), nodes.host("hostmany[1]"));
      comeAndGo(Mesh.get(control), WorldSpec.named("many").withShape("host=2,slot=" + PROCS / 2));
    }
  }

  private static void comeAndGo(Mesh mesh, WorldSpec spec) {
    int size = spec.shape().size();
    World world = get(mesh.createWorld(spec));
    List<WorldSnapshot> seen = get(mesh.snapshot(SnapshotFilter.all())).worlds();
    assertThat(seen).hasSize(1);
    assertThat(seen.get(0).procs())
        .extracting(ProcInfo::proc)
        .hasSize(size)
        .doesNotHaveDuplicates();

    ShutdownReport outcome = get(world.stop());

    assertThat(outcome.unresponsive()).isEmpty();
    assertThat(outcome.stopped()).hasSize(size).doesNotHaveDuplicates();
    assertThat(get(mesh.snapshot(SnapshotFilter.all())).worlds()).isEmpty();
  }
}
