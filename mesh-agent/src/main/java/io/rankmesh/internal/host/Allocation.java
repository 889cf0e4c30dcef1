package io.rankmesh.internal.host;

import com.sun.management.OperatingSystemMXBean;
import io.rankmesh.admin.Environment;
import io.rankmesh.internal.host.core.ChildTable;
import io.rankmesh.internal.host.core.MemoryShare;
import io.rankmesh.internal.host.core.SpawnPlanner.Launch;
import io.rankmesh.internal.os.OpenFiles;
import io.rankmesh.internal.shell.JvmOptions;
import io.rankmesh.internal.shell.UserEnvironment;
import java.lang.management.ManagementFactory;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * The memory and open files that a host grants to processes of one world which start together. It
 * grants them to all of these processes or to none.
 *
 * @param heapPercentage the heap of each JVM, in percent of the machine's memory
 * @param jvms the number of JVMs of all worlds, which share the cores
 * @param refusal why the processes don't fit; empty if they do
 */
record Allocation(double heapPercentage, int jvms, Optional<String> refusal) {
  /**
   * Reserves memory and open files for processes that are already in the {@link ChildTable}.
   *
   * @param processes the procs of each process
   */
  static Allocation of(
      List<List<Launch>> processes, ChildTable table, HostSetup setup, boolean hasAllHosts) {
    Launch first = processes.get(0).get(0);
    if (!(first.environment() instanceof Environment.Jvm world)) {
      return new Allocation(0, 0, reserveFiles(processes));
    }
    long totalBytes =
        ManagementFactory.getPlatformMXBean(OperatingSystemMXBean.class).getTotalMemorySize();
    Map<String, String> variables =
        new HashMap<>(JvmOptions.withoutAgents(UserEnvironment.variables()));
    variables.putAll(world.variables());
    Optional<Long> chosen =
        setup
            .settings()
            .jvmCommand(List.of(), setup.procMain())
            .chosenHeap(world.options(), variables, totalBytes);
    MemoryShare share = table.shareMemory(first, hasAllHosts, totalBytes, chosen);
    return new Allocation(
        100.0 * share.heapBytes() / totalBytes,
        table.memoryShares().stream().mapToInt(MemoryShare::jvms).sum(),
        share.shortage().or(() -> reserveFiles(processes)));
  }

  /** Frees the reserved file descriptors of a process that has exited or could not be started. */
  void release(List<Launch> process) {
    if (refusal.isEmpty()) {
      OpenFiles.OF_THIS_JVM.release(files(process));
    }
  }

  private static Optional<String> reserveFiles(List<List<Launch>> processes) {
    return OpenFiles.OF_THIS_JVM.reserve(
        processes.size(), processes.stream().mapToLong(Allocation::files).sum());
  }

  /**
   * Returns how many file descriptors the host needs for a process: stdout, stderr and a spool file
   * per rank. A JVM adds stdin and four Artery connections.
   */
  private static long files(List<Launch> process) {
    return process.size() + (process.get(0).isProgram() ? 2L : 7L);
  }
}
