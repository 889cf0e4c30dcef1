package io.rankmesh.internal.subprocess.environment;

import io.rankmesh.protocol.host.ProcessGroup;
import io.rankmesh.protocol.host.ProcessGroup.Rendezvous;
import io.rankmesh.topology.Rank;
import io.rankmesh.topology.Shape;
import java.util.HashMap;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/**
 * The environment variables from which the programs of a process group learn their rank, as {@code
 * torchrun} sets them, and under Slurm also as {@code srun} does.
 *
 * @param localRank from 0; no other running proc of the world has this local rank on its host
 */
public record ProgramEnvironment(Rank rank, Shape shape, int localRank, ProcessGroup group) {
  private static final String THREADS = "OMP_NUM_THREADS";
  private static final String CPUS = "SLURM_CPUS_PER_TASK";

  /**
   * Returns the variables to set.
   *
   * @param ofHost the variables of the host, which a program inherits
   */
  public Map<String, String> variables(Map<String, String> ofHost) {
    Rendezvous rendezvous = group.rendezvous();
    int perHost = rendezvous.procsPerHost();
    int hostRank = rank.value() / perHost;
    int localSize = Math.min(perHost, shape.size() - hostRank * perHost);
    Map<String, String> variables = new HashMap<>();
    variables.put("RANK", rank.toString());
    variables.put("WORLD_SIZE", Integer.toString(shape.size()));
    variables.put("LOCAL_RANK", Integer.toString(localRank));
    variables.put("LOCAL_WORLD_SIZE", Integer.toString(localSize));
    variables.put("GROUP_RANK", Integer.toString(hostRank));
    variables.put("GROUP_WORLD_SIZE", Integer.toString((shape.size() - 1) / perHost + 1));
    variables.put("ROLE_NAME", "default");
    variables.put("ROLE_RANK", rank.toString());
    variables.put("ROLE_WORLD_SIZE", Integer.toString(shape.size()));
    variables.put("MASTER_ADDR", rendezvous.address());
    variables.put("MASTER_PORT", Integer.toString(rendezvous.port()));
    variables.put("TORCHELASTIC_RUN_ID", group.runId());
    variables.put(
        "TORCHELASTIC_RESTART_COUNT", Integer.toString(group.restarts().of(rank.value())));
    variables.put("TORCHELASTIC_MAX_RESTARTS", Integer.toString(group.maxRestarts()));
    // Make rank 0 serve PyTorch's rendezvous store. With "True" inherited from an outer torchrun,
    // all ranks would wait for a store that nobody starts.
    variables.put("TORCHELASTIC_USE_AGENT_STORE", "False");
    // Python flushes output to a pipe only every 8 KiB, or on exit.
    variables.put("PYTHONUNBUFFERED", ofHost.getOrDefault("PYTHONUNBUFFERED", "1"));
    if (localSize > 1 && !ofHost.containsKey(THREADS)) {
      variables.put(THREADS, "1"); // by default, each rank would use all CPUs
    }
    // A single rank may well stand for the task, as in `srun mesh run -- program`.
    if (ofHost.containsKey("SLURM_PROCID") && shape.size() > 1) {
      variables.putAll(ofSlurmTask(hostRank, localSize));
      String cpus = ofHost.getOrDefault(CPUS, "");
      if (cpus.matches("[0-9]{1,9}")) {
        variables.put(CPUS, Integer.toString(Math.max(1, Integer.parseInt(cpus) / localSize)));
      }
    }
    return variables;
  }

  /** Replaces what describes the host's task, for which each of its ranks would take itself. */
  private Map<String, String> ofSlurmTask(int hostRank, int localSize) {
    int perHost = Math.min(group.rendezvous().procsPerHost(), shape.size());
    int fullHosts = shape.size() / perHost;
    int rest = shape.size() % perHost;
    String size = Integer.toString(shape.size());
    String counts =
        perHost + (fullHosts > 1 ? "(x" + fullHosts + ")" : "") + (rest > 0 ? "," + rest : "");
    String ranksOfHost =
        IntStream.range(0, localSize)
            .mapToObj(local -> Integer.toString(hostRank * perHost + local))
            .collect(Collectors.joining(","));
    return Map.of(
        "SLURM_PROCID", rank.toString(),
        "SLURM_LOCALID", Integer.toString(localRank),
        "SLURM_NODEID", Integer.toString(hostRank),
        "SLURM_GTIDS", ranksOfHost,
        "SLURM_NTASKS", size,
        "SLURM_NPROCS", size,
        "SLURM_STEP_NUM_TASKS", size,
        "SLURM_NTASKS_PER_NODE", Integer.toString(perHost),
        "SLURM_TASKS_PER_NODE", counts,
        "SLURM_STEP_TASKS_PER_NODE", counts);
  }
}
