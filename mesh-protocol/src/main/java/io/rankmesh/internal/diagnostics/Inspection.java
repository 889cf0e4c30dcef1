package io.rankmesh.internal.diagnostics;

import io.rankmesh.admin.ProcSnapshot;
import io.rankmesh.admin.SystemSnapshot;
import io.rankmesh.topology.ProcId;
import java.time.Duration;
import java.util.Map;

/**
 * Reports from the control plane, the hosts and the procs. The reports are collected one after
 * another, so they may be inconsistent: a proc may have exited in between. Hosts and procs that did
 * not reply are missing.
 *
 * @param system the worlds, as known to the control plane
 * @param procs reports from procs; procs known to have exited are not included
 * @param hosts reports from hosts by node address. A report may include procs of other worlds. Idle
 *     hosts are included if all worlds were inspected.
 * @param timeout time that hosts and procs had to reply
 */
public record Inspection(
    SystemSnapshot system,
    Map<ProcId, ProcSnapshot> procs,
    Map<String, HostProcs> hosts,
    Duration timeout) {
  public Inspection {
    procs = Map.copyOf(procs);
    hosts = Map.copyOf(hosts);
  }

  /** Returns the text for a missing report, such as {@code no reply within 2 s}. */
  public String timeoutText() {
    return timeoutText(timeout);
  }

  /** Returns the text for a missing report, given the timeout. */
  public static String timeoutText(Duration timeout) {
    long millis = timeout.toMillis();
    return "no reply within " + (millis % 1000 == 0 ? millis / 1000 + " s" : millis + " ms");
  }
}
