package io.rankmesh.internal.link;

import akka.actor.typed.ActorSystem;
import io.rankmesh.actor.FailureCause;
import io.rankmesh.actor.FailureCause.NoSuchName;
import io.rankmesh.actor.FailureCause.StaleIncarnation;
import io.rankmesh.admin.ProcHealth;
import io.rankmesh.internal.link.core.InboundPort;
import io.rankmesh.internal.link.core.Target;
import io.rankmesh.internal.settings.MeshProps;
import io.rankmesh.topology.PortId;
import io.rankmesh.topology.ProcId;
import java.time.Duration;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;

/** The procs and ports of this node, as the messages to them find them. Thread-safe. */
public final class LocalPorts {
  private final ActorSystem<?> system;
  private final Duration forgetAfter;
  private final Map<ProcId, LinkedProc> procs = new ConcurrentHashMap<>();
  private final Map<PortId, InboundPort> nodePorts = new ConcurrentHashMap<>();

  /** The newest incarnation of each proc that was stopped for a planned restart or move. */
  private final Map<ProcId, Long> handedOver = new ConcurrentHashMap<>();

  LocalPorts(ActorSystem<?> system, Duration forgetAfter) {
    this.system = system;
    this.forgetAfter = forgetAfter;
  }

  /** Registers a proc to receive messages. Replaces an earlier proc of the same name. */
  public void add(LinkedProc proc) {
    procs.put(proc.id(), proc);
  }

  /** Opens a port of the node itself, for messages that are {@link Target#FOR_REPLIES}. */
  public void open(PortId id, InboundPort port) {
    nodePorts.put(id, port);
  }

  /** Unregisters a proc. It receives no further messages. */
  public void remove(LinkedProc proc) {
    procs.remove(proc.id(), proc);
  }

  /**
   * Records the planned stop of a proc, so that later messages to that incarnation are returned
   * with the restart as their reason.
   */
  public void handOver(ProcId proc, long incarnation) {
    handedOver.put(proc, incarnation);
    system
        .scheduler()
        .scheduleOnce(
            forgetAfter, () -> handedOver.remove(proc, incarnation), MeshProps.executor(system));
  }

  /**
   * Returns why a port is not on this node.
   *
   * @param incarnation the intended incarnation of its proc, or {@link Target#ANY_INCARNATION}
   */
  private FailureCause missing(PortId port, long incarnation) {
    ProcId id = port.owner().owner();
    LinkedProc proc = procs.get(id);
    if (proc != null && isIncarnation(proc, incarnation)) {
      return proc.missing(port);
    }
    Long stopped = handedOver.get(id);
    if (stopped != null && incarnation != Target.ANY_INCARNATION && incarnation <= stopped) {
      return new ProcHealth.Restarting().loss(id);
    }
    return proc == null ? new NoSuchName(id) : new StaleIncarnation(proc.incarnation());
  }

  private static boolean isIncarnation(LinkedProc proc, long incarnation) {
    return incarnation == Target.ANY_INCARNATION || incarnation == proc.incarnation().number();
  }

  /** Returns the proc if it runs on this node, otherwise null. */
  public @Nullable LinkedProc local(ProcId proc) {
    return procs.get(proc);
  }

  /** Returns the port for a target. If there is none, returns a port that refuses all messages. */
  public InboundPort find(Target target) {
    PortId port = target.port();
    if (target.isForReplies()) {
      InboundPort own = nodePorts.get(port);
      return own == null ? new InboundPort.Missing(new NoSuchName(port)) : own;
    }
    LinkedProc proc = procs.get(port.owner().owner());
    if (proc == null || !isIncarnation(proc, target.incarnation())) {
      return new InboundPort.Missing(missing(port, target.incarnation()));
    }
    return proc.find(port).orElseGet(() -> new InboundPort.Missing(proc.missing(port)));
  }

  Set<ProcId> procs() {
    return procs.keySet();
  }

  boolean hasHandedOver() {
    return !handedOver.isEmpty();
  }
}
