package io.rankmesh.chaos.lab;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;

/**
 * A lab of {@code integration-tests/netlab}: machines in network namespaces, and faults of the
 * network between them. Each JVM has its own lab, named after its pid.
 */
public final class Netlab implements AutoCloseable {
  /** The prefix that runs a command at the highest priority, if this process may raise it. */
  static final List<String> URGENT =
      List.of("sh", "-c", "renice -n -20 -p $$ >/dev/null 2>&1; exec \"$@\"", "sh");

  private final List<String> program =
      List.of(
          Path.of(System.getProperty("mesh.checkout"), "integration-tests/netlab/netlab")
              .toString(),
          "--quiet",
          "--lab",
          "mesh" + ProcessHandle.current().pid());

  private Netlab() {}

  /** The reason why a run is not possible on this machine. */
  public static final class Missing extends Exception {
    private static final long serialVersionUID = 1L;

    private Missing(String why) {
      super(why);
    }
  }

  /**
   * Returns a lab without machines.
   *
   * @throws Missing if this machine or user cannot create namespaces and filter their packets
   */
  public static Netlab open() throws Missing {
    Netlab netlab = new Netlab();
    try {
      netlab.run("check");
    } catch (UncheckedIOException e) {
      throw new Missing(
          "netlab needs root, python3, iproute2 and nftables: " + e.getCause().getMessage());
    }
    return netlab;
  }

  /** Creates the machines, in place of any earlier ones. */
  public void up(List<String> machines) {
    run("down");
    run("up", machines.toArray(String[]::new));
  }

  public String addressOf(String machine) {
    return run("ip", machine).strip();
  }

  /** Returns the command prefix that runs a command on this machine. */
  public List<String> on(String machine) {
    List<String> words = new ArrayList<>(program);
    words.addAll(List.of("exec", machine));
    return words;
  }

  /** Runs a command on this machine, and returns its output. */
  public String exec(String machine, String... command) {
    return run(
        "exec", Stream.concat(Stream.of(machine), Stream.of(command)).toArray(String[]::new));
  }

  /**
   * Changes the machines or the network. Runs at the highest priority, because a fault would
   * otherwise last seconds too long on a busy machine.
   *
   * @return the output of the program
   */
  public String run(String verb, String... arguments) {
    List<String> command = new ArrayList<>(URGENT);
    command.addAll(program);
    command.add(verb);
    command.addAll(List.of(arguments));
    try {
      Process process = new ProcessBuilder(command).redirectErrorStream(true).start();
      process.getOutputStream().close();
      String said = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
      int exit = process.onExit().join().exitValue();
      if (exit != 0) {
        throw new IOException(command + " ended with " + exit + ": " + said.strip());
      }
      return said;
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  @Override
  public void close() {
    run("down");
  }
}
