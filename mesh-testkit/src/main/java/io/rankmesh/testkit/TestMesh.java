package io.rankmesh.testkit;

import akka.actor.ActorRef;
import akka.actor.CoordinatedShutdown;
import akka.actor.PoisonPill;
import akka.actor.typed.ActorRefResolver;
import akka.actor.typed.ActorSystem;
import akka.actor.typed.javadsl.Adapter;
import akka.cluster.typed.Cluster;
import akka.pattern.Patterns;
import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import io.rankmesh.Mesh;
import io.rankmesh.MeshRoles;
import io.rankmesh.MeshSetup;
import io.rankmesh.World;
import io.rankmesh.WorldSpec;
import io.rankmesh.actor.ActorType;
import io.rankmesh.admin.ProcHealth;
import io.rankmesh.admin.ProcInfo;
import io.rankmesh.admin.SnapshotFilter;
import io.rankmesh.admin.SystemSnapshot;
import io.rankmesh.internal.concurrent.Background;
import io.rankmesh.internal.downing.ClusterState;
import io.rankmesh.internal.downing.Leases;
import io.rankmesh.internal.launch.LocalNodes;
import io.rankmesh.internal.launch.NodeConfig;
import io.rankmesh.internal.os.Processes;
import io.rankmesh.internal.settings.ConfigFiles;
import io.rankmesh.topology.ProcAddress;
import io.rankmesh.topology.ProcId;
import io.rankmesh.topology.Shape;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Future;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;
import java.util.function.UnaryOperator;

/**
 * A mesh for tests, with fault injection. Its nodes run in this JVM, and form a cluster like that
 * of an application: each host also has the role {@code mesh-system}. The specification of a world
 * decides where its ranks run: in this JVM, which is fast, or each in its own ({@link
 * WorldSpec#withJvmProcs}), as in production. JUnit tests obtain a mesh through {@link MeshTest}.
 *
 * <table>
 *  <caption>Faults</caption> <tr><th>method</th><th>rank in this JVM</th><th>rank with its own JVM</th></tr> <tr><td>{@link #kill}</td> <td>stops the actors, then reports the rank as lost</td> <td>kills the process (SIGKILL)</td></tr> <tr><td>{@link #pause}</td> <td>its actors handle no messages; the mesh still considers it alive</td> <td>suspends the process (SIGSTOP); the mesh loses the rank if it is paused for too long</td></tr> <tr><td>{@link #failNext}</td> <td colspan="2">the next actor on the rank to receive a message throws an exception</td></tr>
 * </table>
 *
 * <p>All methods block and may be called from any thread. Pausing a process requires the command
 * {@code kill}.
 */
public final class TestMesh implements AutoCloseable {
  private static final Config DEFAULTS = ConfigFactory.parseResources("mesh-testkit.conf");

  /** Time for a host to join or leave, and for the actors of a killed rank in this JVM to stop. */
  private static final Duration TIMEOUT = Duration.ofMinutes(2);

  private static final Duration POLL_INTERVAL = Duration.ofMillis(10);

  private final LocalNodes local;
  private final AtomicInteger worlds = new AtomicInteger();

  /** For each paused rank, the action that resumes it. */
  private final Map<ProcAddress, Runnable> paused = new ConcurrentHashMap<>();

  private TestMesh(LocalNodes local) {
    this.local = local;
  }

  /**
   * Starts a mesh with one host.
   *
   * @param types actor types for ranks inside this JVM that are neither registered on the class
   *     path nor in a static field of the class that defines them
   */
  public static TestMesh start(ActorType<?, ?>... types) {
    return start(1, "", types);
  }

  /**
   * Starts a mesh with several hosts, and waits until all have joined.
   *
   * @param settings HOCON that overrides {@code application.conf}
   */
  public static TestMesh start(int hosts, String settings, ActorType<?, ?>... types) {
    Config all =
        ConfigFactory.parseString(settings)
            .withFallback(ConfigFiles.application())
            .withFallback(DEFAULTS);
    LocalNodes local =
        new LocalNodes(all, MeshSetup.withActorTypes(types), UnaryOperator.identity());
    TestMesh started = new TestMesh(local);
    try {
      // A single host shares the node of the test, because one node starts faster than two.
      if (hosts > 1) {
        local.add(NodeConfig.withRoles(MeshRoles.CLIENT), 0, ConfigFactory.empty());
      }
      do {
        started.join();
      } while (started.nodes().size() < hosts);
    } catch (RuntimeException e) {
      started.close();
      throw e;
    }
    return started;
  }

  private void awaitJoined(ActorSystem<?> node) {
    Future<?> up = Mesh.get(node).whenUp();
    await(node, "join", () -> up.isDone() && isKnownHost(node.address().toString()));
  }

  private boolean isKnownHost(String address) {
    SystemSnapshot snapshot = snapshot();
    return snapshot.idleHosts().contains(address)
        || snapshot.worlds().stream()
            .flatMap(world -> world.hosts().stream())
            .anyMatch(host -> host.node().equals(address));
  }

  private SystemSnapshot snapshot() {
    return value(mesh().snapshot(SnapshotFilter.all()));
  }

  private static void await(ActorSystem<?> node, String action, BooleanSupplier isDone) {
    long start = System.nanoTime();
    while (!isDone.getAsBoolean()) {
      if (System.nanoTime() - start > TIMEOUT.toNanos()) {
        throw new IllegalStateException(
            "node %s did not %s within %d s; see its log"
                .formatted(node.address(), action, TIMEOUT.toSeconds()));
      }
      LockSupport.parkNanos(POLL_INTERVAL.toNanos());
    }
  }

  /**
   * Returns the mesh of {@link #system}. Other applications attach to it at {@link Mesh#address()}.
   */
  public Mesh mesh() {
    return Mesh.get(system());
  }

  /**
   * Returns the ActorSystem of the oldest running node. A mesh that starts with several hosts has a
   * further node for this purpose, so that the test's handles outlive the hosts.
   */
  public ActorSystem<?> system() {
    return local.oldest();
  }

  /**
   * Returns the ActorSystem of each host, oldest first. {@link Mesh#get} returns the mesh of such a
   * node, as in an application. The list is a copy, so nodes may join and leave in a loop over it.
   */
  public List<ActorSystem<?>> nodes() {
    return local.withRole(MeshRoles.HOST);
  }

  /** Starts a host on a new node, waits until it can get ranks, and returns its ActorSystem. */
  public ActorSystem<?> join() {
    return join(ConfigFactory.empty());
  }

  /**
   * Starts a host like {@link #join()}.
   *
   * @param settings override those of the mesh on this node, such as {@code
   *     akka.cluster.app-version}
   */
  public ActorSystem<?> join(Config settings) {
    ActorSystem<?> node =
        local.add(NodeConfig.withRoles(MeshRoles.SYSTEM, MeshRoles.HOST), 0, settings);
    Leases.get(node).shareJvmWithAll();
    awaitJoined(node);
    return node;
  }

  /**
   * Runs the CoordinatedShutdown of a node, as SIGTERM does in a deployment. Waits until the node
   * has terminated and the cluster has removed it. Any node can leave. Its handles end with it, and
   * all worlds end with the last host.
   *
   * @throws IllegalArgumentException if the node is neither {@link #system} nor one of {@link
   *     #nodes}
   */
  public void leave(ActorSystem<?> node) {
    if (local.running().stream().noneMatch(own -> own.address().equals(node.address()))) {
      throw new IllegalArgumentException(
          "node %s is not a running node of this mesh; pass one of nodes()"
              .formatted(node.address()));
    }
    CoordinatedShutdown.get(node).runAll(CoordinatedShutdown.jvmExitReason());
    await(node, "terminate", () -> node.whenTerminated().isCompleted());
    await(
        node,
        "leave",
        () ->
            local.running().stream()
                .flatMap(other -> ClusterState.members(Cluster.get(other).state()))
                .noneMatch(member -> member.address().equals(node.address())));
  }

  /**
   * Creates a world with ranks in this JVM, all on one host, and waits until it is live.
   *
   * @param shape such as {@code host=2,slot=4}
   */
  public World world(String shape) {
    Shape parsed = Shape.parse(shape);
    return world(
        WorldSpec.named("test" + worlds.incrementAndGet())
            .withShape(parsed)
            .withProcsPerHost(parsed.size()));
  }

  /**
   * Creates a world and waits until it is live.
   *
   * @throws io.rankmesh.MeshException if the world is refused, loses a rank, or is not live in
   *     time; the message lists the ranks concerned
   */
  public World world(WorldSpec spec) {
    return value(mesh().createWorld(spec));
  }

  /**
   * Kills a rank, as a crash would, and waits until it has terminated. The mesh reports the loss a
   * moment later. A process is killed with SIGKILL. The actors of a rank in this JVM stop
   * gracefully, because a thread cannot be killed.
   *
   * @throws IllegalArgumentException if the rank does not exist
   * @throws IllegalStateException if the rank has already exited
   */
  public void kill(World world, int rank) {
    ProcInfo proc = proc(world, rank);
    if (isInside(proc)) {
      resume(proc);
      ActorRef agent =
          Adapter.toClassic(
              ActorRefResolver.get(system()).resolveActorRef(proc.address().reference()));
      value(Background.fromAkka(Patterns.gracefulStop(agent, TIMEOUT, PoisonPill.getInstance())));
    } else {
      ProcessHandle process = process(proc);
      process.destroyForcibly();
      value(Processes.exitOf(process));
      paused.remove(proc.address());
    }
  }

  /**
   * Pauses a rank until {@link #resume}.
   *
   * <p>In this JVM, the actors of the rank finish their current message, and then handle no more.
   * The mesh considers the rank alive, however long it is paused. A process is suspended (SIGSTOP),
   * with its connections open. The rank becomes unreachable after {@code
   * akka.cluster.failure-detector.acceptable-heartbeat-pause}, a minute in a test mesh, and is lost
   * after another {@code mesh.tolerated-silence}.
   *
   * @throws IllegalArgumentException if the rank does not exist
   * @throws IllegalStateException if the rank has exited
   */
  public void pause(World world, int rank) {
    ProcInfo proc = proc(world, rank);
    if (isInside(proc)) {
      RankFaults faults = RankFaults.of(proc.address());
      paused.put(proc.address(), faults::resume);
      faults.pause();
    } else {
      long pid = process(proc).pid();
      paused.put(proc.address(), () -> signal("CONT", pid));
      signal("STOP", pid);
    }
  }

  /**
   * Resumes a paused rank. Does nothing if the rank is not paused.
   *
   * @throws IllegalArgumentException if the rank does not exist
   * @throws IllegalStateException if the rank has exited
   */
  public void resume(World world, int rank) {
    resume(proc(world, rank));
  }

  private void resume(ProcInfo proc) {
    Optional.ofNullable(paused.remove(proc.address())).ifPresent(Runnable::run);
  }

  /**
   * Makes the next actor on a rank to receive a message throw {@link InjectedFailure} instead of
   * handling it. The actor may be spawned after this call. The rank and its other actors keep
   * running. Works for ranks in this JVM and for processes that have this library on their class
   * path.
   *
   * @throws io.rankmesh.MeshException if the rank does not exist or has exited
   */
  public void failNext(World world, int rank) {
    value(value(world.at(rank).spawn(FailNext.NAME, FailNext.TYPE, new FailNext.Params())).stop());
  }

  /** Returns the current proc of a rank, which changes when the rank is restarted. */
  private ProcInfo proc(World world, int rank) {
    ProcId proc = world.id().proc(rank);
    ProcInfo found =
        value(mesh().snapshot(SnapshotFilter.world(world.ref()))).worlds().stream()
            .flatMap(snapshot -> snapshot.procs().stream())
            .filter(info -> info.proc().equals(proc))
            .findFirst()
            .orElseThrow(() -> new IllegalArgumentException(proc + " does not exist in " + world));
    if (found.health() instanceof ProcHealth.Exited) {
      throw new IllegalStateException(proc + " has exited");
    }
    return found;
  }

  private static boolean isInside(ProcInfo proc) {
    return proc.pid() == ProcessHandle.current().pid();
  }

  private static ProcessHandle process(ProcInfo proc) {
    return ProcessHandle.of(proc.pid())
        .filter(Processes::isRunning)
        .orElseThrow(() -> new IllegalStateException(proc.proc() + " has exited"));
  }

  private static void signal(String name, long pid) {
    try {
      Processes.await(new ProcessBuilder("sh", "-c", "kill -" + name + " " + pid).start());
    } catch (IOException e) {
      throw new UncheckedIOException("can't run sh to signal process " + pid, e);
    }
  }

  private static <T> T value(CompletionStage<T> stage) {
    try {
      return stage.toCompletableFuture().join();
    } catch (CompletionException e) {
      throw e.getCause() instanceof RuntimeException cause ? cause : e;
    }
  }

  /** Resumes paused ranks, stops every world and the mesh, and waits until they have terminated. */
  @Override
  public void close() {
    paused.values().forEach(Runnable::run);
    local.close();
  }

  /** The exception that {@link #failNext} makes an actor throw. */
  public static final class InjectedFailure extends RuntimeException {
    private static final long serialVersionUID = 1L;

    InjectedFailure() {
      super("requested by TestMesh.failNext");
    }
  }
}
