package io.rankmesh.internal.host;

import static java.util.Objects.requireNonNull;

import akka.Done;
import akka.actor.typed.ActorRef;
import akka.actor.typed.javadsl.ActorContext;
import io.rankmesh.actor.Preparation;
import io.rankmesh.actor.ServiceSpec;
import io.rankmesh.internal.host.Preparations.Task;
import io.rankmesh.internal.host.core.StartFailures;
import io.rankmesh.internal.proc.MemberSetup;
import io.rankmesh.internal.proc.MemberSetup.State;
import io.rankmesh.internal.protocol.ServiceLayout;
import io.rankmesh.internal.protocol.ServiceReport;
import io.rankmesh.internal.protocol.ServiceReport.PlanId;
import io.rankmesh.internal.time.Timers;
import io.rankmesh.protocol.host.HostMessage;
import io.rankmesh.topology.ProcId;
import io.rankmesh.topology.ProcIncarnation;
import io.rankmesh.topology.RankSet;
import io.rankmesh.topology.WorldId;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.stream.Collectors;

/**
 * The services that the application has declared on this host. Prepares the ranks that the control
 * plane has planned for it, and reports the state of its members. Runs in the host's agent.
 */
public final class HostedServices {
  /**
   * How long a report waits for further changes. It waits 1 ms longer for each ten ranks, because
   * it lists them all.
   */
  private static final Duration REPORT_DELAY = Duration.ofMillis(20);

  private final ActorRef<HostAgentCommand> agent;
  private final Timers<HostAgentCommand> timers;
  private final HostSetup setup;
  private final Preparations preparations;
  private final Map<WorldId, Service> services = new HashMap<>();
  private PlanId followed = PlanId.NONE;

  public HostedServices(
      ActorContext<HostAgentCommand> context, Timers<HostAgentCommand> timers, HostSetup setup) {
    this.agent = context.getSelf();
    this.timers = timers;
    this.setup = setup;
    this.preparations =
        new Preparations(
            setup.settings().concurrentPreparations(),
            context.getSystem().dynamicAccess().classLoader());
  }

  public void declare(HostAgentCommand.Declare declare) {
    services.put(declare.service().id(), new Service(declare.service(), declare.ready()));
  }

  public void follow(HostMessage.ServicePlan plan) {
    PlanId latest = new PlanId(plan.epoch(), plan.number());
    if (!latest.equals(followed)) {
      followed = latest;
      reportSoon();
    }
    services.forEach(
        (id, service) -> {
          service.expect(plan.arriving().getOrDefault(id, RankSet.none()));
          if (plan.ready().contains(id) && service.ready.complete(Done.getInstance())) {
            reportSoon();
          }
        });
  }

  /**
   * Returns what a new proc needs to run its service's member; empty if its world is not a service
   * of this host. The value from the rank's preparation is kept until {@link #onTerminated}.
   */
  Optional<MemberSetup<?>> start(ProcIncarnation proc) {
    return of(proc.proc()).map(service -> service.start(proc));
  }

  /** Handles a proc whose actors have all terminated. */
  void onTerminated(ProcIncarnation proc) {
    of(proc.proc()).ifPresent(service -> service.onTerminated(proc));
  }

  /** Returns what the member of a proc was doing when it failed to stop. */
  String activity(ProcIncarnation proc) {
    return of(proc.proc()).orElseThrow().members.get(proc) instanceof State.Stuck stuck
        ? stuck.activity()
        : "in a handler";
  }

  public void onMemberChanged(HostAgentCommand.MemberChanged change) {
    of(change.proc().proc()).orElseThrow().change(change.proc(), change.state());
  }

  public void onPreparationEnded(HostAgentCommand.PreparationEnded ended) {
    of(ended.rank()).orElseThrow().onPreparationEnded(ended.rank());
  }

  /**
   * @param isStopping tests whether a proc has been told to stop. A control plane that has just
   *     taken over may not know that.
   */
  Map<WorldId, ServiceReport> report(Predicate<ProcIncarnation> isStopping) {
    return services.values().stream()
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

  private void reportSoon() {
    HostAgentCommand due = new HostAgentCommand.ReportServices();
    if (!timers.isTimerActive(due)) {
      int ranks = services.values().stream().mapToInt(service -> service.spec.shape().size()).sum();
      timers.startSingleTimer(due, REPORT_DELAY.plusMillis(ranks / 10));
    }
  }

  private static int rank(ProcIncarnation proc) {
    return proc.proc().rank().value();
  }

  private final class Service {
    final ServiceSpec<?> spec;
    final CompletableFuture<Done> ready;
    final StartFailures failures = new StartFailures();
    final Map<ProcIncarnation, State> members = new HashMap<>();

    /** The preparations of ranks that have no proc here yet. */
    final Map<Integer, Task> ahead = new HashMap<>();

    final Map<ProcIncarnation, Task> used = new HashMap<>();

    Service(ServiceSpec<?> spec, CompletableFuture<Done> ready) {
      this.spec = spec;
      this.ready = ready;
    }

    void expect(RankSet ranks) {
      Set<Integer> arriving = new TreeSet<>(ranks.stream().boxed().toList());
      ahead.keySet().stream()
          .filter(rank -> !arriving.contains(rank))
          .toList()
          .forEach(this::discard);
      if (spec.preparation().isPresent()) {
        Set<Integer> here = ranksIn(State.class);
        arriving.stream()
            .filter(rank -> !here.contains(rank) && !failures.isBackingOff(rank, setup.now()))
            .forEach(rank -> ahead.computeIfAbsent(rank, this::prepare));
      }
    }

    private Task prepare(int rank) {
      ProcId proc = spec.id().proc(rank);
      return preparations.start(
          proc,
          () -> spec.preparation().orElseThrow().load(spec.shape().point(rank)),
          () -> agent.tell(new HostAgentCommand.PreparationEnded(proc)));
    }

    private void discard(int rank) {
      preparations.release(requireNonNull(ahead.remove(rank)));
      reportSoon();
    }

    void onPreparationEnded(ProcId proc) {
      int rank = proc.rank().value();
      Optional<String> error = Optional.ofNullable(ahead.get(rank)).flatMap(Task::error);
      if (error.isPresent()) {
        failures.failed(rank, error.get(), /* isDown= */ false, setup.now());
        discard(rank);
      }
      reportSoon();
    }

    MemberSetup<?> start(ProcIncarnation proc) {
      members.put(proc, new State.Loading());
      Consumer<State> listener =
          state -> agent.tell(new HostAgentCommand.MemberChanged(proc, state));
      if (spec.preparation().isEmpty()) {
        return new MemberSetup<>(spec, listener);
      }
      Task task =
          Optional.ofNullable(ahead.remove(rank(proc))).orElseGet(() -> prepare(rank(proc)));
      preparations.prioritize(task);
      used.put(proc, task);
      return new MemberSetup<>(spec, task.value(), task::error, listener);
    }

    void change(ProcIncarnation proc, State state) {
      State before = members.replace(proc, state);
      if (state instanceof State.Serving && before instanceof State.Failing) {
        failures.recovered();
      } else if (state instanceof State.Serving serving && serving.isSettled()) {
        failures.started(rank(proc));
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
      Map<Integer, String> stuck = new HashMap<>();
      members.forEach(
          (proc, state) -> {
            if (state instanceof State.Failing failing) {
              failures.failed(rank(proc), failing.error(), /* isDown= */ true, setup.now());
            } else if (state instanceof State.Stuck blocked) {
              stuck.put(rank(proc), blocked.activity());
            }
          });
      return new ServiceReport(
          new ServiceLayout(spec.shape(), spec.replicas()),
          spec.preparation().map(Preparation::leaveTimeout),
          followed,
          ready.isDone(),
          ahead.keySet().stream()
              .filter(rank -> requireNonNull(ahead.get(rank)).value().isDone())
              .collect(Collectors.toSet()),
          ranksIn(State.Serving.class, isStopping.negate()),
          members.containsValue(new State.Serving(/* isSettled= */ false)),
          ranksIn(State.Failing.class),
          failures.report(setup.now()),
          stuck);
    }

    private Set<Integer> ranksIn(Class<? extends State> state) {
      return ranksIn(state, any -> true);
    }

    private Set<Integer> ranksIn(
        Class<? extends State> state, Predicate<ProcIncarnation> isCounted) {
      return members.keySet().stream()
          .filter(proc -> state.isInstance(members.get(proc)) && isCounted.test(proc))
          .map(HostedServices::rank)
          .collect(Collectors.toSet());
    }
  }
}
