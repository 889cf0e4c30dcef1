package io.rankmesh.internal.launch;

import static java.util.Objects.requireNonNull;

import akka.Done;
import akka.actor.ActorSelection;
import akka.actor.typed.ActorRef;
import akka.actor.typed.ActorSystem;
import io.rankmesh.agent.ProcAgent;
import io.rankmesh.internal.code.ApplicationClassPath;
import io.rankmesh.internal.concurrent.Background;
import io.rankmesh.internal.host.HostAgentCommand.Heartbeat;
import io.rankmesh.internal.membership.NodeActors;
import io.rankmesh.internal.os.Signals;
import io.rankmesh.internal.proc.ActorTypes;
import io.rankmesh.internal.proc.lifecycle.LocalProcs;
import io.rankmesh.internal.shell.LogProvider;
import io.rankmesh.internal.subprocess.ParentWatch;
import io.rankmesh.internal.subprocess.environment.ProcConfig;
import io.rankmesh.internal.subprocess.environment.ProcEnvironment;
import io.rankmesh.internal.subprocess.pipes.RankFrames;
import io.rankmesh.internal.time.AwakeClock;
import io.rankmesh.protocol.proc.ProcMessage;
import io.rankmesh.protocol.proc.ResourceMessage;
import io.rankmesh.topology.ProcId;
import io.rankmesh.topology.ProcIncarnation;
import java.io.FileDescriptor;
import java.io.FileInputStream;
import java.io.FileOutputStream;
import java.io.InputStream;
import java.io.PrintStream;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicReference;

/**
 * Entry point of the JVM of one or more procs. Runs a ProcAgent for each, which reaches the control
 * plane through the host that started it. Its node is a member of the cluster only if {@code
 * mesh.proc.cluster-member} is on.
 *
 * <p>When one agent terminates, the others stop too. Exits with the highest of their exit codes.
 * Exits immediately when the host has exited. After SIGTERM or SIGINT, the actors stop first. A
 * node also exits with 1 when it is removed from the cluster, even if some actors do not stop.
 */
public final class ProcMain {
  private static final int FAILED = 1;

  /**
   * Time in seconds that a proc's node gets to terminate after all its actors have been asked to
   * stop.
   */
  private static final long TERMINATION_TIMEOUT_S = 2;

  /**
   * After one proc of this JVM has ended, how long the others may wait for their own stop request
   * before they are stopped with the JVM.
   */
  private static final Duration OWN_STOP_ARRIVES = Duration.ofSeconds(2);

  private ProcMain() {}

  /**
   * Runs the proc without arguments; its settings are in the environment variables of {@link
   * ProcEnvironment}. They are also system properties.
   */
  public static void main(String[] args) {
    LogProvider.preferThatOfApplication();
    AtomicReference<Runnable> sendHeartbeat = new AtomicReference<>(() -> {});
    ParentWatch.listen(
        new FileInputStream(FileDescriptor.in),
        () -> requireNonNull(sendHeartbeat.get()).run(),
        () -> Runtime.getRuntime().halt(FAILED)); // no message, because the host is gone
    System.setIn(InputStream.nullInputStream()); // actors must not read the host's messages
    Signals.handle("USR1", () -> {}); // ignore the signal until user code installs a handler
    Signals.handle("USR2", () -> {});
    ApplicationClassPath.keepOpen();
    try {
      ProcEnvironment environment = ProcEnvironment.from(System.getenv());
      Map<ProcId, Integer> procs = environment.procsOfJvm(System.getenv());
      if (procs.size() > 1) {
        System.setOut(framed(FileDescriptor.out));
        System.setErr(framed(FileDescriptor.err));
      }
      ActorSystem<Void> system = start(environment);
      sendHeartbeat.set(heartbeatSender(system, environment));
      run(system, environment, procs);
    } catch (IllegalArgumentException e) {
      System.err.println("proc: " + e.getMessage() + "; this program is started by a mesh host");
      System.exit(FAILED);
    }
  }

  private static PrintStream framed(FileDescriptor pipe) {
    return new PrintStream(
        new RankFrames.Writer(
            new FileOutputStream(pipe),
            () -> LocalProcs.currentActor().map(actor -> actor.owner().rank().value())));
  }

  private static ActorSystem<Void> start(ProcEnvironment environment) {
    try {
      return ProcNode.start(environment.host(), ProcConfig.ofHost(System.getenv()));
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

  private static Runnable heartbeatSender(ActorSystem<?> system, ProcEnvironment environment) {
    ActorSelection host = NodeActors.hostAgent(system, environment.host().address()).toClassic();
    Heartbeat heartbeat =
        new Heartbeat(new ProcIncarnation(environment.proc(), environment.incarnation()));
    return () -> host.tell(heartbeat, akka.actor.ActorRef.noSender());
  }

  private static void run(
      ActorSystem<Void> system, ProcEnvironment environment, Map<ProcId, Integer> procs) {
    environment.variables().forEach(System::setProperty);
    CompletableFuture<Integer> exitCode = new CompletableFuture<>();
    NodeTermination termination =
        NodeTermination.of(system, Duration.ofSeconds(TERMINATION_TIMEOUT_S));
    CompletableFuture<Done> over = termination.whenOver().toCompletableFuture();
    List<ActorRef<ProcMessage>> agents = new ArrayList<>();
    List<CompletableFuture<Integer>> codes = new ArrayList<>();
    ActorTypes types = MeshNode.actorTypes(system);
    procs.forEach((proc, localRank) -> {
      CompletableFuture<Integer> code = new CompletableFuture<>();
      agents.add(ProcNode.startAgent(system, environment, types, proc, localRank, code::complete));
      codes.add(code);
    });
    CompletableFuture<?>[] ended = codes.toArray(CompletableFuture<?>[]::new);
    CompletableFuture.anyOf(ended)
        .thenCompose(first -> AwakeClock.after(OWN_STOP_ARRIVES))
        .thenRun(() -> agents.forEach(ProcAgent::stopWithJvm));
    CompletableFuture.allOf(ended)
        .thenRun(() -> {
          exitCode.complete(codes.stream().mapToInt(CompletableFuture::join).max().orElseThrow());
          system.terminate();
          // Limit the wait, because an actor that does not stop keeps the ActorSystem from
          // terminating.
          Background.completeOnTimeout(
              over, Done.getInstance(), Duration.ofSeconds(TERMINATION_TIMEOUT_S));
        });
    ExitWatch.start(
        system,
        environment.proc(),
        () -> {
          agents.forEach(
              agent -> agent.tell(new ResourceMessage.StopAll("its process received a signal")));
          over.join();
        });
    over.join();
    exit(environment, exitCode, termination);
  }

  /**
   * Exits the JVM, and prints why if the procs have not stopped. Shutdown hooks run, and may use
   * the rest of the grace period.
   */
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
