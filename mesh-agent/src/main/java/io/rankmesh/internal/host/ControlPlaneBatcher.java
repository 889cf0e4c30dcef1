package io.rankmesh.internal.host;

import akka.actor.typed.ActorRef;
import akka.actor.typed.ActorRefResolver;
import akka.actor.typed.Behavior;
import akka.actor.typed.javadsl.ActorContext;
import akka.actor.typed.javadsl.AskPattern;
import akka.actor.typed.javadsl.Behaviors;
import io.rankmesh.internal.concurrent.Background;
import io.rankmesh.internal.proc.EpochGuard;
import io.rankmesh.internal.protocol.JoinLocalReply;
import io.rankmesh.internal.protocol.MessageAdapters;
import io.rankmesh.internal.settings.MeshProps;
import io.rankmesh.internal.time.Timers;
import io.rankmesh.protocol.Ack;
import io.rankmesh.protocol.Epoch;
import io.rankmesh.protocol.Refusal;
import io.rankmesh.protocol.proc.ProcStopResult;
import io.rankmesh.protocol.system.HostReport;
import io.rankmesh.protocol.system.JoinReply;
import io.rankmesh.protocol.system.SystemMessage;
import io.rankmesh.protocol.system.SystemMessage.Join;
import io.rankmesh.protocol.system.SystemMessage.JoinLocal;
import io.rankmesh.topology.ProcAddress;
import io.rankmesh.topology.ProcId;
import io.rankmesh.topology.ProcIncarnation;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * Forwards the messages of a host and its LOCAL procs to the control plane. Tens of thousands of
 * procs can start, join and stop at the same time. The resulting messages are therefore collected
 * for a short time and combined into a few. All other messages are forwarded unchanged.
 */
public final class ControlPlaneBatcher {
  static final Duration PAUSE = Duration.ofMillis(20);

  /** Maximum time to wait for acknowledgements from the control plane. */
  private static final Duration ACK_TIMEOUT = Duration.ofSeconds(2);

  /** Time after which joins without a reply are resent if the procs retry them. */
  private static final Duration JOIN_TIMEOUT = Duration.ofSeconds(3);

  private final HostSetup setup;
  private final Timers<Command> timers;
  private final ActorContext<Command> context;
  private final MessageBatch batch;
  private final EpochGuard epochs = new EpochGuard();
  private final Map<ProcId, Join> joining = new HashMap<>();
  private final List<Runnable> afterReports = new ArrayList<>();
  private int unacknowledged;
  private int sentAtOnce;

  public sealed interface Command {}

  private record Forward(SystemMessage message) implements Command {}

  private record Stopped(ProcStopResult result) implements Command {}

  private record JoinReplied(JoinLocalReply reply) implements Command {}

  private record StopsAcknowledged() implements Command {}

  /** Another control plane has taken over. */
  public record TakenOver(Epoch epoch) implements Command {}

  /** The host has left its mesh, so the epochs of that mesh must be forgotten. */
  public record MeshChanged() implements Command {}

  /**
   * Runs the task, on this actor's thread, after the control plane has acknowledged all stopped
   * procs or the wait for its acknowledgement has expired.
   */
  record AfterReports(Runnable task) implements Command {}

  private record PauseExpired() implements Command {}

  /** The control plane has acknowledged a report, or has not replied in time. */
  private record ReportAcknowledged(HostReport.ExitReport report, boolean isAcknowledged)
      implements Command {}

  private record AckTimeout() implements Command {}

  /** Timer that is active while a reply to joins is expected. */
  private record JoinsPending() implements Command {}

  /**
   * The references of a batcher.
   *
   * @param controlPlane stands in for the control plane
   * @param stopResults receives the stop results of LOCAL procs
   */
  public record Refs(
      ActorRef<Command> commands,
      ActorRef<SystemMessage> controlPlane,
      ActorRef<ProcStopResult> stopResults) {}

  private ControlPlaneBatcher(
      ActorContext<Command> context,
      MessageAdapters<Command> adapters,
      Timers<Command> timers,
      HostSetup setup,
      ActorRef<?> hostAgent) {
    this.context = context;
    this.setup = setup;
    this.timers = timers;
    String address = ActorRefResolver.get(context.getSystem()).toSerializationFormat(hostAgent);
    ProcAddress withoutUid = new ProcAddress(address.substring(0, address.indexOf('#')));
    this.batch =
        new MessageBatch(
            setup,
            withoutUid,
            adapters.add(context.getSelf(), JoinLocalReply.class, JoinReplied::new),
            adapters.add(context.getSelf(), Ack.class, ack -> new StopsAcknowledged()));
  }

  /**
   * Starts the batcher of a host.
   *
   * @param hostAgent the parent of the batcher and of the agents of LOCAL procs
   */
  public static Refs spawn(ActorContext<?> hostAgent, HostSetup setup) {
    MessageAdapters<Command> adapters = new MessageAdapters<>();
    ActorRef<?> parent = hostAgent.getSelf();
    Behavior<Command> behavior =
        Behaviors.setup(context ->
            Timers.withTimers(timers ->
                new ControlPlaneBatcher(context, adapters, timers, setup, parent).running()));
    ActorRef<Command> batcher =
        hostAgent.spawn(adapters.around(behavior), "control-plane-batcher", MeshProps.AGENT);
    return new Refs(
        batcher,
        adapters.add(batcher, SystemMessage.class, Forward::new),
        adapters.add(batcher, ProcStopResult.class, Stopped::new));
  }

  private Behavior<Command> running() {
    return Behaviors.receive(Command.class)
        .onMessage(Forward.class, forward -> onForward(forward.message()))
        .onMessage(Stopped.class, stopped -> collect(stopped.result()))
        .onMessage(AfterReports.class, this::onAfterReports)
        .onMessage(TakenOver.class, this::onTakenOver)
        .onMessage(MeshChanged.class, changed -> onMeshChanged())
        .onMessage(JoinReplied.class, replied -> onJoinReply(replied.reply()))
        .onMessage(StopsAcknowledged.class, ack -> onAcknowledged(unacknowledged - 1))
        .onMessage(AckTimeout.class, timeout -> onAcknowledged(0))
        .onMessage(ReportAcknowledged.class, this::onReportAcknowledged)
        .onMessage(PauseExpired.class, expired -> onPauseExpired())
        .onMessage(JoinsPending.class, expired -> Behaviors.same())
        .build();
  }

  private Behavior<Command> onForward(SystemMessage message) {
    return switch (message) {
      case Join join -> onJoin(join);
      case HostReport.ProcStarted started -> onProcStarted(started);
      case HostReport.ProcExited exited -> onProcExited(exited);
      case HostReport.ProcsExited exited -> onProcsExited(exited);
      default -> forward(message);
    };
  }

  private Behavior<Command> forward(SystemMessage message) {
    setup.controlPlane().tell(message);
    return Behaviors.same();
  }

  /**
   * Batches the start report of a LOCAL proc. Forwards other reports, which differ in their process
   * IDs.
   */
  private Behavior<Command> onProcStarted(HostReport.ProcStarted started) {
    return started.pid() == setup.pid() ? collect(started) : forward(started);
  }

  private Behavior<Command> onProcExited(HostReport.ProcExited exited) {
    forget(exited.proc(), exited.incarnation());
    return collect(exited);
  }

  private Behavior<Command> onProcsExited(HostReport.ProcsExited exited) {
    exited.procs().stream().forEach(proc -> forget(proc.id(), proc.incarnation()));
    send();
    sendUntilAcknowledged(exited);
    return Behaviors.same();
  }

  /**
   * Collects a join unless the same join is already in progress. A proc retries its join after a
   * short interval, but the reply takes longer when many procs join.
   */
  private Behavior<Command> onJoin(Join join) {
    if (join.pid() != setup.pid()) {
      return forward(join); // only the joins of LOCAL procs are batched
    }
    boolean isPending = join.equals(joining.put(join.proc(), join));
    return isPending && timers.isTimerActive(JoinsPending.class) ? Behaviors.same() : collect(join);
  }

  /**
   * Allows joins that were sent to the older control plane to be resent when the procs retry them.
   */
  private Behavior<Command> onTakenOver(TakenOver takeover) {
    epochs.observe(takeover.epoch());
    timers.cancel(JoinsPending.class);
    return Behaviors.same();
  }

  private Behavior<Command> onMeshChanged() {
    epochs.reset();
    return Behaviors.same();
  }

  /**
   * Sends the first few messages immediately. Later messages wait until the pause has expired or
   * the batch is full.
   */
  private Behavior<Command> collect(Object message) {
    batch.add(message);
    if (sentAtOnce < MessageBatch.FEW) {
      sentAtOnce++;
      send();
    } else if (batch.isFull()) {
      send();
    }
    return Behaviors.same();
  }

  private Behavior<Command> onPauseExpired() {
    sentAtOnce = 0;
    send();
    return Behaviors.same();
  }

  private Behavior<Command> onAfterReports(AfterReports after) {
    afterReports.add(after.task());
    send();
    return onAcknowledged(unacknowledged);
  }

  /** Sets the number of outstanding acknowledgements. Runs the waiting tasks if none is left. */
  private Behavior<Command> onAcknowledged(int left) {
    unacknowledged = Math.max(0, left);
    if (unacknowledged == 0) {
      timers.cancel(AckTimeout.class);
      afterReports.forEach(Runnable::run);
      afterReports.clear();
    }
    return Behaviors.same();
  }

  private void send() {
    List<SystemMessage> messages = batch.takeMessages();
    for (SystemMessage message : messages) {
      if (message instanceof HostReport.ExitReport exit) {
        sendUntilAcknowledged(exit);
        continue;
      }
      setup.controlPlane().tell(message);
      switch (message) {
        case Join one -> {
          joining.remove(one.proc()); // the control plane replies to the proc directly
        }
        case JoinLocal _ ->
            timers.startSingleTimer(JoinsPending.class, new JoinsPending(), JOIN_TIMEOUT);
        case HostReport.ProcsStopped _ -> {
          unacknowledged++;
          timers.startSingleTimer(AckTimeout.class, new AckTimeout(), ACK_TIMEOUT);
        }
        default -> {}
      }
    }
    if (!messages.isEmpty() && !timers.isTimerActive(PauseExpired.class)) {
      timers.startSingleTimer(PauseExpired.class, new PauseExpired(), PAUSE);
    }
  }

  /**
   * Resends the report of an exit until it is acknowledged, because the control plane would not
   * notice its loss.
   */
  private void sendUntilAcknowledged(HostReport.ExitReport report) {
    context.pipeToSelf(
        Background.fromAkka(
            AskPattern.<SystemMessage, Ack>ask(
                setup.controlPlane(),
                replyTo -> new HostReport.AckRequested(report, replyTo),
                setup.procSettings().retryInterval(),
                context.getSystem().scheduler())),
        (ack, silence) -> new ReportAcknowledged(report, silence == null));
  }

  private Behavior<Command> onReportAcknowledged(ReportAcknowledged acknowledged) {
    if (!acknowledged.isAcknowledged()) {
      sendUntilAcknowledged(acknowledged.report());
    }
    return Behaviors.same();
  }

  private Behavior<Command> onJoinReply(JoinLocalReply reply) {
    if (epochs.isStale(reply.epoch())) {
      context
          .getLog()
          .warn("a reply to joins of LOCAL procs is ignored: {}", epochs.whyStale(reply.epoch()));
      return Behaviors.same();
    }
    epochs.observe(reply.epoch());
    reply.joined().stream()
        .forEach(proc -> sendReply(proc, new JoinReply.Joined(proc.id(), reply.epoch())));
    reply
        .why()
        .ifPresent(why ->
            reply.refused().stream()
                .forEach(proc -> sendReply(proc, refused(proc, why, reply.epoch()))));
    return Behaviors.same();
  }

  private static JoinReply refused(ProcIncarnation proc, Refusal why, Epoch epoch) {
    Refusal own = new Refusal("proc " + proc.id(), why.reason(), why.next());
    return new JoinReply.Refused(own, epoch);
  }

  /**
   * Forwards the control plane's reply to a proc's request to join. Ignores the reply if the proc
   * already has one, or has restarted since it asked.
   */
  private void sendReply(ProcIncarnation proc, JoinReply reply) {
    forget(proc.id(), proc.incarnation()).ifPresent(join -> join.replyTo().tell(reply));
  }

  private Optional<Join> forget(ProcId proc, long incarnation) {
    Optional<Join> join =
        Optional.ofNullable(joining.get(proc)).filter(j -> j.incarnation().number() == incarnation);
    join.ifPresent(j -> joining.remove(proc));
    return join;
  }
}
