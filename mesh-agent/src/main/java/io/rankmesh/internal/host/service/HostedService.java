package io.rankmesh.internal.host.service;

import static java.util.Objects.requireNonNull;

import akka.Done;
import io.rankmesh.internal.host.service.HostedServices.Context;
import io.rankmesh.internal.host.service.Preparations.Request;
import io.rankmesh.internal.host.service.Preparations.Task;
import io.rankmesh.internal.host.service.ShardFiles.View;
import io.rankmesh.internal.host.service.StartFailures.Cause;
import io.rankmesh.internal.proc.service.MemberSetup;
import io.rankmesh.internal.proc.service.MemberSetup.State;
import io.rankmesh.internal.protocol.service.PerShard;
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
import java.time.Duration;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * One of the {@link HostedServices}: its preparations, members, files and failures on this host.
 */
final class HostedService {
  /** No load is overdue before this time, however short the leave timeout is. */
  private static final Duration MIN_TIME_TO_LOAD = Duration.ofSeconds(10);

  private final ServiceSpec<?> spec;
  private final int position;
  private final long size;
  private final ServiceLayout layout;
  private final CompletableFuture<Done> ready;
  private final Host host;
  private final Context agent;
  private final Preparations preparations;
  private final Optional<ShardFiles> files;
  private final StartFailures failures = new StartFailures();
  private final Map<ProcIncarnation, State> members = new HashMap<>();

  /** The preparations of ranks that have no proc here yet. */
  private final Map<Integer, Task> ahead = new HashMap<>();

  private final Map<ProcIncarnation, Task> used = new HashMap<>();

  private final Map<ProcIncarnation, CompletableFuture<?>> admissions = new HashMap<>();

  /** The procs that count as failing because of their preparation, and not of their member. */
  private final Set<ProcIncarnation> unprepared = new HashSet<>();

  /** A copy, so that no report lacks a deleted shard before the waits after failed loads end. */
  private Optional<View> disk;

  private boolean hasServed;

  /** What all services of a host share. */
  record Host(
      Context agent,
      Preparations preparations,
      Executor diskThreads,
      Alarms alarms,
      BooleanSupplier isShuttingDown,
      Runnable reportSoon) {}

  /**
   * @param position how many services the host has declared before this one
   */
  HostedService(ServiceSpec<?> spec, int position, CompletableFuture<Done> ready, Host host) {
    this.spec = spec;
    this.position = position;
    this.layout = ServiceLayout.of(spec.shape());
    this.size = spec.replicas().orElse(PerShard.all(1)).sum(layout.shards());
    this.ready = ready;
    this.host = host;
    this.agent = host.agent();
    this.preparations = host.preparations();
    this.files =
        spec.localShards()
            .map(local ->
                new ShardFiles(
                    spec.id(),
                    layout.shards(),
                    local,
                    host.preparations().locks(spec.id()),
                    host.diskThreads(),
                    host.alarms(),
                    () -> host.agent().tell(new ServiceEvent.DiskChanged(spec.id()))));
    this.disk = files.isPresent() ? Optional.empty() : Optional.of(View.EMPTY);
    files.ifPresent(ShardFiles::refresh);
  }

  ServiceSpec<?> spec() {
    return spec;
  }

  int position() {
    return position;
  }

  /** Returns the number of ranks that the node has declared. */
  long size() {
    return size;
  }

  /** Returns whether the first listing of the disk has ended, or has taken too long. */
  boolean isListed() {
    return disk.isPresent();
  }

  /** Takes over the latest list of the disk. Returns whether a deletion has freed space. */
  boolean readDisk() {
    long freed = disk.orElse(View.EMPTY).freed();
    disk = files.map(ShardFiles::view).orElse(disk);
    return disk.orElse(View.EMPTY).freed() > freed;
  }

  /** Ends the waits after failed loads, which may have lacked the space that is free now. */
  void onSpaceFreed() {
    recordFailures();
    failures.spaceFreed();
    used.values().forEach(preparations::retry);
  }

  void follow(HostMessage.ServicePlan plan) {
    expect(plan.arriving().getOrDefault(spec.id(), RankSet.none()));
    delete(plan);
    if (plan.ready().contains(spec.id()) && ready.complete(Done.getInstance())) {
      reportSoon();
    }
  }

  private void delete(HostMessage.ServicePlan plan) {
    Set<Integer> obsolete = plan.obsolete().getOrDefault(spec.id(), Set.of());
    if (!obsolete.isEmpty()) {
      files.ifPresent(local ->
          local.deleteAny(
              obsolete.stream().filter(deletable()::contains),
              () -> plan.allowsDeletion(spec.id(), System.nanoTime())));
    }
  }

  /**
   * Omits the shards that a rank uses, loads or has yet to close. A rank that waits after a failed
   * load does none of that, and its files may be what fills the disk.
   */
  private Set<Integer> deletable() {
    Set<Integer> shards = new HashSet<>(files.map(ShardFiles::deletable).orElse(Set.of()));
    shards.retainAll(disk.orElse(View.EMPTY).shards());
    Stream.of(
            ahead.keySet().stream(),
            members.keySet().stream().filter(proc -> !awaitsRetry(proc)).map(HostedService::rank),
            preparations.loads(spec.id()).held().stream())
        .flatMap(ranks -> ranks)
        .map(layout::shardOf)
        .forEach(shards::remove);
    return shards;
  }

  private boolean awaitsRetry(ProcIncarnation proc) {
    return Optional.ofNullable(used.get(proc)).filter(Task::awaitsRetry).isPresent();
  }

  /** Prepares these ranks for their moves, and cancels the preparations for all other moves. */
  void expect(RankSet ranks) {
    Set<Integer> arriving = new TreeSet<>(ranks.stream().boxed().toList());
    ahead.keySet().stream()
        .filter(rank -> !arriving.contains(rank))
        .toList()
        .forEach(this::discard);
    // When nodes stop together, a plan may be older than this node's report of its shutdown.
    if (spec.preparation().isPresent() && !host.isShuttingDown().getAsBoolean()) {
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
            ServiceLayout.nameOf(spec, proc, Optional.empty()),
            layout.shardOf(rank),
            spec.memoryPerRank().get(layout.shardOf(rank)),
            spec.preparation().map(preparation -> () -> load(preparation, rank)),
            Collections.max(List.of(spec.leaveTimeout(), MIN_TIME_TO_LOAD)));
    reportSoon();
    return preparations.start(request, () -> agent.tell(new ServiceEvent.PreparationChanged(proc)));
  }

  /** Loads a rank, and blocks the preparation's thread. */
  private Object load(Preparation<?> preparation, int rank) throws Exception {
    Object value = preparation.load(spec.shape().point(layout.shardOf(rank)));
    files.ifPresent(local -> local.onLoaded(layout.shardOf(rank)));
    return value;
  }

  private void discard(int rank) {
    preparations.release(requireNonNull(ahead.remove(rank)));
    reportSoon();
  }

  void onPreparationChanged(ProcId proc) {
    files.ifPresent(ShardFiles::refresh); // a failed load, too, may have left or removed files
    int rank = proc.rank().value();
    Optional<String> error = Optional.ofNullable(ahead.get(rank)).flatMap(Task::error);
    if (error.isPresent()) {
      failures.failed(rank, error.get(), Cause.LOAD, agent.now());
      discard(rank);
    }
    reportSoon();
  }

  MemberSetup<?> start(ProcIncarnation proc) {
    members.put(proc, new State.Loading());
    Consumer<State> listener = state -> agent.tell(new ServiceEvent.MemberChanged(proc, state));
    CompletableFuture<?> admission = spec.admission().of(rank(proc));
    if (!admission.isDone()) {
      admissions.put(proc, admission);
      reportSoon();
    }
    if (spec.preparation().isEmpty() && spec.memoryPerRank().max() == 0) {
      return new MemberSetup<>(spec, Optional.empty(), admission, listener);
    }
    Task task = Optional.ofNullable(ahead.remove(rank(proc))).orElseGet(() -> prepare(rank(proc)));
    preparations.prioritize(task);
    used.put(proc, task);
    return new MemberSetup<>(spec, Optional.of(task), admission, listener);
  }

  void change(ProcIncarnation proc, State state) {
    State before = members.replace(proc, state);
    unprepared.remove(proc);
    hasServed |= state instanceof State.Serving;
    if (state instanceof State.Serving && before instanceof State.Failing) {
      failures.recovered();
    } else if (state instanceof State.Serving serving && serving.isSettled()) {
      failures.started(rank -> layout.shardOf(rank) == layout.shardOf(rank(proc)));
    }
    reportSoon();
  }

  void onTerminated(ProcIncarnation proc) {
    admissions.remove(proc);
    Optional.ofNullable(used.remove(proc)).ifPresent(preparations::release);
    unprepared.remove(proc);
    if (members.remove(proc) != null) {
      reportSoon();
    }
  }

  /** Returns what the member of a proc was doing when it failed to stop. */
  String activity(ProcIncarnation proc) {
    return members.get(proc) instanceof State.Stuck stuck ? stuck.activity() : "in a handler";
  }

  /** Releases the values of all procs. */
  void close() {
    used.values().forEach(preparations::release);
  }

  /** Keeps the host backing off for as long as a rank fails here. */
  private void recordFailures() {
    used.forEach((proc, task) ->
        task.error()
            .ifPresent(why -> {
              // If the member was failing already, this is a reload, and the member is to blame.
              if (!(members.put(proc, new State.Failing(why)) instanceof State.Failing)) {
                unprepared.add(proc);
              }
            }));
    members.forEach((proc, state) -> {
      if (state instanceof State.Failing failing) {
        if (!unprepared.contains(proc)) {
          failures.failed(rank(proc), failing.error(), Cause.MEMBER, agent.now());
        } else if (awaitsRetry(proc)) { // an attempt that is under way has not failed yet
          failures.failed(rank(proc), failing.error(), Cause.LOAD, agent.now());
        }
      }
    });
  }

  /**
   * @param isStopping tests whether a proc has been told to stop
   */
  ServiceReport report(
      PlanId followed, long followedAtNanos, Predicate<ProcIncarnation> isStopping) {
    recordFailures();
    Set<Integer> serving = new HashSet<>();
    Set<Integer> prepared =
        ahead.keySet().stream()
            .filter(rank -> requireNonNull(ahead.get(rank)).value().isDone())
            .collect(Collectors.toCollection(HashSet::new));
    Map<Integer, String> hung = new HashMap<>();
    Map<Integer, String> stuck = new HashMap<>();
    members.forEach((proc, state) -> {
      if (state instanceof State.Stuck blocked) {
        stuck.put(rank(proc), blocked.activity());
      } else if (!(state instanceof State.Loading || state instanceof State.Failing)
          && !isStopping.test(proc)) {
        serving.add(rank(proc));
      }
      if (awaitsAdmission(proc) && !isStopping.test(proc)) {
        prepared.add(rank(proc));
      }
      if (state instanceof State.Hung busy) {
        hung.put(rank(proc), busy.activity());
      }
    });
    failures
        .backoffLeft(agent.now())
        .ifPresent(left -> agent.schedule(new ServiceEvent.BackoffEnded(spec.id()), left));
    return new ServiceReport(
        layout,
        position,
        spec.preparation().map(Preparation::leaveTimeout),
        spec.memoryPerRank().max(),
        Optional.of(spec.memoryPerRank()).filter(bytes -> bytes.values().size() > 1),
        spec.replicas(),
        spec.returnTimeout(),
        disk.orElseThrow().shards(),
        Optional.of(new ServiceReport.Deletable(deletable(), followedAtNanos)),
        followed,
        ready.isDone(),
        loads(),
        prepared,
        serving,
        hung,
        members.containsValue(new State.Serving(/* isSettled= */ false)),
        ranksIn(State.Failing.class),
        failures.report(agent.now()),
        stuck);
  }

  /** Returns whether only the senders, which don't wait for it yet, keep a member from starting. */
  private boolean awaitsAdmission(ProcIncarnation proc) {
    return Optional.ofNullable(admissions.get(proc)).filter(it -> !it.isDone()).isPresent()
        && Optional.ofNullable(used.get(proc)).stream().allMatch(task -> task.value().isDone());
  }

  private Loads loads() {
    Loads loads = preparations.loads(spec.id());
    Set<Integer> blocked = new HashSet<>(loads.blocked().orElse(Set.of()));
    files.map(ShardFiles::blocked).ifPresent(blocked::addAll);
    return new Loads(
        loads.held(),
        loads.queued(),
        loads.overdue(),
        loads.hasFinishedAny() || hasServed,
        Optional.of(blocked).filter(shards -> !shards.isEmpty()));
  }

  private void reportSoon() {
    host.reportSoon().run();
  }

  private static int rank(ProcIncarnation proc) {
    return proc.id().rank().value();
  }

  private Set<Integer> ranksIn(Class<? extends State> state) {
    return members.keySet().stream()
        .filter(proc -> state.isInstance(members.get(proc)))
        .map(HostedService::rank)
        .collect(Collectors.toSet());
  }
}
