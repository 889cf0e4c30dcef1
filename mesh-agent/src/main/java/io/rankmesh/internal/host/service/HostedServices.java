package io.rankmesh.internal.host.service;

import static java.util.Objects.requireNonNull;

import akka.Done;
import akka.actor.CoordinatedShutdown;
import akka.actor.typed.ActorSystem;
import io.rankmesh.internal.proc.service.MemberSetup;
import io.rankmesh.internal.protocol.service.ServiceReport;
import io.rankmesh.internal.protocol.service.ServiceReport.PlanId;
import io.rankmesh.protocol.host.HostMessage;
import io.rankmesh.service.ServiceSpec;
import io.rankmesh.topology.ProcId;
import io.rankmesh.topology.ProcIncarnation;
import io.rankmesh.topology.RankSet;
import io.rankmesh.topology.WorldId;
import java.time.Duration;
import java.time.Instant;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.function.BooleanSupplier;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The services that the application has declared on this host. Prepares the ranks that the control
 * plane has planned for it, and reports the state of its members. Runs in the host's agent.
 */
public final class HostedServices {
  private static final Logger LOG = LoggerFactory.getLogger(HostedServices.class);

  /**
   * How long a report waits for further changes. It waits 1 ms longer for each ten ranks, because
   * it lists them all.
   */
  private static final Duration REPORT_DELAY = Duration.ofMillis(20);

  private final Context agent;
  private final long capacity;
  private final HostedService.Host host;
  private final Preparations preparations;
  private final Map<WorldId, HostedService> services = new HashMap<>();
  private PlanId followed = PlanId.NONE;

  /** Not by the agent's clock, which stands still in a pause, while a plan grows old. */
  private long followedAtNanos;

  /** What the services need from the host's agent. */
  public interface Context {
    /** Passes the event to {@link #on}, in the agent. Thread-safe. */
    void tell(ServiceEvent event);

    /** Passes the event to {@link #on} after a delay. Replaces the timer of an equal event. */
    void schedule(ServiceEvent event, Duration delay);

    /** Sends the control plane a {@link #report} after this delay, unless one is due already. */
    void reportAfter(Duration delay);

    Instant now();
  }

  /**
   * Begins without any service.
   *
   * @param capacity the memory for the ranks of all services, in bytes
   * @param workTimeout how long a prepared value that no member needs stays open for ongoing work
   */
  public HostedServices(
      ActorSystem<?> system,
      Context agent,
      int concurrentPreparations,
      long capacity,
      Duration workTimeout) {
    this(
        agent,
        concurrentPreparations,
        capacity,
        workTimeout,
        system.dynamicAccess().classLoader(),
        Alarms.AWAKE,
        () -> CoordinatedShutdown.get(system).getShutdownReason().isPresent());
  }

  HostedServices(
      Context agent,
      int concurrentPreparations,
      long capacity,
      Duration workTimeout,
      ClassLoader loader,
      Alarms alarms,
      BooleanSupplier isShuttingDown) {
    this.agent = agent;
    this.capacity = capacity;
    this.preparations =
        new Preparations(concurrentPreparations, capacity, workTimeout, loader, alarms);
    Executor diskThreads = new CallThreads("mesh-local-shards", loader, alarms);
    this.host =
        new HostedService.Host(
            agent, preparations, diskThreads, alarms, isShuttingDown, this::reportSoon);
  }

  /**
   * Adds a service that the application has declared for the first time.
   *
   * @param ready completes when the service no longer keeps the node from becoming ready
   */
  public void declare(ServiceSpec<?> spec, CompletableFuture<Done> ready) {
    services.put(spec.id(), new HostedService(spec, services.size(), ready, host));
    if (spec.memoryPerRank().min() > capacity) {
      LOG.error(
          "service {}: this node can run none of its ranks, because a rank needs at least {} MiB, and the node has only {} MiB (mesh.host.service-memory, by default 75 % of the heap); raise that, or use more shards",
          spec.id(), spec.memoryPerRank().min() >> 20, capacity >> 20);
    }
  }

  public void follow(HostMessage.ServicePlan plan) {
    PlanId latest = new PlanId(plan.epoch(), plan.number());
    if (!latest.equals(followed)) {
      followed = latest;
      followedAtNanos = System.nanoTime();
      reportSoon();
    }
    services.values().forEach(service -> service.follow(plan));
  }

  /**
   * Returns what a new proc needs to run its service's member; empty if its world is not a service
   * of this host. The value from the rank's preparation is kept until {@link #onTerminated}, and
   * then for the work that the member has begun.
   */
  public Optional<MemberSetup<?>> start(ProcIncarnation proc) {
    return of(proc.id()).map(service -> service.start(proc));
  }

  /** Returns how many services were declared after that of a proc; empty if it has no service. */
  public Optional<Integer> laterServices(ProcIncarnation proc) {
    return of(proc.id()).map(service -> services.size() - 1 - service.position());
  }

  /** Handles a proc whose actors have all terminated. */
  public void onTerminated(ProcIncarnation proc) {
    of(proc.id()).ifPresent(service -> service.onTerminated(proc));
  }

  /** Returns what the member of a proc was doing when it failed to stop. */
  public String activity(ProcIncarnation proc) {
    return of(proc.id()).orElseThrow().activity(proc);
  }

  public void on(ServiceEvent event) {
    switch (event) {
      case ServiceEvent.MemberChanged change ->
          of(change.proc().id()).orElseThrow().change(change.proc(), change.state());
      case ServiceEvent.PreparationChanged change ->
          of(change.rank()).orElseThrow().onPreparationChanged(change.rank());
      case ServiceEvent.DiskChanged change -> onDiskChanged(change.service());
      case ServiceEvent.BackoffEnded _ -> reportSoon();
    }
  }

  /** Services may share a disk, so each gains from the deletions of any. */
  private void onDiskChanged(WorldId service) {
    if (requireNonNull(services.get(service)).readDisk()) {
      services.values().forEach(HostedService::onSpaceFreed);
    }
    reportSoon();
  }

  /**
   * Omits the services whose disks are still being listed, so that no rank is placed without that.
   *
   * @param isStopping tests whether a proc has been told to stop. A control plane that has just
   *     taken over may not know that.
   */
  public Map<WorldId, ServiceReport> report(Predicate<ProcIncarnation> isStopping) {
    return services.values().stream()
        .filter(HostedService::isListed)
        .collect(
            Collectors.toMap(
                service -> service.spec().id(),
                service -> service.report(followed, followedAtNanos, isStopping)));
  }

  /**
   * Cancels the preparations of ranks that have no proc here yet, because the host is shutting
   * down.
   */
  public void expectNoRanks() {
    services.values().forEach(service -> service.expect(RankSet.none()));
  }

  /**
   * Closes the values that the preparations have returned. Called after the host's procs have
   * terminated.
   */
  public void close() {
    expectNoRanks();
    services.values().forEach(HostedService::close);
  }

  /** Completes when the prepared values that are no longer needed have been closed. Thread-safe. */
  public CompletableFuture<Done> whenClosed() {
    return preparations.whenClosed();
  }

  private Optional<HostedService> of(ProcId proc) {
    return Optional.ofNullable(services.get(proc.world()));
  }

  /** Tells the control plane about the services, together with the changes that follow shortly. */
  public void reportSoon() {
    long ranks = services.values().stream().mapToLong(HostedService::size).sum();
    agent.reportAfter(REPORT_DELAY.plusMillis(ranks / 10));
  }
}
