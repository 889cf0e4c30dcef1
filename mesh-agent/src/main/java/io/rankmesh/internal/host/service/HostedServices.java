package io.rankmesh.internal.host.service;

import static java.util.Objects.requireNonNull;

import akka.Done;
import akka.actor.CoordinatedShutdown;
import akka.actor.typed.ActorSystem;
import io.rankmesh.internal.host.service.Preparations.Request;
import io.rankmesh.internal.host.service.Preparations.Task;
import io.rankmesh.internal.proc.service.MemberSetup;
import io.rankmesh.internal.proc.service.MemberSetup.State;
import io.rankmesh.internal.protocol.service.ServiceLayout;
import io.rankmesh.internal.protocol.service.ServiceReport;
import io.rankmesh.internal.protocol.service.ServiceReport.Loads;
import io.rankmesh.internal.protocol.service.ServiceReport.PlanId;
import io.rankmesh.protocol.host.HostMessage;
import io.rankmesh.service.Preparation;
import io.rankmesh.service.ServiceSpec;
import io.rankmesh.topology.ProcId;
import io.rankmesh.topology.ProcIncarnation;
import io.rankmesh.topology.RankSet;
import io.rankmesh.topology.WorldId;
import java.time.Duration;
import java.time.Instant;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;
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

  /** No load is overdue before this time, however short the leave timeout is. */
  private static final Duration MIN_TIME_TO_LOAD = Duration.ofSeconds(10);

  private final Context agent;
  private final long capacity;
  private final CoordinatedShutdown shutdown;
  private final Preparations preparations;
  private final Map<WorldId, Service> services = new HashMap<>();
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
    this.agent = agent;
    this.capacity = capacity;
    this.shutdown = CoordinatedShutdown.get(system);
    this.preparations =
        new Preparations(
            concurrentPreparations, capacity, workTimeout, system.dynamicAccess().classLoader());
  }

  /**
   * Adds a service that the application has declared for the first time.
   *
   * @param ready completes when the service no longer keeps the node from becoming ready
   */
  public void declare(ServiceSpec<?> spec, CompletableFuture<Done> ready) {
    services.put(spec.id(), new Service(spec, ready));
    if (spec.memoryPerRank() > capacity) {
      LOG.error(
          "service {}: this node can run none of its ranks, because a rank needs {} MiB, and the node has only {} MiB (mesh.host.service-memory, by default 75 % of the heap); raise that, or use more shards",
          spec.id(), spec.memoryPerRank() >> 20, capacity >> 20);
    }
  }

  public void follow(HostMessage.ServicePlan plan) {
    PlanId latest = new PlanId(plan.epoch(), plan.number());
    if (!latest.equals(followed)) {
      followed = latest;
      followedAtNanos = System.nanoTime();
      reportSoon();
    }
    services.forEach((id, service) -> {
      service.expect(plan.arriving().getOrDefault(id, RankSet.none()));
      service.delete(plan);
      if (plan.ready().contains(id) && service.ready.complete(Done.getInstance())) {
        reportSoon();
      }
    });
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
    return of(proc.id()).map(service -> services.size() - 1 - service.position);
  }

  /** Handles a proc whose actors have all terminated. */
  public void onTerminated(ProcIncarnation proc) {
    of(proc.id()).ifPresent(service -> service.onTerminated(proc));
  }

  /** Returns what the member of a proc was doing when it failed to stop. */
  public String activity(ProcIncarnation proc) {
    return of(proc.id()).orElseThrow().members.get(proc) instanceof State.Stuck stuck
        ? stuck.activity()
        : "in a handler";
  }

  public void on(ServiceEvent event) {
    if (event instanceof ServiceEvent.MemberChanged change) {
      of(change.proc().id()).orElseThrow().change(change.proc(), change.state());
    } else if (event instanceof ServiceEvent.PreparationChanged change) {
      of(change.rank()).orElseThrow().onPreparationChanged(change.rank());
    } else {
      reportSoon();
    }
  }

  /**
   * Omits the services whose disks are still being listed, so that no rank is placed without that.
   *
   * @param isStopping tests whether a proc has been told to stop. A control plane that has just
   *     taken over may not know that.
   */
  public Map<WorldId, ServiceReport> report(Predicate<ProcIncarnation> isStopping) {
    return services.values().stream()
        .filter(service -> service.localShards().isPresent())
        .collect(
            Collectors.toMap(service -> service.spec.id(), service -> service.report(isStopping)));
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
    services.values().forEach(service -> service.used.values().forEach(preparations::release));
  }

  /** Completes when the prepared values that are no longer needed have been closed. Thread-safe. */
  public CompletableFuture<Done> whenClosed() {
    return preparations.whenClosed();
  }

  private Optional<Service> of(ProcId proc) {
    return Optional.ofNullable(services.get(proc.world()));
  }

  /** Tells the control plane about the services, together with the changes that follow shortly. */
  public void reportSoon() {
    int ranks = services.values().stream().mapToInt(service -> service.spec.shape().size()).sum();
    agent.reportAfter(REPORT_DELAY.plusMillis(ranks / 10));
  }

  private static int rank(ProcIncarnation proc) {
    return proc.id().rank().value();
  }

  private final class Service {
    final ServiceSpec<?> spec;
    final int position = services.size();
    final ServiceLayout layout;
    final CompletableFuture<Done> ready;
    final Optional<ShardFiles> files;
    final StartFailures failures = new StartFailures();
    final Map<ProcIncarnation, State> members = new HashMap<>();

    /** The preparations of ranks that have no proc here yet. */
    final Map<Integer, Task> ahead = new HashMap<>();

    final Map<ProcIncarnation, Task> used = new HashMap<>();
    boolean hasServed;

    Service(ServiceSpec<?> spec, CompletableFuture<Done> ready) {
      this.spec = spec;
      this.layout = ServiceLayout.of(spec);
      this.ready = ready;
      this.files =
          spec.localShards()
              .map(disk ->
                  new ShardFiles(
                      spec.id(),
                      layout.shards().size(),
                      disk,
                      ShardFiles.Times.DEFAULT,
                      preparations::onOwnThread,
                      () -> agent.tell(new ServiceEvent.ShardsListed())));
      files.ifPresent(ShardFiles::start);
    }

    Optional<Set<Integer>> localShards() {
      return files.map(ShardFiles::shards).orElse(Optional.of(Set.of()));
    }

    void delete(HostMessage.ServicePlan plan) {
      Set<Integer> obsolete = plan.obsolete().getOrDefault(spec.id(), Set.of());
      if (!obsolete.isEmpty()) {
        files.ifPresent(disk ->
            disk.deleteAny(
                obsolete.stream().filter(deletable()::contains),
                () -> plan.allowsDeletion(spec.id(), System.nanoTime())));
      }
    }

    /** Omits the shards that a rank uses, loads or has yet to close. */
    private Set<Integer> deletable() {
      Set<Integer> shards = new HashSet<>(files.map(ShardFiles::deletable).orElse(Set.of()));
      Stream.of(ahead.keySet(), ranksIn(State.class), preparations.loads(spec.id()).held())
          .flatMap(Set::stream)
          .map(layout::shardOf)
          .forEach(shards::remove);
      return shards;
    }

    void expect(RankSet ranks) {
      Set<Integer> arriving = new TreeSet<>(ranks.stream().boxed().toList());
      ahead.keySet().stream()
          .filter(rank -> !arriving.contains(rank))
          .toList()
          .forEach(this::discard);
      // When nodes stop together, a plan may be older than this node's report of its shutdown.
      if (spec.preparation().isPresent() && shutdown.getShutdownReason().isEmpty()) {
        Set<Integer> here = ranksIn(State.class);
        arriving.stream()
            .filter(rank -> !here.contains(rank) && !failures.isBackingOff(rank, agent.now()))
            .forEach(rank -> ahead.computeIfAbsent(rank, this::prepare));
      }
    }

    private Task prepare(int rank) {
      ProcId proc = spec.id().proc(rank);
      Request request =
          new Request(
              proc,
              layout.nameOf(proc, Optional.empty()),
              layout.shardOf(rank),
              spec.memoryPerRank(),
              spec.preparation().map(preparation -> () -> load(preparation, rank)),
              Collections.max(List.of(spec.leaveTimeout(), MIN_TIME_TO_LOAD)));
      reportSoon();
      return preparations.start(
          request,
          () -> {
            files.ifPresent(ShardFiles::refresh);
            agent.tell(new ServiceEvent.PreparationChanged(proc));
          });
    }

    /** Loads a rank, after any deletion of its shard has ended. Blocks the preparation's thread. */
    private Object load(Preparation<?> preparation, int rank) throws Exception {
      if (files.isPresent()) {
        files.get().awaitDeletion(layout.shardOf(rank));
      }
      return preparation.load(spec.shape().point(rank));
    }

    private void discard(int rank) {
      preparations.release(requireNonNull(ahead.remove(rank)));
      reportSoon();
    }

    void onPreparationChanged(ProcId proc) {
      int rank = proc.rank().value();
      Optional<String> error = Optional.ofNullable(ahead.get(rank)).flatMap(Task::error);
      if (error.isPresent()) {
        failures.failed(rank, error.get(), /* isDown= */ false, agent.now());
        discard(rank);
      }
      reportSoon();
    }

    MemberSetup<?> start(ProcIncarnation proc) {
      members.put(proc, new State.Loading());
      Consumer<State> listener = state -> agent.tell(new ServiceEvent.MemberChanged(proc, state));
      if (spec.preparation().isEmpty() && spec.memoryPerRank() == 0) {
        return new MemberSetup<>(spec, Optional.empty(), listener);
      }
      Task task =
          Optional.ofNullable(ahead.remove(rank(proc))).orElseGet(() -> prepare(rank(proc)));
      preparations.prioritize(task);
      used.put(proc, task);
      return new MemberSetup<>(spec, Optional.of(task), listener);
    }

    void change(ProcIncarnation proc, State state) {
      State before = members.replace(proc, state);
      hasServed |= state instanceof State.Serving;
      if (state instanceof State.Serving && before instanceof State.Failing) {
        failures.recovered();
      } else if (state instanceof State.Serving serving && serving.isSettled()) {
        layout.ranksOf(layout.shardOf(rank(proc))).forEach(failures::started);
      }
      reportSoon();
    }

    void onTerminated(ProcIncarnation proc) {
      Optional.ofNullable(used.remove(proc)).ifPresent(preparations::release);
      if (members.remove(proc) != null) {
        reportSoon();
      }
    }

    ServiceReport report(Predicate<ProcIncarnation> isStopping) {
      used.forEach(
          (proc, task) -> task.error().ifPresent(why -> members.put(proc, new State.Failing(why))));
      Set<Integer> serving = new HashSet<>();
      Map<Integer, String> hung = new HashMap<>();
      Map<Integer, String> stuck = new HashMap<>();
      members.forEach((proc, state) -> {
        if (state instanceof State.Failing failing) {
          failures.failed(rank(proc), failing.error(), /* isDown= */ true, agent.now());
        } else if (state instanceof State.Stuck blocked) {
          stuck.put(rank(proc), blocked.activity());
        } else if (!(state instanceof State.Loading) && !isStopping.test(proc)) {
          serving.add(rank(proc));
        }
        if (state instanceof State.Hung busy) {
          hung.put(rank(proc), busy.activity());
        }
      });
      // The end of a backoff changes the report.
      failures
          .backoffLeft(agent.now())
          .ifPresent(
              left -> agent.schedule(new ServiceEvent.PreparationChanged(spec.id().proc(0)), left));
      Loads loads = preparations.loads(spec.id());
      return new ServiceReport(
          layout,
          position,
          spec.preparation().map(Preparation::leaveTimeout),
          spec.memoryPerRank(),
          spec.returnTimeout(),
          localShards().orElseThrow(),
          Optional.of(new ServiceReport.Deletable(deletable(), followedAtNanos)),
          followed,
          ready.isDone(),
          new Loads(
              loads.held(),
              loads.queued(),
              loads.overdue(),
              loads.hasFinishedAny() || hasServed,
              loads.blocked()),
          ahead.keySet().stream()
              .filter(rank -> requireNonNull(ahead.get(rank)).value().isDone())
              .collect(Collectors.toSet()),
          serving,
          hung,
          members.containsValue(new State.Serving(/* isSettled= */ false)),
          ranksIn(State.Failing.class),
          failures.report(agent.now()),
          stuck);
    }

    private Set<Integer> ranksIn(Class<? extends State> state) {
      return members.keySet().stream()
          .filter(proc -> state.isInstance(members.get(proc)))
          .map(HostedServices::rank)
          .collect(Collectors.toSet());
    }
  }
}
