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
import java.util.function.Supplier;
import java.util.stream.Stream;

/**
 * Creates schedules. Faults overlap, but affect at most one control plane node and two hosts at a
 * time, including the recovery time after each fault. The exception is a deliberate loss of the
 * majority.
 *
 * <p>Faults that test quorums and leases are long, and would rarely fit between the others. So they
 * are placed first.
 */
public final class ScheduleGenerator {
  /** The time in which a removed node restarts, joins, and its worlds recover. */
  private static final Duration RECOVERY = Duration.ofSeconds(30);

  /** The time in which all nodes exit, restart and form a new cluster. */
  private static final Duration FULL_RECOVERY = Duration.ofSeconds(60);

  /** Each long fault is placed at most once in this time. */
  private static final Duration ROUND = Duration.ofSeconds(240);

  /** A node that is lost for this long has been removed. */
  private static final int REMOVED_MS = 15_000;

  /** The ranks of a host that is silent for this long run elsewhere, including programs. */
  private static final int REPLACED_MS = 34_000;

  private static final int LONGEST_MS = 40_000;

  /** Longer than the timeouts of requests and the leases of actors and subscriptions. */
  private static final int OUTAGE_MS = 45_000;

  private static final Duration AWAY = Duration.ofSeconds(4);
  private static final Duration BETWEEN_RESTARTS = Duration.ofSeconds(20);
  private static final int MOST_HOSTS_HURT = 2;
  private static final int TRIES = 40;
  private static final int FIRST_AFTER_MS = 2_000;
  private static final int MIN_GAP_MS = 1_500;
  private static final int MAX_GAP_MS = 12_000;

  private final Random random;
  private final Duration length;
  private final int ranks;
  private final List<Machine> machines;
  private final List<Step> steps = new ArrayList<>();
  private final Set<Step> majorityLosses = new HashSet<>();

  private ScheduleGenerator(long seed, Set<Machine> machines, Duration length, int ranks) {
    this.random = new Random(seed);
    this.length = length;
    this.ranks = ranks;
    this.machines = List.copyOf(machines);
  }

  /**
   * Returns the schedule for this seed.
   *
   * @param ranks the number of ranks whose processes can be killed
   */
  public static Schedule schedule(long seed, Duration length, int ranks) {
    return new ScheduleGenerator(seed, EnumSet.allOf(Machine.class), length, ranks).generate(seed);
  }

  /**
   * Returns a schedule for a mesh with one control plane node, which is killed, restarted or cut
   * off again and again, also while other faults last.
   */
  public static Schedule single(long seed, Duration length, int ranks) {
    Set<Machine> machines = EnumSet.complementOf(EnumSet.of(Machine.S2, Machine.S3));
    return new ScheduleGenerator(seed, machines, length, ranks).generate(seed);
  }

  /** Returns a schedule that only restarts the control-plane nodes, one after another. */
  public static Schedule rolling(Duration length) {
    List<Machine> systems = Arrays.stream(Machine.values()).filter(Machine::isSystem).toList();
    List<Step> steps = new ArrayList<>();
    Duration at = Duration.ofMillis(FIRST_AFTER_MS);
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
    for (long fromMs = FIRST_AFTER_MS; fromMs < length.toMillis(); fromMs += ROUND.toMillis()) {
      placeLongFaults((int) fromMs, (int) Math.min(fromMs + ROUND.toMillis(), length.toMillis()));
    }
    for (long atMs = FIRST_AFTER_MS;
        atMs < length.toMillis();
        atMs += between(MIN_GAP_MS, MAX_GAP_MS)) {
      Duration at = Duration.ofMillis(atMs);
      place(() -> anyStep(at));
    }
    List<Step> solos = solos();
    for (long atMs = between(FIRST_AFTER_MS, MAX_GAP_MS);
        atMs < length.toMillis();
        atMs += between(MAX_GAP_MS, LONGEST_MS)) {
      steps.add(new Step(Duration.ofMillis(atMs), Duration.ZERO, new Fault.ResetJob()));
    }
    steps.sort(Comparator.comparing(Step::at));
    return new Schedule(seed, EnumSet.copyOf(machines), solos, length, steps);
  }

  /** Only a sole control plane node may be down without the loss of running work. */
  private List<Step> solos() {
    List<Step> solos = new ArrayList<>();
    solos.add(new Step(Duration.ZERO, Duration.ZERO, new Fault.LargeRecords()));
    solos.add(
        new Step(Duration.ZERO, time(REPLACED_MS, LONGEST_MS), new Fault.FullDisk(systems())));
    if (isSingle()) {
      solos.add(
          new Step(Duration.ZERO, time(OUTAGE_MS, OUTAGE_MS + REMOVED_MS), new Fault.Outage()));
    }
    Collections.shuffle(solos, random);
    return solos;
  }

  private void placeLongFaults(int fromMs, int toMs) {
    if (!isSingle() && isLikely()) {
      placeMajorityLoss(Duration.ofMillis(toMs));
    }
    if (isSingle()
        && isLikely()) { // worlds are stopped and created while most hosts keep their leases
      List<Machine> side = List.of(Machine.S1, oneOf(Machine.of(Role.HOST)), Machine.C1);
      Fault cut = new Fault.Firewall(side, Reply.RESET, Rejected.ALL_PACKETS);
      place(() -> new Step(time(fromMs, toMs), time(REPLACED_MS, LONGEST_MS), cut));
    }
    if (isLikely()) {
      Fault pause = new Fault.PauseNode(oneOf(Machine.of(Role.HOST)));
      place(() -> new Step(time(fromMs, toMs), time(REPLACED_MS, LONGEST_MS), pause));
    }
    if (isLikely()) {
      place(() -> new Step(time(fromMs, toMs), time(REMOVED_MS, LONGEST_MS), firewall(side())));
    }
  }

  /** Two nodes are lost at once, or the second one after the removal of the first. */
  private void placeMajorityLoss(Duration end) {
    List<Machine> systems = new ArrayList<>(Machine.of(Role.SYSTEM));
    Collections.shuffle(systems, random);
    Duration shorter = time(REMOVED_MS, LONGEST_MS - REMOVED_MS);
    Duration longer = shorter.plusMillis(random.nextBoolean() ? 0 : REMOVED_MS);
    List<Step> both =
        List.of(
            new Step(end.minus(longer), longer, lossOf(systems.get(0))),
            new Step(end.minus(shorter), shorter, lossOf(systems.get(1))));
    if (both.stream().allMatch(this::fits)) {
      steps.addAll(both);
      majorityLosses.addAll(both);
    }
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
    return switch (random.nextInt(18)) {
      case 0, 1 -> new Fault.KillProc(random.nextInt(ranks));
      case 2 -> new Fault.PauseProc(random.nextInt(ranks));
      case 3, 4 -> new Fault.KillNode(machine);
      case 5 -> new Fault.Crash(machine);
      case 6 -> new Fault.PauseNode(machine);
      case 7 -> new Fault.PauseMachine(machine);
      case 8, 9 -> new Fault.Split(away());
      case 10 -> oneWay();
      case 11 -> new Fault.Loss(machine, 20);
      case 12 -> new Fault.Delay(machine, 200);
      case 13 -> new Fault.RestartNode(machine);
      case 14, 15 -> firewall(away());
      case 16 -> new Fault.FullDisk(List.of(oneOf(systems())));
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

  private Fault oneWay() {
    int from = random.nextInt(machines.size());
    int to = (from + 1 + random.nextInt(machines.size() - 1)) % machines.size();
    return new Fault.OneWay(machines.get(from), machines.get(to));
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
    return isShort ? time(2_000, 9_000) : time(9_000, LONGEST_MS);
  }

  private boolean isLikely() {
    return random.nextInt(3) > 0;
  }

  private <T> T oneOf(List<T> choices) {
    return choices.get(random.nextInt(choices.size()));
  }

  private Duration time(int fromMs, int toMs) {
    return Duration.ofMillis(between(fromMs, toMs));
  }

  private int between(int from, int to) {
    return from + random.nextInt(to - from + 1);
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
    return step.end().plus(majorityLosses.contains(step) ? FULL_RECOVERY : RECOVERY);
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
