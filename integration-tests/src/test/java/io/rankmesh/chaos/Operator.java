package io.rankmesh.chaos;

import io.rankmesh.chaos.lab.Lab;
import io.rankmesh.chaos.lab.Timeline;
import io.rankmesh.chaos.schedule.Machine;
import io.rankmesh.chaos.workload.ClientMain;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;

/** Starts and restarts the nodes, and checks the state of the worlds. */
final class Operator {
  private static final Duration STAGGER = Duration.ofSeconds(12);
  private static final Duration FOUNDING = Duration.ofSeconds(60);
  private static final Duration FRESH = Duration.ofSeconds(4);

  private static final Duration LOOK = Duration.ofMillis(200);
  private static final Duration BETWEEN_READS = Duration.ofSeconds(4);
  private static final Duration TELL = Duration.ofSeconds(20);

  private final Lab lab;
  private final Set<Machine> machines;
  private final Duration silence;
  private final Path stateFile;
  private final Timeline timeline;
  private boolean tends;

  Operator(Lab lab, Set<Machine> machines, Duration silence, Path run, Timeline timeline) {
    this.lab = lab;
    this.machines = machines;
    this.silence = silence;
    this.stateFile = ClientMain.stateOf(run);
    this.timeline = timeline;
  }

  /**
   * Starts the control plane nodes together, because they need a majority. The others follow one by
   * one, because the start of a JVM uses a whole processor.
   */
  void start() throws InterruptedException {
    List<Machine> systems = machines.stream().filter(Machine::isSystem).toList();
    systems.forEach(lab.fleet()::start);
    await(FOUNDING, () -> systems.stream().allMatch(lab.fleet()::isUp));
    for (Machine machine : machines) {
      if (!machine.isSystem()) {
        lab.fleet().start(machine);
        await(STAGGER, () -> lab.fleet().isUp(machine));
      }
    }
    tends = true;
  }

  /** Waits for this time. */
  void pass(Duration time) throws InterruptedException {
    await(time, () -> false);
  }

  /** Waits until the condition is true. Returns false if that takes too long. */
  boolean await(Duration within, BooleanSupplier condition) throws InterruptedException {
    long end = System.nanoTime() + within.toNanos();
    while (System.nanoTime() - end < 0) {
      if (tends) {
        lab.fleet().tend();
      }
      if (condition.getAsBoolean()) {
        return true;
      }
      TimeUnit.NANOSECONDS.sleep(Math.min(LOOK.toNanos(), end - System.nanoTime()));
    }
    return false;
  }

  /** Like {@link #await}, for a condition that reads all facts and is therefore slow. */
  boolean awaitFacts(Duration within, BooleanSupplier condition) throws InterruptedException {
    long end = System.nanoTime() + within.toNanos();
    boolean isSo = condition.getAsBoolean();
    while (!isSo && System.nanoTime() - end < 0) {
      pass(BETWEEN_READS);
      isSo = condition.getAsBoolean();
    }
    return isSo;
  }

  /**
   * Waits until all nodes have been members, all worlds LIVE and the job advancing for the
   * tolerated silence. By then, any timeout that a fault has started has expired.
   */
  boolean awaitRest(Duration within) throws InterruptedException {
    Rest rest = new Rest();
    return await(within, rest::isLong);
  }

  private final class Rest {
    private Duration since = timeline.elapsed();
    private Duration lastReport = timeline.elapsed();

    boolean isLong() {
      Duration now = timeline.elapsed();
      if (!isNow()) {
        since = now;
        if (now.minus(lastReport).compareTo(TELL) > 0) {
          lastReport = now;
          timeline.say("  " + state());
        }
      }
      return now.minus(since).compareTo(silence) > 0;
    }

    private boolean isNow() {
      return machines.stream().allMatch(lab.fleet()::isUp)
          && lines().stream().allMatch(this::isHealthy);
    }

    /** A removed node keeps running until it learns of its removal, but is not a member. */
    private boolean isHealthy(String line) {
      return line.equals(ClientMain.members(machines.size()))
          || line.matches(".* LIVE, (\\d+) of \\1 recorders");
    }
  }

  /** Returns the state of the worlds, and the nodes that are not up. */
  String state() {
    List<String> down =
        machines.stream()
            .filter(machine -> !lab.fleet().isUp(machine))
            .map(Machine::toString)
            .toList();
    return String.join("; ", lines()) + (down.isEmpty() ? "" : "; not up: " + down);
  }

  private List<String> lines() {
    try {
      Instant written = Files.getLastModifiedTime(stateFile).toInstant();
      boolean isFresh = written.plus(FRESH).isAfter(Instant.now());
      return isFresh ? Files.readAllLines(stateFile) : List.of("the client sees nothing");
    } catch (IOException e) {
      return List.of("the client has not been up");
    }
  }

  /** Waits until all nodes and the processes of their procs have ended. None is restarted. */
  boolean awaitEnd(Duration within) throws InterruptedException {
    tends = false;
    await(within, () -> lab.fleet().isOver());
    return await(Duration.ofSeconds(10), () -> lab.processes().isEmpty());
  }
}
