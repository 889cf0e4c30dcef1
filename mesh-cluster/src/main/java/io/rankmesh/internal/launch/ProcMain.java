package io.rankmesh.internal.launch;

import akka.Done;
import akka.actor.ActorSelection;
import akka.actor.typed.ActorRef;
import akka.actor.typed.ActorSystem;
import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import io.rankmesh.internal.host.HostAgent;
import io.rankmesh.internal.membership.NodeActors;
import io.rankmesh.internal.os.Signals;
import io.rankmesh.internal.process.ParentWatch;
import io.rankmesh.internal.process.environment.ProcConfig;
import io.rankmesh.internal.process.environment.ProcEnvironment;
import io.rankmesh.protocol.host.HostMessage;
import io.rankmesh.protocol.proc.ProcMessage;
import io.rankmesh.protocol.proc.ResourceMessage;
import io.rankmesh.topology.ProcStart;
import java.io.FileDescriptor;
import java.io.FileInputStream;
import java.io.InputStream;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReference;

/**
 * Entry point of a proc with its own JVM. Runs a ProcAgent, which reaches the control plane through
 * the host that started it. Its node is a member of the cluster only if {@code
 * mesh.proc.cluster-member} is on.
 *
 * <p>Exits with the exit code of the agent. Exits immediately when the host has exited. After
 * SIGTERM or SIGINT, the actors stop first. A member also exits with 1 when it is removed from the
 * cluster, even if some actors do not stop.
 */
public final class ProcMain {
  private static final int FAILED = 1;

  /**
   * Time in seconds that a proc's node gets to terminate after all its actors have been asked to
   * stop.
   */
  private static final long TERMINATION_TIMEOUT_S = 2;

  /**
   * System.exit must exit the JVM immediately. With Akka's shutdown hook the JVM would wait for the
   * actor that called System.exit, and that actor can't stop. The control plane removes the node
   * when the host reports the exit.
   */
  private static final Config NO_SHUTDOWN_HOOK =
      ConfigFactory.parseString("akka.coordinated-shutdown.run-by-jvm-shutdown-hook = off");

  private ProcMain() {}

  /**
   * Runs the proc without arguments; its settings are in the environment variables of {@link
   * ProcEnvironment}. They are also system properties.
   */
  public static void main(String[] args) {
    AtomicReference<Runnable> sendHeartbeat = new AtomicReference<>(() -> {});
    ParentWatch.listen(
        new FileInputStream(FileDescriptor.in),
        () -> sendHeartbeat.get().run(),
        () ->
            Runtime.getRuntime().halt(FAILED)); // silently, because only the host reads its output
    System.setIn(InputStream.nullInputStream()); // actors must not read the host's messages
    Signals.handle("USR1", () -> {}); // until user code installs its own handlers
    Signals.handle("USR2", () -> {});
    try {
      ProcEnvironment environment = ProcEnvironment.from(System.getenv());
      ActorSystem<Void> system = start(environment);
      ActorRef<HostMessage> hostAgent = NodeActors.hostAgent(system, environment.host().address());
      sendHeartbeat.set(heartbeatSender(system, hostAgent, environment));
      run(system, environment);
    } catch (IllegalArgumentException e) {
      System.err.println("proc: " + e.getMessage() + "; this program is started by a mesh host");
      System.exit(FAILED);
    }
  }

  private static ActorSystem<Void> start(ProcEnvironment environment) {
    try {
      return ProcNode.start(
          environment.host(),
          NO_SHUTDOWN_HOOK
              .withFallback(ProcConfig.ofHost(System.getenv()))
              .withFallback(ConfigFactory.defaultApplication()));
    } catch (RuntimeException e) {
      System.err.println(
          "proc "
              + environment.proc()
              + ": can't start: "
              + (e.getMessage() == null ? e : e.getMessage()));
      System.exit(FAILED);
      throw e;
    }
  }

  private static Runnable heartbeatSender(
      ActorSystem<?> system, ActorRef<HostMessage> hostAgent, ProcEnvironment environment) {
    ActorSelection host = system.classicSystem().actorSelection(hostAgent.path());
    HostAgent.Heartbeat heartbeat =
        new HostAgent.Heartbeat(new ProcStart(environment.proc(), environment.start()));
    return () -> host.tell(heartbeat, akka.actor.ActorRef.noSender());
  }

  private static void run(ActorSystem<Void> system, ProcEnvironment environment) {
    environment.variables().forEach(System::setProperty);
    CompletableFuture<Integer> exitCode = new CompletableFuture<>();
    NodeTermination termination =
        NodeTermination.of(system, Duration.ofSeconds(TERMINATION_TIMEOUT_S));
    CompletableFuture<Done> over = termination.whenOver().toCompletableFuture();
    ActorRef<ProcMessage> agent =
        ProcNode.startAgent(
            system,
            environment,
            code -> {
              exitCode.complete(code);
              system.terminate();
              // Actors that do not stop keep an ActorSystem from terminating.
              over.completeOnTimeout(Done.getInstance(), TERMINATION_TIMEOUT_S, TimeUnit.SECONDS);
            });
    ExitWatch.start(
        system,
        environment.proc(),
        () -> {
          agent.tell(new ResourceMessage.StopAll("its process received a signal"));
          over.join();
        });
    over.join();
    exit(environment, exitCode, termination);
  }

  /** Runs the shutdown hooks, which may use the rest of the grace period. */
  private static void exit(
      ProcEnvironment environment,
      CompletableFuture<Integer> exitCode,
      NodeTermination termination) {
    if (!exitCode.isDone()) {
      System.err.println("proc " + environment.proc() + ": exiting, because " + termination.why());
    }
    System.exit(exitCode.getNow(FAILED));
  }
}
