package io.rankmesh.internal.process;

import io.rankmesh.internal.process.output.OutputLog;
import io.rankmesh.topology.ProcId;

/** The proc that a process belongs to. A spare process gets its proc later. Thread-safe. */
final class ProcessOwner {
  private ProcId proc;
  private OutputLog log;

  /**
   * @param log stores the output of the process
   */
  ProcessOwner(ProcId proc, OutputLog log) {
    this.proc = proc;
    this.log = log;
  }

  synchronized void change(ProcId newProc, OutputLog newLog) {
    proc = newProc;
    log = newLog;
  }

  synchronized ProcId proc() {
    return proc;
  }

  synchronized OutputLog log() {
    return log;
  }
}
