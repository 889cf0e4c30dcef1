package io.rankmesh.internal.host;

import akka.actor.typed.ActorRef;
import akka.actor.typed.javadsl.ActorContext;
import io.rankmesh.internal.host.HostAgent.Command;
import io.rankmesh.internal.host.HostAgent.StopReplySent;
import io.rankmesh.internal.host.core.ChildTable.StopDone;
import io.rankmesh.internal.link.LinkTransport;
import io.rankmesh.protocol.ControlTransport;
import io.rankmesh.protocol.host.HostStopResult;
import java.util.HashMap;
import java.util.Map;

/** The callers that wait for the procs of a world or of the whole host to exit. */
final class StopReplies {
  private final ActorRef<Command> self;
  private final ControlTransport transport;
  private final String node;
  private final ActorRef<Object> controlPlane;
  private final Map<Long, ActorRef<HostStopResult>> callers = new HashMap<>();

  /**
   * @param controlPlane the {@link ControlPlaneBatcher}
   */
  StopReplies(ActorContext<Command> context, String node, ActorRef<Object> controlPlane) {
    this.self = context.getSelf();
    this.transport = LinkTransport.get(context.getSystem());
    this.node = node;
    this.controlPlane = controlPlane;
  }

  void add(long stop, ActorRef<HostStopResult> caller) {
    callers.put(stop, caller);
  }

  /** Replies after the control plane has been notified of the stopped procs. */
  void send(StopDone done) {
    HostStopResult result = HostStopResult.of(node, done.exited());
    ActorRef<HostStopResult> caller = callers.get(done.stop());
    controlPlane.tell(
        new ControlPlaneBatcher.AfterReports(
            () ->
                transport
                    .send(caller, result)
                    .whenComplete((sent, failure) -> self.tell(new StopReplySent(done.stop())))));
  }

  void onSent(StopReplySent sent) {
    callers.remove(sent.stop());
  }

  boolean isEmpty() {
    return callers.isEmpty();
  }
}
