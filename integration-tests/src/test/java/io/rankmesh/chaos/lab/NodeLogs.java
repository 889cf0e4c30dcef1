package io.rankmesh.chaos.lab;

import io.rankmesh.chaos.fact.Entry;
import io.rankmesh.chaos.fact.Fact;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.time.LocalTime;
import java.time.ZoneOffset;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** The facts in the logs of the nodes: obeyed commands, and decisions of control planes. */
public final class NodeLogs {
  private static final Pattern OBEYED = Pattern.compile("(\\S+): received (\\S+), epoch (\\d+)");
  private static final Pattern UP = Pattern.compile("system is up at \\S+, pid (\\d+)");

  /** The start of a control plane, or an event, which it publishes once the change is stored. */
  private static final Pattern DECIDED =
      Pattern.compile(
          "(?<time>[0-9:.]{12}) INFO +(?<text>(world|proc) .*"
              + "|system: the control plane has started, epoch (?<epoch>\\d+))");

  private final Instant now = Instant.now();
  private final long nowNanos = System.nanoTime();
  private final List<Entry> facts = new ArrayList<>();

  private NodeLogs() {}

  /** Returns the facts, those of each node in their order. */
  public static List<Entry> read(Path run) {
    NodeLogs logs = new NodeLogs();
    try (Stream<Path> files = Files.list(run.resolve("nodes"))) {
      for (Path file : files.sorted().toList()) {
        List<String> lines = Files.readAllLines(file);
        logs.readCommands(file, lines);
        lines.stream()
            .map(UP::matcher)
            .filter(Matcher::find)
            .findFirst()
            .ifPresent(up -> logs.readDecisions(file, lines, Long.parseLong(up.group(1))));
      }
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
    return logs.facts;
  }

  private void readDecisions(Path file, List<String> lines, long pid) {
    long epoch = 0;
    for (int number = 1; number <= lines.size(); number++) {
      Matcher found = DECIDED.matcher(lines.get(number - 1));
      if (found.matches()) {
        epoch = found.group("epoch") == null ? epoch : Long.parseLong(found.group("epoch"));
        Duration age = age(LocalTime.parse(found.group("time")));
        facts.add(
            new Entry(
                nowNanos - age.toNanos(),
                ChronoUnit.MICROS.between(Instant.EPOCH, now.minus(age)),
                pid,
                new Fact.Decided(epoch, found.group("text")),
                file.getFileName() + ":" + number));
      }
    }
  }

  /** A log has only the time of day, so a run must be shorter than a day. */
  private Duration age(LocalTime logged) {
    Duration age = Duration.between(logged, LocalTime.ofInstant(now, ZoneOffset.UTC));
    return age.isNegative() ? age.plusDays(1) : age;
  }

  private void readCommands(Path file, List<String> lines) {
    for (int number = 1; number <= lines.size(); number++) {
      Matcher found = OBEYED.matcher(lines.get(number - 1));
      if (found.find()) {
        String agent = found.group(1) + " in " + file.getFileName();
        long epoch = Long.parseLong(found.group(3));
        Fact fact = new Fact.Obeyed(agent, found.group(2), epoch);
        facts.add(new Entry(number, 0, 0, fact, file.getFileName() + ":" + number));
      }
    }
  }
}
