package io.rankmesh.chaos.schedule;

import java.time.Duration;
import java.util.Collections;
import java.util.EnumSet;
import java.util.List;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Collectors;

/**
 * The faults of a run.
 *
 * @param machines the machines that have a node
 * @param solos the faults that come first, each alone in a mesh at rest. They must not end any
 *     work.
 * @param length the time after which all steps have ended
 * @param steps the faults in the order of their starts
 */
public record Schedule(
    long seed, Set<Machine> machines, List<Step> solos, Duration length, List<Step> steps) {
  public Schedule {
    machines = Collections.unmodifiableSet(EnumSet.copyOf(machines));
    solos = List.copyOf(solos);
    steps = List.copyOf(steps);
  }

  /** Returns the same schedule without the other faults. */
  public Schedule only(Predicate<Fault> wanted) {
    Predicate<Step> isKept = step -> wanted.test(step.fault());
    return new Schedule(
        seed,
        machines,
        solos.stream().filter(isKept).toList(),
        length,
        steps.stream().filter(isKept).toList());
  }

  /** Returns the machines with a control plane node. */
  public List<Machine> systems() {
    return machines.stream().filter(Machine::isSystem).toList();
  }

  @Override
  public String toString() {
    return "schedule of seed "
        + seed
        + ", "
        + length.toSeconds()
        + " s, "
        + (solos.size() + steps.size())
        + " faults:\n"
        + solos.stream().map(solo -> solo + ", alone\n").collect(Collectors.joining())
        + steps.stream().map(Step::toString).collect(Collectors.joining("\n"));
  }
}
