package io.rankmesh.internal.host;

import io.rankmesh.admin.Signal;
import io.rankmesh.agent.HostAgent;
import io.rankmesh.internal.host.core.Child;
import io.rankmesh.internal.host.core.ChildTable;
import io.rankmesh.internal.subprocess.ChildProcess;
import io.rankmesh.protocol.Ack;
import io.rankmesh.protocol.host.HostMessage.SignalProcs;
import java.io.IOException;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.stream.Collectors;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Sends the signals that clients request: each once to a process, and in the order of their
 * arrival.
 */
public final class ProcSignals {
  private static final Logger LOG = LoggerFactory.getLogger(HostAgent.class);

  /** Number of requests whose repetitions are recognized. */
  private static final int REMEMBERED = 1000;

  private final ChildTable table;
  private final ChildSupervisor children;
  private final Executor blocking;
  private final Set<String> seen = new LinkedHashSet<>();
  private CompletableFuture<Void> sent = CompletableFuture.completedFuture(null);

  /**
   * @param blocking executor for blocking calls
   */
  public ProcSignals(ChildTable table, ChildSupervisor children, Executor blocking) {
    this.table = table;
    this.children = children;
    this.blocking = blocking;
  }

  /** Replies as soon as all signals so far have been sent. */
  public void send(SignalProcs request) {
    if (seen.size() > REMEMBERED) {
      seen.remove(seen.iterator().next());
    }
    if (seen.add(request.id())) {
      table.select(request.world().name(), request.ranks()).stream()
          .filter(child -> child.launch().uid().equals(request.world().uid()))
          .collect(
              Collectors.toMap(
                  Child::sharing, child -> child, (first, other) -> first, LinkedHashMap::new))
          .forEach((procs, child) -> send(child, request.signal()));
    }
    sent.thenRun(() -> request.replyTo().tell(new Ack()));
  }

  private void send(Child child, Signal signal) {
    if (signal == Signal.KILL) {
      children.stopper().kill(child.proc());
    } else if (child.accepts(signal)) {
      children
          .process(child.proc())
          .ifPresent(process -> sent = sent.thenRunAsync(() -> sendNow(process, signal), blocking));
    }
  }

  private static void sendNow(ChildProcess process, Signal signal) {
    try {
      process.signal(signal);
    } catch (IOException e) {
      LOG.warn("{}: SIG{} could not be sent: {}", process, signal, e.getMessage());
    }
  }
}
