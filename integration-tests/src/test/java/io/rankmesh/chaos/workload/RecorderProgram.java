package io.rankmesh.chaos.workload;

import io.rankmesh.chaos.fact.FactLog;
import io.rankmesh.internal.subprocess.environment.ProcEnvironment;

/**
 * A program that records that it runs, in the format of {@link FactLog}. It is written in Python,
 * because a shell can't read the monotonic clock. Even ranks ignore SIGTERM.
 */
final class RecorderProgram {
  static final String SOURCE =
      """
      import os, signal, time
      run, proc, rank, start, uid = (os.environ[name] for name in ("%s", "%s", "%s", "%s", "%s"))
      if not int(rank) & 1:
          signal.signal(signal.SIGTERM, signal.SIG_IGN)
      pid = os.getpid()
      instance = f"{proc}~{pid}.{start}"
      log = open(f"{run}/facts/{pid}.log", "ab", buffering=0)

      def record(*fact):
          words = (time.monotonic_ns(), time.time_ns() // 1000, pid, *fact)
          log.write(("\\t".join(map(str, words)) + "\\n").encode())

      record("ProcessStarted", proc, start)
      record("Started", instance, proc, start, uid)
      while True:
          time.sleep(0.15)
          record("Beat", instance)
      """
          .formatted(
              FactLog.DIRECTORY,
              ProcEnvironment.PROC_ID,
              ProcEnvironment.RANK,
              ProcEnvironment.INCARNATION,
              ProcEnvironment.HOST_UID);

  private RecorderProgram() {}
}
