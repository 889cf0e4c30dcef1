package io.rankmesh.chaos.schedule;

import io.rankmesh.chaos.schedule.Fault.Firewall.Rejected;
import io.rankmesh.chaos.schedule.Fault.Firewall.Reply;
import io.rankmesh.chaos.schedule.Machine.Role;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.Comparator;
import java.util.EnumSet;
import java.util.HashSet;
import java.util.List;
import java.util.Random;
import java.util.Set;
import java.util.function.BiFunction;
import java.util.function.Supplier;
import java.util.stream.Stream;

/**
 * Creates schedules. Faults overlap, but affect at most one control plane node and two hosts at a
 * time, including the recovery time after each fault. The exception is a deliberate loss of the
 * majority, or a blackout or pause of all machines. Most hosts are never killed at once, because
 * the mesh would then wait for {@code mesh down} or the tolerated outage.
 *
 * <p>Before them come the disturbances that the mesh must tolerate. Each occurs alone, so that no
 * other fault can excuse a loss of work.
 *
 * <p>Faults that test quorums and leases are long, and would rarely fit between the others. So they
 * are placed first. Times of type {@code double} are multiples of {@code mesh.tolerated-silence}.
 */
public final class ScheduleGenerator {
  /** The longest disturbance that must not end any work. TCP's backoff can double it. */
  private static final double TOLERATED = 0.4;

  /** A run has one tolerated disturbance more for each such time in which faults overlap. */
  private static final double PER_TOLERATED = 5;

  /** The time in which a removed node restarts, joins, and its worlds recover. */
  private static final double RECOVERY = 2.5;

  /** The time in which the control plane regains its majority, and all worlds recover. */
  private static final double FULL_RECOVERY = 5;

  /** Each long fault is placed at most once in this time. */
  private static final double ROUND = 20;

  /** A node that is lost for this long has been removed. */
  private static final double REMOVED = 1.5;

  /** Longer than a lease and the wait that follows the removal of a host. */
  private static final double OUTAGE = 2.2;

  /** The ranks of a host that is silent for this long run elsewhere, including programs. */
  private static final double REPLACED = 2.8;

  private static final double LONGEST = 3.4;
  private static final double SHORTEST = 0.15;
  private static final double SHORT = 0.75;
  private static final double MIN_GAP = 0.125;
  private static final double MAX_GAP = 1;

  private static final Duration FIRST_AFTER = Duration.ofSeconds(2);
  private static final Duration AWAY = Duration.ofSeconds(4);
  private static final Duration BETWEEN_RESTARTS = Duration.ofSeconds(20);
  private static final int MOST_HOSTS_HURT = 2;
  private static final int TRIES = 40;

  private final Random random;
  private final Duration length;
  private final Duration silence;
  private final int ranks;
  private final List<Machine> machines;
  private final List<Step> steps = new ArrayList<>();
  private final Set<Step> majorityLosses = new HashSet<>();

  private ScheduleGenerator(
      long seed, Set<Machine> machines, Duration length, Duration silence, int ranks) {
    this.random = new Random(seed);
    this.length = length;
    this.silence = silence;
    this.ranks = ranks;
    this.machines = List.copyOf(machines);
  }

  /**
   * Returns the schedule for this seed.
   *
   * @param silence the tolerated silence of the mesh
   * @param ranks the number of ranks whose processes can be killed
   */
  public static Schedule schedule(long seed, Duration length, Duration silence, int ranks) {
    Set<Machine> machines = EnumSet.allOf(Machine.class);
    return new ScheduleGenerator(seed, machines, length, silence, ranks).generate(seed);
  }

  /**
   * Returns a schedule for a mesh with one control plane node, which is killed, restarted or cut
   * off again and again, also while other faults last.
   */
  public static Schedule single(long seed, Duration length, Duration silence, int ranks) {
    Set<Machine> machines = EnumSet.complementOf(EnumSet.of(Machine.S2, Machine.S3));
    return new ScheduleGenerator(seed, machines, length, silence, ranks).generate(seed);
  }

  /** Returns a schedule that only restarts the control-plane nodes, one after another. */
  public static Schedule rolling(Duration length) {
    List<Machine> systems = Arrays.stream(Machine.values()).filter(Machine::isSystem).toList();
    List<Step> steps = new ArrayList<>();
    Duration at = FIRST_AFTER;
    while (at.plus(AWAY).compareTo(length) <= 0) {
      Machine next = systems.get(steps.size() % systems.size());
      steps.add(new Step(at, AWAY, new Fault.RestartNode(next)));
      at = at.plus(BETWEEN_RESTARTS);
    }
    return new Schedule(0, EnumSet.allOf(Machine.class), List.of(), length, steps);
  }

  private Schedule generate(long seed) {
    // First, so that the steps of the job's result span all other faults.
    steps.add(new Step(Duration.ZERO, Duration.ZERO, new Fault.LostCheckpoints()));
    for (Duration from = FIRST_AFTER; isInRun(from); from = from.plus(time(ROUND))) {
      placeLongFaults(from, Collections.min(List.of(from.plus(time(ROUND)), length)));
    }
    for (Duration at = FIRST_AFTER; isInRun(at); at = at.plus(time(MIN_GAP, MAX_GAP))) {
      Duration start = at;
      place(() -> anyStep(start));
    }
    for (Duration at = time(MIN_GAP, MAX_GAP); isInRun(at); at = at.plus(time(MAX_GAP, LONGEST))) {
      steps.add(new Step(at, Duration.ZERO, new Fault.ResetJob()));
    }
    steps.sort(Comparator.comparing(Step::at));
    return new Schedule(seed, EnumSet.copyOf(machines), solos(), length, steps);
  }

  private boolean isInRun(Duration at) {
    return at.compareTo(length) < 0;
  }

  private List<Step> solos() {
    List<Step> solos = new ArrayList<>();
    solos.add(solo(Duration.ZERO, new Fault.LargeRecords()));
    solos.add(solo(time(OUTAGE), new Fault.FullDisk(systems())));
    solos.add(solo(time(OUTAGE), new Fault.Outage(systems())));
    solos.add(solo(time(TOLERATED), new Fault.Blackout()));
    solos.add(solo(time(TOLERATED), ofTwoMachines(Fault.BrokenLink::new)));
    solos.add(solo(time(TOLERATED), new Fault.PauseAll()));
    solos.add(shorterSolo(new Fault.Split(side())));
    Stream<Step> lossOfMajority =
        isSingle()
            ? Stream.of()
            : Stream.of(solo(time(REMOVED, LONGEST), new Fault.Outage(twoSystems())));
    Stream.concat(lossOfMajority, Stream.generate(this::anySolo))
        .limit(length.dividedBy(time(PER_TOLERATED)))
        .forEachOrdered(solos::add);
    Collections.shuffle(solos, random);
    return solos;
  }

  private Step anySolo() {
    Fault fault =
        switch (random.nextInt(7)) {
          case 0 -> new Fault.PauseProc(random.nextInt(ranks));
          case 1 -> new Fault.PauseNode(machine());
          case 2 -> new Fault.PauseMachine(machine());
          case 3 -> new Fault.Unplug(machine());
          case 4 -> ofTwoMachines(Fault.OneWay::new);
          default -> new Fault.Split(side());
        };
    return shorterSolo(fault);
  }

  /** Stays below the limit, because the lab takes a moment to end the fault. */
  private Step shorterSolo(Fault fault) {
    return solo(time(0.7 * TOLERATED, 0.9 * TOLERATED), fault);
  }

  private static Step solo(Duration length, Fault fault) {
    return new Step(Duration.ZERO, length, fault);
  }

  private void placeLongFaults(Duration from, Duration to) {
    if (!isSingle() && isLikely()) {
      placeMajorityLoss(to);
    }
    if (isSingle()
        && isLikely()) { // worlds are stopped and created while most hosts keep their leases
      List<Machine> side = List.of(Machine.S1, oneOf(Machine.of(Role.HOST)), Machine.C1);
      Fault cut = new Fault.Firewall(side, Reply.RESET, Rejected.ALL_PACKETS);
      place(() -> new Step(between(from, to), time(REPLACED, LONGEST), cut));
    }
    if (isLikely()) {
      Fault pause = new Fault.PauseNode(oneOf(Machine.of(Role.HOST)));
      place(() -> new Step(between(from, to), time(REPLACED, LONGEST), pause));
    }
    if (isLikely()) {
      place(() -> new Step(between(from, to), time(REMOVED, LONGEST), firewall(side())));
    }
  }

  private void placeMajorityLoss(Duration end) {
    List<Step> loss =
        switch (random.nextInt(6)) {
          case 0, 1 -> List.of(until(end, time(REMOVED, LONGEST), new Fault.Blackout()));
          case 2 -> List.of(until(end, time(REMOVED, LONGEST), new Fault.PauseAll()));
          case 3 -> List.of(until(end, time(REMOVED, LONGEST), new Fault.Outage(systems())));
          default -> lossOfTwoSystems(end);
        };
    if (loss.stream().noneMatch(step -> step.at().isNegative() || followsTooSoon(step))) {
      steps.addAll(loss);
      majorityLosses.addAll(loss);
    }
  }

  private boolean followsTooSoon(Step step) {
    return steps.stream()
        .anyMatch(other -> !other.fault().hurts().isEmpty() && overlap(step, other));
  }

  /** Two nodes are lost at once, or the second one after the removal of the first. */
  private List<Step> lossOfTwoSystems(Duration end) {
    List<Machine> two = twoSystems();
    Duration shorter = time(REMOVED, LONGEST - REMOVED);
    Duration longer = shorter.plus(time(random.nextBoolean() ? 0 : REMOVED));
    return List.of(until(end, longer, lossOf(two.get(0))), until(end, shorter, lossOf(two.get(1))));
  }

  private static Step until(Duration end, Duration length, Fault fault) {
    return new Step(end.minus(length), length, fault);
  }

  private List<Machine> twoSystems() {
    List<Machine> systems = new ArrayList<>(systems());
    Collections.shuffle(systems, random);
    return systems.subList(0, 2);
  }

  private Fault lossOf(Machine machine) {
    return switch (random.nextInt(3)) {
      case 0 -> new Fault.KillNode(machine);
      case 1 -> new Fault.Crash(machine);
      default -> firewall(List.of(machine));
    };
  }

  private void place(Supplier<Step> candidates) {
    Stream.generate(candidates).limit(TRIES).filter(this::fits).findFirst().ifPresent(steps::add);
  }

  private Step anyStep(Duration at) {
    Fault fault = fault();
    return new Step(at, lengthOf(fault), fault);
  }

  private Fault fault() {
    Machine machine = machine();
    if (isSingle() && random.nextInt(4) == 0) {
      return random.nextInt(4) == 0
          ? new Fault.RestartNode(Machine.S1)
          : new Fault.KillNode(Machine.S1);
    }
    return switch (random.nextInt(19)) {
      case 0, 1 -> new Fault.KillProc(random.nextInt(ranks));
      case 2 -> new Fault.PauseProc(random.nextInt(ranks));
      case 3, 4 -> new Fault.KillNode(machine);
      case 5 -> new Fault.Crash(machine);
      case 6 -> new Fault.PauseNode(machine);
      case 7 -> new Fault.PauseMachine(machine);
      case 8, 9 -> new Fault.Split(away());
      case 10 -> ofTwoMachines(Fault.OneWay::new);
      case 11 -> new Fault.Loss(machine, 20);
      case 12 -> new Fault.Delay(machine, 200);
      case 13 -> new Fault.RestartNode(machine);
      case 14, 15 -> firewall(away());
      case 16 -> new Fault.FullDisk(List.of(oneOf(systems())));
      case 17 -> ofTwoMachines(Fault.BrokenLink::new);
      default -> new Fault.Unplug(machine);
    };
  }

  private Machine machine() {
    return oneOf(machines);
  }

  private Fault firewall(List<Machine> away) {
    Rejected rejected =
        random.nextBoolean() ? Rejected.ALL_PACKETS : oneOf(List.of(Rejected.values()));
    return new Fault.Firewall(away, oneOf(List.of(Reply.values())), rejected);
  }

  /** Returns a control plane node and some other nodes. */
  private List<Machine> side() {
    Machine system = oneOf(systems());
    return Stream.concat(Stream.of(system), away().stream().filter(other -> !other.isSystem()))
        .toList();
  }

  private List<Machine> away() {
    List<Machine> away = new ArrayList<>();
    for (Machine machine : machines) {
      if (random.nextInt(3) == 0) {
        away.add(machine);
      }
    }
    return away.isEmpty() ? List.of(machine()) : away;
  }

  private Fault ofTwoMachines(BiFunction<Machine, Machine, Fault> fault) {
    int from = random.nextInt(machines.size());
    int to = (from + 1 + random.nextInt(machines.size() - 1)) % machines.size();
    return fault.apply(machines.get(from), machines.get(to));
  }

  /**
   * Returns a random length. Short faults are more frequent than those after which a node is
   * removed.
   */
  private Duration lengthOf(Fault fault) {
    if (fault instanceof Fault.KillProc) {
      return Duration.ZERO;
    }
    boolean isShort = random.nextInt(5) < 3;
    return isShort ? time(SHORTEST, SHORT) : time(SHORT, LONGEST);
  }

  private boolean isLikely() {
    return random.nextInt(3) > 0;
  }

  private <T> T oneOf(List<T> choices) {
    return choices.get(random.nextInt(choices.size()));
  }

  private Duration time(double multiple) {
    return Duration.ofMillis(Math.round(multiple * silence.toMillis()));
  }

  private Duration time(double from, double to) {
    return between(time(from), time(to));
  }

  private Duration between(Duration from, Duration to) {
    return from.plusMillis(random.nextLong(to.minus(from).toMillis() + 1));
  }

  private boolean isSingle() {
    return systems().size() == 1;
  }

  private List<Machine> systems() {
    return machines.stream().filter(Machine::isSystem).toList();
  }

  private boolean fits(Step step) {
    if (step.at().isNegative() || step.end().compareTo(length) > 0) {
      return false;
    }
    Set<Machine> hurt = new HashSet<>(step.fault().hurts());
    for (Step other : steps) {
      Set<Machine> others = other.fault().hurts();
      if (overlap(step, other)) {
        if (others.stream().anyMatch(step.fault().hurts()::contains) || isSameProc(step, other)) {
          return false;
        }
        hurt.addAll(others);
      }
    }
    boolean sparesMajority =
        count(step.fault().hurts(), Role.SYSTEM) == 0 || count(hurt, Role.SYSTEM) == 1;
    return sparesMajority && count(hurt, Role.HOST) <= MOST_HOSTS_HURT;
  }

  private boolean overlap(Step first, Step second) {
    return first.at().compareTo(recovered(second)) < 0
        && second.at().compareTo(recovered(first)) < 0;
  }

  private Duration recovered(Step step) {
    return step.end().plus(time(majorityLosses.contains(step) ? FULL_RECOVERY : RECOVERY));
  }

  private static boolean isSameProc(Step first, Step second) {
    return rank(first.fault()) >= 0 && rank(first.fault()) == rank(second.fault());
  }

  private static int rank(Fault fault) {
    if (fault instanceof Fault.KillProc kill) {
      return kill.rank();
    }
    return fault instanceof Fault.PauseProc pause ? pause.rank() : -1;
  }

  private static long count(Set<Machine> machines, Role role) {
    return machines.stream().filter(machine -> machine.role() == role).count();
  }
}
