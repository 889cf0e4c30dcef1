package io.rankmesh;

import akka.actor.typed.ActorRef;
import akka.actor.typed.javadsl.AskPattern;
import io.rankmesh.admin.Inspection;
import io.rankmesh.admin.ProcLog;
import io.rankmesh.internal.client.ControlPlaneClient;
import io.rankmesh.internal.membership.NodeActors;
import io.rankmesh.protocol.host.HostMessage;
import io.rankmesh.topology.ProcId;
import io.rankmesh.topology.ProcStart;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;

/**
 * The stdout and stderr of one incarnation of a proc. The host that started the proc keeps the most
 * recent lines. A restarted rank has a new output.
 */
public final class ProcOutput {
  private final ControlPlaneClient client;
  private final ProcStart proc;
  private final String node;
  private final ActorRef<HostMessage> host;

  ProcOutput(ControlPlaneClient client, ProcStart proc, String node) {
    this.client = client;
    this.proc = proc;
    this.node = node;
    this.host = NodeActors.hostAgent(client.system(), node);
  }

  public ProcId proc() {
    return proc.proc();
  }

  /**
   * Reads a batch of lines. To continue, pass {@link ProcLog.Lines#next()} to the next call:
   * immediately if more lines are available, or after a pause to follow the output.
   *
   * @param from number of the first line to read, starting at 0. A negative number counts from the
   *     end: -10 starts with the last 10 lines.
   * @return the lines; fails with {@link MeshException} if the host has no output for the proc, or
   *     does not reply within {@code mesh.client.inspect-timeout}
   */
  public CompletableFuture<ProcLog.Lines> read(long from) {
    Duration timeout = client.settings().inspectTimeout();
    return AskPattern.<HostMessage, ProcLog>ask(
            host,
            replyTo -> new HostMessage.ReadLog(proc, from, replyTo),
            timeout,
            client.system().scheduler())
        .<ProcLog.Lines>handle(
            (log, failure) -> {
              if (log instanceof ProcLog.Lines lines) {
                return lines;
              }
              String why =
                  log instanceof ProcLog.None none
                      ? none.why()
                      : Inspection.timeoutText(timeout) + " from its host at " + node;
              throw new MeshException("proc " + proc() + ": " + why);
            })
        .toCompletableFuture();
  }
}
