package io.rankmesh.internal.launch;

import static akka.actor.CoordinatedShutdown.clusterDowningReason;
import static akka.actor.CoordinatedShutdown.clusterJoinUnsuccessfulReason;

import akka.Done;
import akka.actor.AddressFromURIString;
import akka.actor.typed.ActorSystem;
import akka.actor.typed.javadsl.Behaviors;
import com.typesafe.config.Config;
import io.rankmesh.Mesh;
import io.rankmesh.MeshRoles;
import io.rankmesh.internal.discovery.AddressSource;
import io.rankmesh.internal.settings.Addresses;
import io.rankmesh.internal.subprocess.ParentWatch;
import io.rankmesh.internal.time.AwakeClock;
import java.net.BindException;
import java.time.Duration;
import java.time.Instant;
import java.util.OptionalInt;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Consumer;
import org.slf4j.LoggerFactory;

/**
 * Runs a node of a mesh as a standalone program, as {@code mesh host} and {@code mesh system} do.
 */
public final class MeshProgram {
  /**
   * Environment variable that makes the node exit with its parent process, even a killed one. The
   * parent sets it to any value, and keeps the standard input of the node open.
   */
  public static final String EXIT_WITH_PARENT = "MESH_EXIT_WITH_PARENT";

  private static final String SEEDS = "akka.cluster.seed-nodes";
  private static final int FAILED = 1;

  /** How long a restarting node waits until its previous ActorSystem has released the port. */
  private static final Duration PORT_TIMEOUT = Duration.ofSeconds(30);

  private static final Duration PORT_INTERVAL = Duration.ofMillis(100);

  private MeshProgram() {}

  /**
   * Runs a node and blocks until it has terminated: because the mesh was stopped, because the
   * cluster removed the node, or because this process received SIGTERM or SIGINT. A node that is
   * removed before it was up restarts.
   *
   * <p>Prints the address of the node to stdout when the node is up: a member of the cluster and,
   * on the control plane, with the mesh's state. Prints the reason for an unexpected termination to
   * stderr. A node without seeds creates a new cluster, unless it {@linkplain
   * NodeConfig#withDiscovery finds} the other nodes. With seeds, the node takes the name of their
   * ActorSystem, so it can join the cluster of an application. Halts the JVM if actors do not stop
   * in time.
   *
   * @param name name of the node in its output, such as {@code host}
   * @param config a complete configuration from {@link NodeConfig}
   * @return the exit code for this process: 0 if the mesh stopped the node, otherwise 1
   * @throws IllegalStateException if the node cannot start, for example because its port is in use
   * @throws IllegalArgumentException if a setting is invalid or an actor type cannot be loaded
   */
  public static int run(String name, Config config) {
    return run(name, config, system -> {});
  }

  /**
   * Runs a node like {@link #run(String, Config)}, with additional components.
   *
   * @param parts starts the components after the mesh has started on this node and before the node
   *     joins the cluster. Called again each time the node restarts in this JVM. They stop with the
   *     ActorSystem. An exception terminates the node.
   */
  public static int run(String name, Config config, Consumer<ActorSystem<?>> parts) {
    if (System.getenv(EXIT_WITH_PARENT) != null) {
      ParentWatch.whenParentExits(
          System.in, () -> Halt.with(name + ": exiting, because its parent process has exited"));
    }
    AtomicBoolean interrupted = new AtomicBoolean();
    Runtime.getRuntime().addShutdownHook(new Thread(() -> interrupted.set(true), name));
    OptionalInt code = runOnce(name, config, parts, interrupted, Duration.ZERO);
    while (code.isEmpty()) {
      code = runOnce(name, config, parts, interrupted, PORT_TIMEOUT);
    }
    return code.getAsInt();
  }

  /**
   * Runs the node until its ActorSystem terminates. Returns the exit code, or empty if the node
   * must restart in this JVM.
   *
   * @param portTimeout how long to wait for a port that is in use
   */
  private static OptionalInt runOnce(
      String name,
      Config config,
      Consumer<ActorSystem<?>> parts,
      AtomicBoolean interrupted,
      Duration portTimeout) {
    ClusterEntry entry = new ClusterEntry(config);
    ActorSystem<Void> system =
        start(name, systemName(config), entry.config(), AwakeClock.instant().plus(portTimeout));
    NodeTermination termination = NodeTermination.of(system, NodeTermination.phaseTimeout(system));
    Mesh mesh = mesh(system, parts.andThen(started -> join(name, system, entry, termination)));
    warnIfInit(name, config);
    CompletableFuture<Done> up = mesh.whenUp();
    long pid = ProcessHandle.current().pid();
    up.thenRun(() -> System.out.println(name + " is up at " + mesh.address() + ", pid " + pid));
    mesh.whenTerminated().thenRun(system::terminate);

    termination.whenOver().toCompletableFuture().join();
    CompletableFuture<Done> ended = mesh.whenTerminated();
    boolean requested = ended.isDone() && !ended.isCompletedExceptionally();
    boolean mayRetry =
        termination.isBecauseOf(clusterDowningReason())
            || (entry.discovers() && termination.isBecauseOf(clusterJoinUnsuccessfulReason()));
    boolean wasUp = up.isDone() && !up.isCompletedExceptionally();
    if (!requested && !interrupted.get() && !wasUp && mayRetry && termination.isComplete()) {
      System.err.println(name + ": restarting, because " + termination.why());
      return OptionalInt.empty();
    }
    if (requested) {
      entry.forgetMembers();
    }
    if (!requested && !interrupted.get()) {
      String remedy = termination.isRefused() ? "" : "; restart it";
      System.err.println(name + " at " + mesh.address() + ": " + termination.why() + remedy);
    }
    int code = requested ? 0 : FAILED;
    if (!interrupted.get() && !termination.isComplete()) {
      System.err.println(name + ": exiting although actors of its procs have not stopped");
      Runtime.getRuntime().halt(code);
    }
    return OptionalInt.of(code);
  }

  /**
   * Starts the ActorSystem.
   *
   * @param waitForPort deadline for retries while the port is in use, on the {@link AwakeClock}
   * @throws IllegalStateException if the node cannot start; the message states the reason
   */
  static ActorSystem<Void> start(
      String name, String systemName, Config config, Instant waitForPort) {
    LoggerFactory.getILoggerFactory(); // SLF4J warns if several threads of Akka initialize it
    while (true) {
      try {
        return ActorSystem.create(Behaviors.empty(), systemName, config);
      } catch (RuntimeException e) {
        Throwable cause = rootCause(e);
        if (!(cause instanceof BindException) || AwakeClock.instant().isAfter(waitForPort)) {
          String reason = cause.getMessage() == null ? cause.toString() : cause.getMessage();
          throw new IllegalStateException(name + " can't start: " + reason, e);
        }
        LockSupport.parkNanos(PORT_INTERVAL.toNanos());
      }
    }
  }

  private static Throwable rootCause(Throwable e) {
    return e.getCause() == null ? e : rootCause(e.getCause());
  }

  /**
   * Prints a warning if this JVM is a host and runs as process 1. The first process of a container
   * must reap all orphaned processes, which a JVM does not do.
   */
  private static void warnIfInit(String name, Config config) {
    if (ProcessHandle.current().pid() == 1
        && config.getStringList("akka.cluster.roles").contains(MeshRoles.HOST)) {
      System.err.println(
          name
              + ": exited processes may remain as zombies, because this JVM is process 1; start it with"
              + " the script `mesh`, or the container with an init process (docker run --init)");
    }
  }

  private static Mesh mesh(ActorSystem<?> system, Consumer<ActorSystem<?>> parts) {
    try {
      Mesh mesh = Mesh.get(system);
      parts.accept(system);
      return mesh;
    } catch (RuntimeException e) {
      system.terminate();
      throw e;
    }
  }

  /**
   * Returns the ActorSystem name of the first seed node, or the default name if there are no seeds.
   * All nodes of an Akka cluster must have the same system name.
   */
  private static String systemName(Config config) {
    return config.getStringList(SEEDS).stream()
        .findFirst()
        .map(seed -> AddressFromURIString.parse(seed).system())
        .orElse(Addresses.SYSTEM_NAME);
  }

  private static void join(
      String name, ActorSystem<Void> system, ClusterEntry entry, NodeTermination termination) {

    String listening = name + " is listening at " + system.address();
    if (entry.discovers()) {
      String source = system.settings().config().getString(NodeConfig.DISCOVERY);
      System.out.println(listening + ", looking up " + source);
      AddressSource.parse(source).addresses(system).thenAccept(termination::joins);
    } else if (!entry.seeds().isEmpty()) {
      System.out.println(listening + ", joining " + String.join(", ", entry.seeds()));
      termination.joins(entry.seeds());
    }
    entry.start(system, name);
  }
}
