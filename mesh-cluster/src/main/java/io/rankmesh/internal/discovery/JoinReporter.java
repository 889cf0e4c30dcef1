package io.rankmesh.internal.discovery;

import akka.actor.typed.ActorSystem;
import akka.actor.typed.Behavior;
import akka.actor.typed.javadsl.ActorContext;
import akka.actor.typed.javadsl.Behaviors;
import akka.cluster.Member;
import akka.cluster.MemberStatus;
import akka.cluster.typed.Cluster;
import io.rankmesh.MeshRoles;
import io.rankmesh.internal.downing.ClusterState;
import io.rankmesh.internal.settings.MeshProps;
import io.rankmesh.internal.time.Timers;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Logs why a node is not up yet, whenever the reason changes. Only a long wait is a warning. */
public final class JoinReporter {
  private static final Logger LOG = LoggerFactory.getLogger(JoinReporter.class);
  private static final Logger PROGRESS = LoggerFactory.getLogger("io.rankmesh.progress");

  /**
   * The initial interval between checks of why the seed nodes do not respond. It grows, because
   * each check opens connections.
   */
  private static final Duration FIRST_DIAGNOSIS = Duration.ofSeconds(1);

  private static final Duration LONGEST_INTERVAL = Duration.ofSeconds(20);
  private static final int BACKOFF = 3;

  private final ActorContext<Command> context;
  private final Timers<Command> timers;
  private final Cluster cluster;
  private final String name;

  private final WaitingReason reason;
  private Duration interval = FIRST_DIAGNOSIS;
  private Optional<String> reported = Optional.empty();
  private boolean hasWarned;

  private sealed interface Command {}

  private record Diagnosed(Optional<String> fault) implements Command {}

  private record Diagnose() implements Command {}

  private JoinReporter(
      ActorContext<Command> context, Timers<Command> timers, String name, WaitingReason reason) {
    this.context = context;
    this.timers = timers;
    this.cluster = Cluster.get(context.getSystem());
    this.name = name;

    this.reason = reason;
  }

  /**
   * Starts the actor, which stops when the node is up.
   *
   * @param name name of the node in its log, such as {@code host}
   * @param isRestarted whether the node's store has the state of a mesh
   */
  public static void start(
      ActorSystem<?> system, String name, DiscoverySettings settings, boolean isRestarted) {
    Member self = Cluster.get(system).selfMember();
    boolean isControlPlane =
        self.hasRole(MeshRoles.SYSTEM)
            && DiscoverySettings.isStandalone(system.settings().config());
    WaitingReason reason =
        new WaitingReason(self.address().toString(), isControlPlane, isRestarted, settings);
    Behavior<Command> behavior =
        Behaviors.setup(context ->
            Timers.withTimers(timers -> new JoinReporter(context, timers, name, reason).running()));
    system.systemActorOf(behavior, "mesh-join-reporter", MeshProps.DEFAULT);
  }

  private Behavior<Command> running() {
    timers.startSingleTimer(new Diagnose(), interval);
    return Behaviors.receive(Command.class)
        .onMessage(Command.class, command -> !isWaiting(), command -> Behaviors.stopped())
        .onMessage(Diagnose.class, due -> onDiagnose())
        .onMessage(Diagnosed.class, this::onDiagnosed)
        .build();
  }

  private Behavior<Command> onDiagnose() {
    context.pipeToSelf(
        isMember() ? CompletableFuture.completedFuture(Optional.empty()) : findFault(),
        (Optional<String> fault, Throwable failure) ->
            new Diagnosed(
                failure == null
                    ? fault
                    : Optional.of(reason.lookupFailed(AddressSource.reason(failure)))));
    return Behaviors.same();
  }

  private CompletableFuture<Optional<String>> findFault() {
    return reason.settings().listed(context.getSystem()).thenCompose(this::findFault);
  }

  private CompletableFuture<Optional<String>> findFault(List<String> listed) {
    List<String> others = listed.stream().filter(node -> !node.equals(reason.self())).toList();
    return SeedDiagnosis.of(context.getSystem(), others, reason.needsAllNodes())
        .thenApply(silence -> reason.fault(listed, silence));
  }

  /**
   * Logs why the node waits, and schedules the next diagnosis. A short wait is logged only if a
   * fault was found.
   */
  private Behavior<Command> onDiagnosed(Diagnosed diagnosed) {
    Optional<String> current = diagnosed.fault().filter(fault -> !isMember());
    boolean isLong = interval.equals(LONGEST_INTERVAL);
    if (current.isEmpty() && isLong) {
      List<String> unreachable = ClusterState.unreachable(cluster.state());
      current = Optional.of(isMember() ? reason.notAdmitted(unreachable) : reason.noCluster());
    }

    if (current.isPresent() && (!current.equals(reported) || (isLong && !hasWarned))) {
      reported = current;
      hasWarned = isLong;
      Consumer<String> log = isLong ? LOG::warn : PROGRESS::info;
      log.accept(name + ": " + current.get());
    }
    interval = Collections.min(List.of(interval.multipliedBy(BACKOFF), LONGEST_INTERVAL));
    timers.startSingleTimer(new Diagnose(), interval);
    return Behaviors.same();
  }

  private boolean isMember() {
    return !cluster.selfMember().status().equals(MemberStatus.removed());
  }

  private boolean isWaiting() {
    Member self = cluster.selfMember();
    // A host is usable as soon as it is weakly up.
    boolean isJoining =
        self.status().equals(MemberStatus.joining())
            || (self.status().equals(MemberStatus.weaklyUp()) && reason.isControlPlane());
    return !cluster.isTerminated() && (!isMember() || isJoining);
  }
}
