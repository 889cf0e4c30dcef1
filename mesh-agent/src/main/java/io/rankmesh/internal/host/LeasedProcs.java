package io.rankmesh.internal.host;

import static java.util.Objects.requireNonNull;

import akka.actor.typed.ActorRef;
import io.rankmesh.admin.ProcExit;
import io.rankmesh.admin.ProcExit.Outcome;
import io.rankmesh.agent.HostAgent;
import io.rankmesh.internal.host.HostAgentCommand.CheckLease;
import io.rankmesh.internal.subprocess.LeasePeriod;
import io.rankmesh.internal.time.Timers;
import io.rankmesh.protocol.system.HostReport.ProcLoading;
import io.rankmesh.protocol.system.SystemMessage;
import io.rankmesh.topology.ProcIncarnation;
import java.time.Duration;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The procs that run only under the {@link HostLease}. They wait until the host holds the lease,
 * and are killed when it expires. The lease is checked only while there are such procs.
 *
 * <p>Any thread may call {@link #admit} and {@link #period}. The other methods are for the host's
 * agent.
 */
final class LeasedProcs {
  static final Outcome STOPPED_WAITING =
      new Outcome.NotStarted("it was stopped while waiting for its host's lease");

  private static final Logger LOG = LoggerFactory.getLogger(HostAgent.class);
  private static final Outcome SIGKILL = new Outcome.Signaled(9);

  /** Interval of the checks while the lease is missing or about to expire. */
  private static final Duration MIN_INTERVAL = Duration.ofMillis(50);

  /**
   * The most waiting procs that are reported to the control plane. Reports for thousands of LOCAL
   * procs would overflow the connection's queue.
   */
  private static final int MAX_REPORTED = 100;

  private final Timers<HostAgentCommand> timers;
  private final HostSetup setup;
  private final ActorRef<SystemMessage> controlPlane;
  private final Consumer<ProcIncarnation> kill;
  private final Set<ProcIncarnation> procs = new HashSet<>();
  private final Map<ProcIncarnation, CompletableFuture<LeasePeriod>> waiting =
      new LinkedHashMap<>();
  private final Map<ProcIncarnation, LeasePeriod> admitted = new HashMap<>();
  private Optional<LeasePeriod> current = Optional.empty();

  /**
   * @param kill kills a proc whose period has expired
   */
  LeasedProcs(
      Timers<HostAgentCommand> timers,
      HostSetup setup,
      ActorRef<SystemMessage> controlPlane,
      Consumer<ProcIncarnation> kill) {
    this.timers = timers;
    this.setup = setup;
    this.controlPlane = controlPlane;
    this.kill = kill;
  }

  /** Registers a proc that is about to start, and checks the lease unless it is held. */
  synchronized void add(ProcIncarnation proc) {
    procs.add(proc);
    if (held().isEmpty()) {
      check();
    }
  }

  /** Completes when an added proc may run: immediately, or later in the host's agent. */
  synchronized CompletableFuture<LeasePeriod> admit(ProcIncarnation proc) {
    CompletableFuture<LeasePeriod> admission = new CompletableFuture<>();
    if (procs.contains(proc)) { // a proc that is missing here has been stopped since it was added
      held()
          .ifPresentOrElse(period -> admit(proc, period, admission), () -> defer(proc, admission));
    }
    return admission;
  }

  private void admit(
      ProcIncarnation proc, LeasePeriod period, CompletableFuture<LeasePeriod> admission) {
    admitted.put(proc, period);
    admission.complete(period);
  }

  private void defer(ProcIncarnation proc, CompletableFuture<LeasePeriod> admission) {
    String text = "is waiting for its host to acquire a lease";
    if (waiting.isEmpty()) {
      LOG.info("proc {} {}, which requires contact with the cluster", proc.id(), text);
    }
    if (waiting.size() < MAX_REPORTED) {
      controlPlane.tell(new ProcLoading(proc.id(), proc.incarnation(), text));
    }
    waiting.put(proc, admission);
  }

  private Optional<LeasePeriod> held() {
    return current.filter(period -> !period.hasExpired());
  }

  /**
   * Checks the lease, and schedules the next check. Kills the procs whose {@link LeasePeriod} has
   * expired, and lets waiting procs start if the host holds the lease.
   */
  synchronized void check() {
    current.filter(LeasePeriod::hasExpired).ifPresent(this::expire);
    Duration remaining = setup.lease().remaining();
    if (current.isEmpty() && remaining.compareTo(Duration.ZERO) > 0) {
      current = Optional.of(new LeasePeriod(setup.lease()::remaining));
    }
    current.ifPresent(period -> {
      period.renew();
      List.copyOf(waiting.keySet())
          .forEach(proc -> admit(proc, period, requireNonNull(waiting.remove(proc))));
    });
    Duration beforeExpiry = Collections.max(List.of(remaining.dividedBy(2), MIN_INTERVAL));
    timers.startSingleTimer(
        new CheckLease(), Collections.min(List.of(beforeExpiry, setup.lease().renewalInterval())));
  }

  private void expire(LeasePeriod period) {
    close();
    List<ProcIncarnation> expired =
        admitted.keySet().stream().filter(proc -> admitted.get(proc) == period).toList();
    expired.forEach(kill);
    if (expired.isEmpty()) {
      return;
    }
    LOG.warn(
        "host on {}: its lease has expired, because it was paused or cut off from the cluster;"
            + " killing the ranks that may be restarted elsewhere ({} in all)",
        setup.node(),
        expired.size());
  }

  /** Returns the period in which a proc was admitted; empty if it waits or needs no lease. */
  synchronized Optional<LeasePeriod> period(ProcIncarnation proc) {
    return Optional.ofNullable(admitted.get(proc));
  }

  boolean hasExpired(ProcIncarnation proc) {
    return period(proc).filter(LeasePeriod::hasExpired).isPresent();
  }

  /**
   * Removes a proc. Returns its exit, with the expired lease as the reason if the proc was killed
   * for it.
   */
  synchronized ProcExit exited(ProcIncarnation proc, ProcExit exit) {
    Outcome outcome = exit.outcome();
    if (waiting.remove(proc) != null) {
      outcome = STOPPED_WAITING;
    } else if (outcome.equals(SIGKILL) && hasExpired(proc)) {
      outcome = new Outcome.LeaseExpired();
    }
    admitted.remove(proc);
    if (procs.remove(proc) && procs.isEmpty()) {
      timers.cancel(new CheckLease());
      close();
    }
    return new ProcExit(outcome, exit.stderrTail(), exit.at());
  }

  /** Closes the current {@link LeasePeriod}, which kills the processes that still run under it. */
  synchronized void close() {
    current.ifPresent(LeasePeriod::close);
    current = Optional.empty();
  }
}
