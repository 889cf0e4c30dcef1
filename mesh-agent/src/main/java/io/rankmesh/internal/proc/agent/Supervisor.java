package io.rankmesh.internal.proc.agent;

import akka.actor.typed.ActorRef;
import akka.actor.typed.ActorRefResolver;
import akka.actor.typed.Behavior;
import akka.actor.typed.javadsl.ActorContext;
import akka.actor.typed.javadsl.Behaviors;
import io.rankmesh.admin.ProcHealth;
import io.rankmesh.internal.proc.ProcAgentCommand;
import io.rankmesh.internal.proc.ProcMode;
import io.rankmesh.internal.proc.ProcSetup;
import io.rankmesh.internal.proc.core.SupervisionEvents;
import io.rankmesh.internal.settings.MeshProps;
import io.rankmesh.internal.time.Timers;
import io.rankmesh.protocol.Ack;
import io.rankmesh.protocol.proc.ActorSupervisionEvent;
import io.rankmesh.protocol.system.ProcSupervisionState;
import io.rankmesh.protocol.system.SystemMessage;
import io.rankmesh.topology.ProcAddress;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * Records and reports what happens to a proc's actors. Events are recorded by the proc and sent to
 * the configured supervisor. A proc that has joined also reports failures to the control plane.
 * This report is delayed briefly, so that a burst of failures needs only one message, and is resent
 * until it is acknowledged.
 */
public final class Supervisor {
  /** Maximum number of failures in one report, so that the report fits into one message. */
  private static final int MAX_REPORTED = 50;

  /** Maximum number of failures that are kept, so that another control plane can receive them. */
  private static final int MAX_KEPT = 1000;

  private final ActorContext<ProcAgentCommand> context;
  private final Timers<ProcAgentCommand> timers;
  private final ProcSetup setup;
  private final SupervisionEvents events;
  private final ProcAgentCommand report = new ProcAgentCommand.ReportDue();
  private final List<ActorSupervisionEvent> failures = new ArrayList<>(); // oldest first
  private int acknowledged; // number of failures that the control plane has received
  private int inFlight;
  private int joins;
  private boolean isStopping;
  private Optional<ActorRef<Ack>> ackReceiver = Optional.empty();

  public Supervisor(
      ActorContext<ProcAgentCommand> context,
      Timers<ProcAgentCommand> timers,
      ProcSetup setup,
      SupervisionEvents events) {
    this.context = context;
    this.timers = timers;
    this.setup = setup;
    this.events = events;
  }

  /**
   * Records and reports an event. Returns false if the configuration neither records events nor
   * names a supervisor. The proc can't continue then.
   */
  public boolean on(ActorSupervisionEvent event, Configuration configuration) {
    if (configuration.records()) {
      events.record(event);
    }
    configuration.supervisor().ifPresent(supervisor -> supervisor.tell(event));
    if (event.isError() && setup.mode() == ProcMode.JOINING && !isStopping) {
      keep(event);
    }
    return configuration.records() || configuration.supervisor().isPresent();
  }

  private void keep(ActorSupervisionEvent failure) {
    if (failures.size() == MAX_KEPT && acknowledged > 0) {
      failures.remove(0);
      acknowledged--;
    }
    if (failures.size() < MAX_KEPT) {
      failures.add(failure);
      if (hasJoined() && failures.size() == acknowledged + 1) {
        timers.startSingleTimer(report, setup.settings().reportDelay());
      }
    }
  }

  /**
   * Reports pending failures at once, as they may have caused the stop. Later ones are not
   * reported.
   */
  void stopping() {
    if (!isStopping && hasJoined() && inFlight == 0 && failures.size() > acknowledged) {
      report();
    }
    isStopping = true;
  }

  public boolean hasJoined() {
    return joins > 0;
  }

  /**
   * Starts reporting to a control plane. After a takeover, the new control plane receives all kept
   * failures again.
   */
  public void joined() {
    joins++;
    timers.cancel(report);
    ackReceiver.ifPresent(context::stop);
    ackReceiver = Optional.empty();
    acknowledged = 0;
    inFlight = 0;
    if (!failures.isEmpty()) {
      report();
    }
  }

  /** Sends the next failures, or those that have not been acknowledged. */
  public void report() {
    if (inFlight == 0) {
      inFlight = Math.min(failures.size() - acknowledged, MAX_REPORTED);
    }
    setup.controlPlane().tell(new SystemMessage.ReportSupervision(state(), ackReceiver()));
    timers.startSingleTimer(report, setup.settings().retryInterval());
  }

  /**
   * Continues with the next failures. Acknowledgements from an earlier control plane are ignored.
   */
  public void onAcknowledged(ProcAgentCommand.ReportAcknowledged ack) {
    if (ack.joins() != joins) {
      return;
    }
    acknowledged += inFlight;
    inFlight = 0;
    if (acknowledged == failures.size()) {
      timers.cancel(report);
    } else {
      report();
    }
  }

  /**
   * Returns the receiver of acknowledgements. Each control plane gets its own receiver, because an
   * acknowledgement does not identify its report.
   */
  private ActorRef<Ack> ackReceiver() {
    if (ackReceiver.isEmpty()) {
      ActorRef<ProcAgentCommand> agent = context.getSelf();
      ProcAgentCommand acknowledged = new ProcAgentCommand.ReportAcknowledged(joins);
      Behavior<Ack> behavior =
          Behaviors.receiveMessage(ack -> {
            agent.tell(acknowledged);
            return Behaviors.same();
          });
      ackReceiver = Optional.of(context.spawnAnonymous(behavior, MeshProps.SAME_AS_PARENT));
    }
    return ackReceiver.get();
  }

  private ProcSupervisionState state() {
    String address =
        ActorRefResolver.get(context.getSystem()).toSerializationFormat(context.getSelf());
    return new ProcSupervisionState(
        setup.proc(),
        setup.incarnation(),
        new ProcAddress(address),
        new ProcHealth.Alive(),
        List.copyOf(failures.subList(acknowledged, acknowledged + inFlight)));
  }
}
