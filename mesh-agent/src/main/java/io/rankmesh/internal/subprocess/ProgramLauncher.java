package io.rankmesh.internal.subprocess;

import io.rankmesh.admin.Environment.Exec;
import io.rankmesh.admin.Environment.Ready;
import io.rankmesh.internal.concurrent.Background;
import io.rankmesh.internal.shell.NativeText;
import io.rankmesh.internal.shell.ShellCommand;
import io.rankmesh.internal.shell.UserEnvironment;
import io.rankmesh.internal.subprocess.environment.ProcEnvironment;
import io.rankmesh.internal.subprocess.environment.ProgramEnvironment;
import io.rankmesh.internal.subprocess.pipes.ProcessOutput;
import io.rankmesh.topology.ProcId;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.Proxy;
import java.net.Socket;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.stream.Stream;

/** Starts programs that are unaware of the mesh, and detects when they are ready. Thread-safe. */
public final class ProgramLauncher {
  /** Interval for polling the port of a program that is ready once it listens. */
  private static final long PORT_INTERVAL_MS = 100;

  private final ProcLauncher processes;
  private final String address;
  private final Executor blocking;

  /**
   * @param address the address of this host's node, at which programs may listen
   * @param blocking executor for blocking calls
   */
  public ProgramLauncher(ProcLauncher processes, String address, Executor blocking) {
    this.processes = processes;
    this.address = address;
    this.blocking = blocking;
  }

  /**
   * Starts a program. Its standard input is empty unless a client sends the input of rank 0. Blocks
   * as {@link ProcLauncher#launch} does.
   *
   * @param directory working directory; by default, as {@link Exec#directory()} describes
   * @param group the variables of its process group, which the program can replace
   * @param identity the variables of {@link ProcEnvironment}, which it can't replace
   * @param output receives the output of the program
   * @param period the program runs only during this period; empty if it needs no lease
   */
  public ChildProcess launch(
      ProcId proc,
      Exec program,
      Optional<String> directory,
      Optional<ProgramEnvironment> group,
      Map<String, String> identity,
      ProcessOutput output,
      Optional<LeasePeriod> period)
      throws IOException {
    Map<String, String> variables = new HashMap<>();
    group.ifPresent(peers -> variables.putAll(peers.variables(UserEnvironment.variables())));
    program
        .variables()
        .forEach((name, value) ->
            variables.put(NativeText.fromPortable(name), NativeText.fromPortable(value)));
    variables.putAll(identity);
    Optional<String> preferred = Optional.ofNullable(variables.remove("PWD"));
    Optional<String> chosen = directory.or(() -> preferred.filter(ShellCommand::isAccessible));
    List<String> command =
        Stream.concat(Stream.of(program.program()), program.arguments().stream())
            .map(NativeText::fromPortable)
            .toList();
    ChildProcess process = processes.launch(proc, command, variables, chosen, output, period);
    if (!program.hasInput() || proc.rank().value() > 0) {
      process.closeInput();
    }
    return process;
  }

  /** Completes when a program is ready. */
  public CompletableFuture<Void> whenReady(ChildProcess process, Exec program) {
    if (program.ready() instanceof Ready.Printed) {
      return process.output().whenPrinted();
    }
    CompletableFuture<Void> ready = new CompletableFuture<>();
    if (program.ready() instanceof Ready.Listening listening) {
      blocking.execute(() -> tryPort(listening.port(), process, ready));
    } else {
      ready.complete(null);
    }
    return ready;
  }

  /** Polls the port until it accepts connections or the process has exited. */
  private void tryPort(int port, ChildProcess process, CompletableFuture<Void> ready) {
    if (!process.isAlive() || accepts(address, port) || accepts("localhost", port)) {
      ready.complete(null);
    } else {
      Background.after(Duration.ofMillis(PORT_INTERVAL_MS), blocking)
          .execute(() -> tryPort(port, process, ready));
    }
  }

  private static boolean accepts(String host, int port) {
    try (Socket socket = new Socket(Proxy.NO_PROXY)) {
      socket.connect(new InetSocketAddress(host, port));
      return socket.isConnected();
    } catch (IOException refused) {
      return false;
    }
  }
}
