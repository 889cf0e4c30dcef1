package io.rankmesh.chaos.check;

import io.rankmesh.chaos.fact.Entry;
import io.rankmesh.chaos.fact.Fact;
import java.time.Duration;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import java.util.stream.Stream;

/** A rank has one incarnation at a time, and each start creates only one (SA-19, SA-21, SY-3). */
final class IncarnationRule implements Rule {
  private final Bounds bounds;
  private long longestOverlap;

  IncarnationRule(Bounds bounds) {
    this.bounds = bounds;
  }

  @Override
  public void judge(History history, Consumer<Violation> breach) {
    Pauses pauses = new Pauses(history, bounds);
    List<Entry> processes = history.all(Fact.ProcessStarted.class);
    for (List<Instance> lives : history.lives().values()) {
      List<Entry> starts =
          Stream.concat(processes.stream(), lives.stream().map(Instance::start))
              .sorted(Comparator.comparingLong(Entry::nanos))
              .toList();
      for (Instance old : lives) {
        starts.stream()
            .filter(start -> replaces(start, old))
            .findFirst()
            .ifPresent(start -> judgeOverlap(old, start, pauses, breach));
      }
    }
    judgeStarts(history, breach);
  }

  Duration longestOverlap() {
    return Duration.ofNanos(longestOverlap);
  }

  private static boolean replaces(Entry start, Instance old) {
    Fact.Started life = old.life();
    if (start.fact() instanceof Fact.ProcessStarted process) {
      return process.proc().equals(life.proc()) && process.start() > life.start();
    }
    long number = ((Fact.Started) start.fact()).start();
    return number > life.start() || (number == life.start() && start.nanos() > old.start().nanos());
  }

  private void judgeOverlap(Instance old, Entry next, Pauses pauses, Consumer<Violation> breach) {
    List<Entry> late = old.actsSince(next.nanos());
    if (late.isEmpty()) {
      return;
    }
    long overlap = old.lastAct().nanos() - late.get(0).nanos();
    longestOverlap = Math.max(longestOverlap, overlap);
    if (!late.stream().allMatch(pauses::excuse)) {
      breach.accept(
          new Violation(
              Guarantee.ONE_LIFE_AT_A_TIME,
              old.life().proc(),
              "for " + Duration.ofNanos(overlap).toMillis() + " ms",
              List.of(old.start(), next, late.get(0), old.lastAct())));
    }
  }

  private static void judgeStarts(History history, Consumer<Violation> breach) {
    Map<String, Entry> processes = new HashMap<>();
    for (Entry entry : history.all(Fact.ProcessStarted.class)) {
      Fact.ProcessStarted started = (Fact.ProcessStarted) entry.fact();
      judgeStart(processes, started.proc(), started.start(), entry, breach);
    }
    Map<String, Instance> nodes = new HashMap<>();
    for (Instance instance : history.instances()) {
      Fact.Started life = instance.life();
      Instance first = nodes.putIfAbsent(life.proc() + " start " + life.start(), instance);
      if (first != null && first.life().uid() != life.uid()) {
        breach.accept(twice(life.proc(), life.start(), first.start(), instance.start()));
      }
    }
  }

  private static void judgeStart(
      Map<String, Entry> known, String proc, long start, Entry entry, Consumer<Violation> breach) {
    Entry first = known.putIfAbsent(proc + " start " + start, entry);
    if (first != null) {
      breach.accept(twice(proc, start, first, entry));
    }
  }

  private static Violation twice(String proc, long start, Entry first, Entry second) {
    return new Violation(Guarantee.STARTED_ONCE, proc, "start " + start, List.of(first, second));
  }
}
