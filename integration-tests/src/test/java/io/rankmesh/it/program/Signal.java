package io.rankmesh.it.program;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/** Signals, with their numbers on Linux. */
public enum Signal {
  HUP(1),
  INT(2),
  KILL(9),
  USR1(10),
  USR2(12),
  TERM(15),
  CONT(18),
  STOP(19),
  TSTP(20);

  private static final int EXIT_BASE = 128;
  private static final Path SETSID = Path.of("/usr/bin/setsid");
  private static final Path OWN_STATUS = Path.of("/proc/self/status");

  private final int number;

  Signal(int number) {
    this.number = number;
  }

  /** Returns the exit code of a program that was ended by this signal. */
  public int exitCode() {
    return EXIT_BASE + number;
  }

  public void sendTo(long pid) {
    send(Long.toString(pid));
  }

  /** Sends the signal to each process of the group, as Ctrl-C in a terminal does. */
  void sendToGroup(long leader) {
    send("-" + leader);
  }

  private void send(String target) {
    try {
      new ProcessBuilder("sh", "-c", "kill -s " + name() + " -- " + target).start().onExit().join();
    } catch (IOException e) {
      throw new AssertionError("no shell", e);
    }
  }

  /**
   * Returns a command that runs as the leader of its own process group and reacts to Ctrl-C. This
   * also works if the tests were started in the background, where shells make all children ignore
   * SIGINT, or with {@code nohup}. Without {@code setsid}, the command is unchanged, and can't
   * receive Ctrl-C.
   */
  static List<String> interruptible(List<String> command) {
    if (!Files.isExecutable(SETSID)) {
      return command;
    }
    List<String> wrapped = new ArrayList<>();
    if (isIgnoredHere(INT) || isIgnoredHere(HUP)) {
      wrapped.addAll(List.of("env", "--default-signal=INT,HUP"));
    }
    wrapped.add(SETSID.toString());
    wrapped.addAll(command);
    return wrapped;
  }

  private static boolean isIgnoredHere(Signal signal) {
    if (!Files.isReadable(OWN_STATUS)) {
      return false;
    }
    try {
      return Files.readAllLines(OWN_STATUS).stream()
          .filter(line -> line.startsWith("SigIgn:"))
          .map(line -> Long.parseUnsignedLong(line.substring("SigIgn:".length()).strip(), 16))
          .anyMatch(ignored -> (ignored >> (signal.number - 1) & 1) == 1);
    } catch (IOException e) {
      return false;
    }
  }
}
