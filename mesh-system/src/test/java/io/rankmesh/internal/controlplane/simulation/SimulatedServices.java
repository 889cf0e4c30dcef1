package io.rankmesh.internal.controlplane.simulation;

import io.rankmesh.internal.controlplane.core.state.Effect;
import io.rankmesh.internal.protocol.ServiceReport;
import io.rankmesh.internal.protocol.ServiceReport.FailedStarts;
import io.rankmesh.topology.ProcId;
import io.rankmesh.topology.RankSet;
import io.rankmesh.topology.WorldId;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Predicate;

/** The services of one host: prepares ranks, starts members, reports both, and leaves in order. */
final class SimulatedServices {
  private static final long REPORT_DELAY = 20;
  private static final long START_RETRY = 3_000;
  private static final long BACKOFF = 60_000;
  private static final long LEAVE_TIMEOUT = 30_000;
  private static final long SHUTDOWN_MOST = 15_000;

  final int version;
  private final Mesh mesh;
  private final SimulatedHost host;
  private final Map<WorldId, Service> services = new TreeMap<>();
  private Phase phase = Phase.UP;
  private boolean isReportDue;

  private enum Phase {
    UP,
    ABOUT_TO_LEAVE,
    LEAVING,
    GONE
  }

  private enum State {
    LOADING,
    LOADED,
    FAILING
  }

  /** A preparation, or the start of a member. */
  private static final class Load {
    State state = State.LOADING;
  }

  SimulatedServices(Mesh mesh, SimulatedHost host) {
    this.mesh = mesh;
    this.host = host;
    this.version = mesh.application.version;
    mesh.application.services.forEach(spec -> services.put(spec.id(), new Service(spec)));
  }

  void follow(Effect.PlanServices plan) {
    services.values().forEach(service -> service.follow(plan));
  }

  void begun(SimulatedProc proc) {
    Optional.ofNullable(services.get(proc.id().world()))
        .ifPresent(service -> service.start(proc.rank()));
  }

  void ended(SimulatedProc proc) {
    Optional.ofNullable(services.get(proc.id().world()))
        .ifPresent(service -> service.end(proc.rank()));
  }

  Map<WorldId, ServiceReport> report() {
    Map<WorldId, ServiceReport> reports = new TreeMap<>();
    services.forEach((id, service) -> reports.put(id, service.report()));
    return reports;
  }

  /** Returns the ranks that are prepared or being prepared, and have no member here. */
  List<ProcId> unused() {
    return services.values().stream()
        .flatMap(service -> service.ahead.keySet().stream().map(service.spec.id()::proc))
        .toList();
  }

  private void reportSoon() {
    if (!isReportDue) {
      isReportDue = true;
      host.node.later(
          REPORT_DELAY,
          () -> {
            isReportDue = false;
            host.announceAgain();
          });
    }
  }

  // Leaving

  void leave() {
    if (phase == Phase.UP) {
      boolean waits =
          services.values().stream()
              .anyMatch(
                  service ->
                      service.spec.hasPreparation()
                          || service.spec.layout().replicas().isPresent());
      enter(waits ? Phase.ABOUT_TO_LEAVE : Phase.LEAVING, "on request");
    }
  }

  /** Returns whether the node shuts down, and no longer waits for preparations. */
  boolean hasStoppedWaiting() {
    return phase.compareTo(Phase.LEAVING) >= 0;
  }

  private void enter(Phase next, String why) {
    if (next.compareTo(phase) > 0) {
      phase = next;
      mesh.clock.say("%s is %s %s", host, next, why);
      mesh.seen.add(next + " " + why);
      switch (next) {
        case ABOUT_TO_LEAVE ->
            await(plane -> plane.onAboutToLeave(host), LEAVE_TIMEOUT, Phase.LEAVING);
        case LEAVING ->
            await(plane -> plane.worlds().hosts().leaving(host.node.id), SHUTDOWN_MOST, Phase.GONE);
        default -> mesh.leavesForGood(host.node);
      }
    }
  }

  private void await(Predicate<Plane> consent, long timeout, Phase next) {
    host.node.later(timeout, () -> enter(next, "after a timeout"));
    poll(consent, next);
  }

  private void poll(Predicate<Plane> consent, Phase next) {
    if (next.compareTo(phase) > 0) {
      host.toPlane(
          plane -> {
            Runnable reply =
                () -> mesh.network.send(plane.node, host.node, () -> enter(next, "with consent"));
            plane.commit(consent.test(plane) ? reply : () -> {});
          });
      host.node.later(Times.RETRY, () -> poll(consent, next));
    }
  }

  private final class Service {
    final Application.Service spec;
    final Map<Integer, Load> ahead = new TreeMap<>();
    final Map<Integer, Load> members = new TreeMap<>();
    final Set<Integer> failed = new TreeSet<>();
    long retryAt;
    boolean isReady;

    Service(Application.Service spec) {
      this.spec = spec;
    }

    void follow(Effect.PlanServices plan) {
      RankSet arriving = plan.arriving().getOrDefault(spec.id(), RankSet.none());
      if (ahead.keySet().removeIf(rank -> !arriving.contains(rank))) {
        changed("preparation discarded");
      }
      arriving.stream()
          .filter(rank -> !ahead.containsKey(rank) && !members.containsKey(rank))
          .filter(rank -> !failed.contains(rank) || !isBackingOff())
          .forEach(this::prepare);
      if (!isReady && plan.ready().contains(spec.id())) {
        isReady = true;
        changed("ready");
      }
    }

    private void prepare(int rank) {
      Load load = new Load();
      ahead.put(rank, load);
      host.node.later(
          mesh.application.millisToLoad(),
          () -> {
            if (ahead.get(rank) != load) {
              tryToServe(rank, load); // a member may be waiting for it by now
            } else if (mesh.application.fails(version, rank) && mesh.clock.chance(0.7)) {
              ahead.remove(rank);
              fail(rank);
              changed("preparation failed");
            } else {
              load.state = State.LOADED;
              changed("prepared");
            }
          });
    }

    void start(int rank) {
      Load preparation = ahead.remove(rank);
      if (preparation != null && preparation.state == State.LOADING) {
        members.put(rank, preparation);
      } else {
        Load load = new Load();
        members.put(rank, load);
        long millis =
            preparation == null ? mesh.application.millisToLoad() : mesh.clock.between(1, 500);
        host.node.later(millis, () -> tryToServe(rank, load));
      }
    }

    private void tryToServe(int rank, Load load) {
      if (members.get(rank) != load) {
        return;
      }
      if (mesh.application.fails(version, rank)) {
        load.state = State.FAILING;
        host.node.later(START_RETRY, () -> tryToServe(rank, load));
        changed("member failed");
        return;
      }
      if (load.state == State.FAILING) {
        failed.clear();
        retryAt = 0;
      }
      failed.remove(rank);
      load.state = State.LOADED;
      changed("member serves");
    }

    void end(int rank) {
      members.remove(rank);
      reportSoon();
    }

    /** Unlike that of a real host, the backoff does not grow, which keeps histories short. */
    private void fail(int rank) {
      failed.add(rank);
      retryAt = isBackingOff() ? retryAt : mesh.clock.now() + BACKOFF;
    }

    private boolean isBackingOff() {
      return mesh.clock.now() < retryAt;
    }

    private void changed(String event) {
      mesh.seen.add(event);
      mesh.clock.say("%s, %s: %s; %s", host, spec.id(), event, report());
      reportSoon();
    }

    ServiceReport report() {
      Set<Integer> failing = ranks(members, State.FAILING);
      failing.forEach(this::fail);
      return new ServiceReport(
          spec.layout(),
          Optional.of(Duration.ofMillis(LEAVE_TIMEOUT)).filter(any -> spec.hasPreparation()),
          isReady,
          ranks(ahead, State.LOADED),
          ranks(members, State.LOADED),
          /* isSettling= */ false,
          failing,
          failed.isEmpty()
              ? FailedStarts.NONE
              : new FailedStarts(new TreeSet<>(failed), "broken", false, isBackingOff()),
          Map.of());
    }

    private static Set<Integer> ranks(Map<Integer, Load> loads, State state) {
      return new TreeSet<>(
          loads.keySet().stream().filter(rank -> loads.get(rank).state == state).toList());
    }
  }
}
