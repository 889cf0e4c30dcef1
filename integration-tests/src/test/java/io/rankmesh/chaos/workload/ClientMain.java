package io.rankmesh.chaos.workload;

import akka.Done;
import akka.actor.typed.ActorSystem;
import akka.actor.typed.javadsl.Behaviors;
import akka.cluster.ClusterEvent.CurrentClusterState;
import akka.cluster.Member;
import akka.cluster.MemberStatus;
import akka.cluster.typed.Cluster;
import io.rankmesh.Mesh;
import io.rankmesh.MeshRoles;
import io.rankmesh.admin.SnapshotFilter;
import io.rankmesh.admin.WorldEvent;
import io.rankmesh.chaos.fact.Fact;
import io.rankmesh.chaos.fact.Fact.Milestone;
import io.rankmesh.chaos.fact.FactLog;
import io.rankmesh.chaos.fact.InstanceId;
import io.rankmesh.internal.launch.NodeConfig;
import io.rankmesh.internal.settings.Addresses;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;

/**
 * The client of a run: a node that creates the worlds, creates them again after a loss, casts to
 * them, and runs each {@link Activity}. Arguments: its address, its port, and the nodes to join.
 * Ends with 0 after it has shut down the mesh, and with 1 if the cluster has removed it or it has
 * found no control plane.
 */
public final class ClientMain {
  private static final String NAME = "client";
  private static final String STATE = "state";
  private static final long BEAT_MS = 200;
  private static final long TEND_MS = 500;
  private static final long SHUT_DOWN_S = 45;

  private final ActorSystem<Void> system;
  private final Mesh mesh;
  private final String self = InstanceId.of(NAME);
  private final FactLog log = FactLog.ofThisProcess();
  private final Casting casting;
  private final Population population;
  private boolean isReported;

  private ClientMain(ActorSystem<Void> system) {
    this.system = system;
    this.mesh = Mesh.get(system);
    this.casting = new Casting(self);
    this.population = new Population(mesh, casting);
  }

  public static void main(String[] arguments) {
    List<String> seeds = List.of(arguments).subList(2, arguments.length);
    ActorSystem<Void> system =
        ActorSystem.create(
            Behaviors.empty(),
            Addresses.SYSTEM_NAME,
            NodeConfig.withRoles(MeshRoles.CLIENT)
                .withAddress(arguments[0], Integer.parseInt(arguments[1]))
                .withSeeds(seeds)
                .load());
    system.getWhenTerminated().thenRun(() -> Runtime.getRuntime().halt(1));
    try {
      new ClientMain(system).run();
    } catch (Exception e) { // the threads of the node would keep the process from being restarted
      e.printStackTrace();
      Runtime.getRuntime().halt(1);
    }
  }

  private void run() throws Exception {
    log.add(new Fact.Started(self, "", 0, 0));
    ScheduledExecutorService beats = Executors.newSingleThreadScheduledExecutor();
    beats.scheduleWithFixedDelay(this::beat, 0, BEAT_MS, TimeUnit.MILLISECONDS);
    subscribe().join();
    System.out.println("client is up at " + mesh.address());
    List<Activity> activities =
        List.of(
            new NameReuse(mesh), new StaleHandles(mesh), new LargeWorlds(mesh), new Training(mesh));
    List<Thread> threads = activities.stream().map(Activity::start).toList();
    while (Phase.now() != Phase.SHUT_DOWN) {
      List<String> state = new ArrayList<>(population.tend());
      activities.forEach(activity -> activity.unrest().ifPresent(state::add));
      state.add(members(countMembers()));
      write(state);
      boolean isDue = Phase.now() == Phase.REPORT && threads.stream().noneMatch(Thread::isAlive);
      if (isDue && !isReported && population.report()) {
        isReported = true;
        log.add(new Fact.Reached(Milestone.REPORTED, "all lives that the control plane knows"));
      }
      Thread.sleep(TEND_MS);
    }
    shutDown();
  }

  private int countMembers() {
    CurrentClusterState cluster = Cluster.get(system).state();
    int count = 0;
    for (Member member : cluster.getMembers()) {
      if (member.status() == MemberStatus.up() && !cluster.getUnreachable().contains(member)) {
        count++;
      }
    }
    return count;
  }

  /** Returns the line of the state that says how many nodes are up and reachable. */
  public static String members(int count) {
    return count + " reachable members";
  }

  private void beat() {
    try {
      log.add(new Fact.Beat(self));
      Phase phase = Phase.now();
      if (phase.isSending()) {
        casting.castAll(phase);
      }
    } catch (RuntimeException e) { // otherwise the executor would stop silently
      e.printStackTrace();
    }
  }

  /** Replaces a subscription that fails, so that the next fault has one to test. */
  private CompletableFuture<?> subscribe() {
    return mesh.events(SnapshotFilter.all(), this::onEvent)
        .thenAccept(events -> events.whenTerminated().exceptionally(this::resubscribe));
  }

  private Done resubscribe(Throwable failure) {
    log.add(new Fact.GaveUp("events", failure.getMessage()));
    subscribe();
    return Done.getInstance();
  }

  private void onEvent(WorldEvent event) {
    if (event instanceof WorldEvent.Change change) {
      log.add(
          new Fact.WorldTold(
              change.world().name(), event.getClass().getSimpleName(), event.toString()));
    }
  }

  private void shutDown() throws InterruptedException {
    var outcome = Population.await("shutdown", mesh.admin().shutdown(), SHUT_DOWN_S);
    System.out.println("shut down: " + outcome);
    if (outcome.isEmpty()) {
      log.add(new Fact.Reached(Milestone.NOT_SHUT_DOWN, "the control plane did not answer"));
    }
    Runtime.getRuntime().halt(0);
  }

  private static void write(List<String> state) throws IOException {
    Path run = FactLog.directory();
    Path next = Files.write(run.resolve(STATE + ".next"), state);
    Files.move(next, run.resolve(STATE), StandardCopyOption.ATOMIC_MOVE);
  }

  /** Returns the file with the last state of a run's worlds as seen by the client. */
  public static Path stateOf(Path run) {
    return run.resolve(STATE);
  }
}
