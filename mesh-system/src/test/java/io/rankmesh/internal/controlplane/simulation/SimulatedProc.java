package io.rankmesh.internal.controlplane.simulation;

import io.rankmesh.admin.Environment;
import io.rankmesh.admin.ProcExit;
import io.rankmesh.admin.ProcExit.Outcome;
import io.rankmesh.internal.controlplane.core.state.Effect;
import io.rankmesh.internal.controlplane.core.state.JoinRequest;
import io.rankmesh.protocol.proc.ProcStopResult;
import io.rankmesh.protocol.system.JoinReply;
import io.rankmesh.protocol.system.ProcLifecycle;
import io.rankmesh.topology.Incarnation;
import io.rankmesh.topology.Labels;
import io.rankmesh.topology.ProcAddress;
import io.rankmesh.topology.ProcId;
import io.rankmesh.topology.ProcIncarnation;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;

/**
 * One start of a proc: in a JVM that it may share, a program, or a LOCAL proc in the JVM of its
 * host.
 */
final class SimulatedProc {
  final ProcIncarnation start;
  final SimulatedHost host;
  final Effect.SpawnProcs spawn;
  final WorldHistory world;
  final long begunAt;

  /** The JVM of its agent: its own, or that of its host. */
  final Node node;

  private final Mesh mesh;

  /** The procs that stop and exit with this one, including it. */
  private final List<SimulatedProc> sharing;

  private long exitedAt = -1;
  private long joinedAt = -1;
  private boolean hasCompleted;
  private boolean isUp;
  private long stoppedAt = Long.MAX_VALUE;
  private long stuckUntil;
  private long knownEpoch;
  private long silentMillis;
  private int asking;

  /** Adds the proc to those that share a process. */
  SimulatedProc(
      Mesh mesh,
      SimulatedHost host,
      ProcIncarnation start,
      Effect.SpawnProcs spawn,
      long epoch,
      List<SimulatedProc> sharing) {
    this.sharing = sharing;
    this.mesh = mesh;
    this.host = host;
    this.start = start;
    this.spawn = spawn;
    this.world = mesh.checker.worlds.of(spawn);
    this.begunAt = mesh.clock.now();
    this.knownEpoch = epoch;
    if (sharing.isEmpty()) {
      this.node =
          isJvm()
              ? mesh.newNode(host.node.place + "-jvm", Node.Role.PROC, host.node.place)
              : host.node;
    } else {
      this.node = sharing.get(0).node;
      mesh.seen.add("shared JVM");
    }
    sharing.add(this);
    mesh.procs.put(address(), this);
    behave(world.behavior(rank()));
  }

  private void behave(ProcBehavior behavior) {
    long ready = behavior.millisToStart(mesh.clock, isJvm() || isProgram());
    if (behavior.becomesReady()) {
      node.later(ready, this::up);
    }
    behavior
        .millisToExit(mesh.clock)
        .ifPresent(millis -> node.later(ready + millis, () -> exit(behavior.exitCode())));
    if (isJvm()) {
      host.node.later(Times.PROC_START, this::joinTimedOut);
    }
  }

  boolean isJvm() {
    return spawn.environment() instanceof Environment.Jvm;
  }

  boolean isProgram() {
    return spawn.environment() instanceof Environment.Exec;
  }

  boolean isAlive() {
    return exitedAt < 0;
  }

  boolean endedBefore(long millis) {
    return !isAlive() && exitedAt < millis;
  }

  boolean isRunning() {
    return isAlive() && node.isRunning();
  }

  boolean isStopping() {
    return stoppedAt < Long.MAX_VALUE;
  }

  /** Returns when it was told to stop, or the largest value. */
  long stoppedAt() {
    return stoppedAt;
  }

  /** Returns whether it was ready to join. The exit of an independent program is its own result. */
  boolean wasUp() {
    return isUp || hasCompleted || !isAlive() && world.hasIndependentRanks();
  }

  /** Returns whether it is a program that has exited with code 0 on its own. */
  boolean hasCompleted() {
    return hasCompleted;
  }

  /** Returns whether it has heard that a control plane has accepted its join. */
  boolean hasJoined() {
    return joinedAt >= 0;
  }

  long joinedAt() {
    return joinedAt;
  }

  ProcId id() {
    return start.id();
  }

  int rank() {
    return id().rank().value();
  }

  Incarnation incarnation() {
    return new Incarnation(start.incarnation(), node.id.uid());
  }

  /** Returns whether the proc, its host or their connections had a fault after this time. */
  boolean isDisturbedSince(long millis) {
    return node.disturbedAt() >= millis || host.node.disturbedAt() >= millis;
  }

  private ProcAddress address() {
    return new ProcAddress(node.id.address() + "#" + node.id.uid() + "/" + start.agentName());
  }

  // Joining

  private void up() {
    if (isAlive()) {
      isUp = true;
      askToJoin();
    }
  }

  /** Joins a newer control plane. */
  void joinAgain(long epoch) {
    if (epoch > knownEpoch) {
      knownEpoch = epoch;
      if (isUp) {
        node.run(this::askToJoin);
      }
    }
  }

  private void askToJoin() {
    ask(++asking, Times.JOIN_INTERVAL);
  }

  private void ask(int round, long pause) {
    if (isAlive() && round == asking) {
      host.node.run(() -> host.toPlane(plane -> join(plane, round)));
      node.later(pause, () -> ask(round, Math.min(2 * pause, Times.JOIN_INTERVAL_MOST)));
    }
  }

  private void join(Plane plane, int round) {
    plane.onJoin(
        new JoinRequest(
            id(),
            incarnation(),
            node.id.address(),
            host.node.id,
            1,
            address(),
            Labels.none(),
            ProcLifecycle.MANAGED_BY_SYSTEM),
        reply ->
            mesh.network.send(
                plane.node, node, () -> replied(plane.epoch().value(), reply, round)));
  }

  private void replied(long epoch, JoinReply reply, int round) {
    if (!isAlive() || round != asking || epoch < knownEpoch) {
      return;
    }
    knownEpoch = epoch;
    asking++;
    if (reply instanceof JoinReply.Joined) {
      mesh.clock.say("%s has joined", this);
      joinedAt = hasJoined() ? joinedAt : mesh.clock.now();
      world.joined(rank());
      host.node.run(() -> host.observe(epoch));
    } else {
      mesh.clock.say("%s is refused: %s", this, reply);
      beginsToStop("refusal");
      end(new Outcome.Exited(3), false);
    }
  }

  /** Its host terminates the proc. */
  private void joinTimedOut() {
    if (isAlive() && !hasJoined() && !isStopping()) {
      mesh.clock.say("%s has not joined in time", this);
      stoppedAt = mesh.clock.now();
      world.failed(this);
      var never = new Outcome.NeverJoined(Duration.ofMillis(Times.PROC_START));
      host.node.later(mesh.clock.between(0, Times.KILL_AFTER), () -> kill(never));
    }
  }

  // Heartbeats

  /** Its host reports a paused JVM, and kills it if it stays paused. */
  void expectHeartbeat() {
    if (!isAlive() || !hasJoined() || isStopping()) {
      return;
    }
    boolean wasResponsive = isResponsive();
    silentMillis = node.isPaused() ? silentMillis + Times.TICK : 0;
    if (wasResponsive != isResponsive()) {
      reportResponsiveness();
    }
    if (silentMillis > Times.HOST_LEASE) {
      kill(new Outcome.Unresponsive(Duration.ofMillis(Times.HOST_LEASE)));
    }
  }

  private boolean isResponsive() {
    return silentMillis < Times.DETECTION_LEAST;
  }

  void reportIfResponsive() {
    if (isJvm() && hasJoined() && !isStopping() && isResponsive()) {
      reportResponsiveness();
    }
  }

  private void reportResponsiveness() {
    boolean isResponsive = isResponsive();
    host.tell((worlds, now) ->
        worlds.procs().responsiveness(id(), start.incarnation(), isResponsive, now));
  }

  // Stops and exits

  /** Stops the proc within the grace period of its world. */
  void terminate(String by) {
    stopWithin(spawn.gracePeriod().toMillis(), by);
  }

  /** Most procs stop quickly. Others use their grace period or must be killed. */
  void stopWithin(long graceMillis, String by) {
    if (!isStopping()) {
      sharing.forEach(proc -> proc.beginsToStop(by));
      Outcome outcome =
          !isUp
              ? new Outcome.Signaled(15)
              : isProgram() ? new Outcome.Preempted() : new Outcome.Exited(0);
      long needs = mesh.clock.chance(0.7) ? 50 : mesh.clock.between(0, graceMillis * 3 / 2);
      node.later(needs, () -> end(outcome, false));
    }
    host.node.later(graceMillis + Times.KILL_AFTER, this::kill);
  }

  /** Handles the request of the control plane to the agent, when the world stops. */
  void stop(Plane plane, Duration timeout) {
    if (isAlive() && plane.epoch().value() >= knownEpoch) {
      knownEpoch = plane.epoch().value();
      asking++;
      stopWithin(timeout.toMillis(), "StopProc");
      var result = ProcStopResult.done(id(), incarnation(), List.of(), List.of(), List.of());
      if (mesh.clock.chance(0.8)) {
        node.later(
            30, () -> host.node.run(() -> host.tell((worlds, now) -> worlds.procStopped(result))));
      }
    }
  }

  private void beginsToStop(String by) {
    if (isAlive() && !isStopping()) {
      mesh.clock.say("%s begins to stop: %s", this, by);
      mesh.checker.processes.toldToStop(this, by);
      stoppedAt = mesh.clock.now();
      stuckUntil = mesh.application.stuckUntil();
      if (isStuck()) {
        node.later(stuckUntil - stoppedAt, this::kill);
      }
    }
  }

  /**
   * Returns whether it is a member in a handler that ignores interrupts. Only its node's loss ends
   * it.
   */
  private boolean isStuck() {
    return mesh.clock.now() < stuckUntil && node.isAlive() && !node.wasRemoved();
  }

  /** The process exits on its own, unless it is being stopped. */
  void exit(int code) {
    if (isAlive() && !isStopping()) {
      hasCompleted = isProgram() && code == 0;
      end(new Outcome.Exited(code), true);
    }
  }

  void kill() {
    kill(new Outcome.Signaled(9));
  }

  void kill(Outcome outcome) {
    end(outcome, !isStopping() && outcome instanceof Outcome.Signaled);
  }

  private void end(Outcome outcome, boolean isOnItsOwn) {
    if (isStuck()) {
      if (outcome instanceof Outcome.Signaled) {
        node.run(() -> host.abandon(this, new ProcExit(outcome, List.of())));
      }
    } else if (isAlive()) {
      for (SimulatedProc proc : sharing) {
        proc.exitedAt = mesh.clock.now();
        mesh.clock.say("%s has ended: it %s", proc, outcome);
        mesh.checker.processes.ended(proc);
      }
      if (isJvm()) {
        node.end();
      }
      Optional<Instant> at = Optional.of(mesh.start.plusMillis(exitedAt)).filter(t -> isOnItsOwn);
      host.node.later(5, () -> host.processEnded(sharing, new ProcExit(outcome, List.of(), at)));
    }
  }

  @Override
  public String toString() {
    return id() + "#" + start.incarnation() % 10_000_000 + " on " + host.node;
  }
}
