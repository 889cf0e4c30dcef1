package io.rankmesh.internal.subprocess.environment;

import static org.assertj.core.api.Assertions.assertThat;

import io.rankmesh.protocol.host.ProcessGroup;
import io.rankmesh.protocol.host.ProcessGroup.Rendezvous;
import io.rankmesh.protocol.host.ProcessGroup.RestartCounts;
import io.rankmesh.topology.Rank;
import io.rankmesh.topology.RankSet;
import io.rankmesh.topology.Shape;
import java.util.Map;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Test;

class ProgramEnvironmentTest {
  private static final ProcessGroup TWO_PER_HOST =
      new ProcessGroup(
          new Rendezvous("10.0.0.1", 29_500, 2),
          "run-7",
          5,
          RestartCounts.NONE.restarted(RankSet.range(2, 3)));

  /** Returns the variables of a rank in a world of three. */
  private static Map<String, String> variables(int rank, Map<String, String> ofHost) {
    return new ProgramEnvironment(new Rank(rank), Shape.of(3), 0, TWO_PER_HOST).variables(ofHost);
  }

  @Test
  @DisplayName("a program has the variables by which frameworks detect torchrun")
  void looksLikeTorchrun() {
    assertThat(variables(2, Map.of("TORCHELASTIC_USE_AGENT_STORE", "True")))
        .containsEntry("TORCHELASTIC_RUN_ID", "run-7")
        .containsEntry("TORCHELASTIC_RESTART_COUNT", "1")
        .containsEntry("TORCHELASTIC_MAX_RESTARTS", "5")
        .containsEntry("TORCHELASTIC_USE_AGENT_STORE", "False")
        .containsEntry("ROLE_RANK", "2")
        .containsEntry("ROLE_WORLD_SIZE", "3")
        .containsEntry("GROUP_WORLD_SIZE", "2");
    assertThat(variables(1, Map.of())).containsEntry("TORCHELASTIC_RESTART_COUNT", "0");
  }

  @Test
  @DisplayName("Python prints at once, and ranks that share a host use one thread each")
  void ranksShareTheirHost() {
    assertThat(variables(0, Map.of()))
        .containsEntry("PYTHONUNBUFFERED", "1")
        .containsEntry("OMP_NUM_THREADS", "1");
    assertThat(variables(2, Map.of())).doesNotContainKey("OMP_NUM_THREADS"); // alone on its host
  }

  @Test
  @DisplayName("a program inherits the number of threads and the buffering of its host")
  void theHostsSettingsAreKept() {
    Map<String, String> ofHost = Map.of("PYTHONUNBUFFERED", "", "OMP_NUM_THREADS", "4");

    assertThat(variables(0, ofHost))
        .containsEntry("PYTHONUNBUFFERED", "")
        .doesNotContainKey("OMP_NUM_THREADS");
  }

  @Test
  @DisplayName("on a host that is a task of Slurm, each rank looks like a task of its own")
  void ranksAreSlurmTasks() {
    Map<String, String> ofHost = Map.of("SLURM_PROCID", "5", "SLURM_CPUS_PER_TASK", "8");

    assertThat(variables(/* rank= */ 1, ofHost))
        .containsEntry("SLURM_PROCID", "1")
        .containsEntry("SLURM_NODEID", "0")
        .containsEntry("SLURM_GTIDS", "0,1")
        .containsEntry("SLURM_NTASKS", "3")
        .containsEntry("SLURM_NPROCS", "3")
        .containsEntry("SLURM_STEP_NUM_TASKS", "3")
        .containsEntry("SLURM_NTASKS_PER_NODE", "2")
        .containsEntry("SLURM_TASKS_PER_NODE", "2,1")
        .containsEntry("SLURM_STEP_TASKS_PER_NODE", "2,1")
        .containsEntry("SLURM_CPUS_PER_TASK", "4");
    assertThat(variables(/* rank= */ 2, ofHost))
        .containsEntry("SLURM_PROCID", "2")
        .containsEntry("SLURM_LOCALID", "0")
        .containsEntry("SLURM_NODEID", "1")
        .containsEntry("SLURM_GTIDS", "2")
        .containsEntry("SLURM_CPUS_PER_TASK", "8");
  }

  @Test
  @DisplayName("hosts with equally many ranks are counted in Slurm's short form")
  void slurmCountsRepeat() {
    ProgramEnvironment rank =
        new ProgramEnvironment(new Rank(5), Shape.of(6), /* localRank= */ 1, TWO_PER_HOST);

    assertThat(rank.variables(Map.of("SLURM_PROCID", "0")))
        .containsEntry("SLURM_TASKS_PER_NODE", "2(x3)")
        .containsEntry("SLURM_LOCALID", "1")
        .doesNotContainKey("SLURM_CPUS_PER_TASK");
  }

  @Test
  @DisplayName("Slurm's variables are left alone outside a task, and for a world of one rank")
  void slurmIsLeftAlone() {
    ProgramEnvironment only =
        new ProgramEnvironment(new Rank(0), Shape.of(1), /* localRank= */ 0, TWO_PER_HOST);

    assertThat(only.variables(Map.of("SLURM_PROCID", "5")).keySet())
        .noneMatch(name -> name.startsWith("SLURM_"));
    assertThat(variables(/* rank= */ 1, Map.of("SLURM_JOB_ID", "7")).keySet())
        .noneMatch(name -> name.startsWith("SLURM_"));
  }
}
