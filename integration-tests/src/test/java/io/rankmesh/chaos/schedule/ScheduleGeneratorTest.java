package io.rankmesh.chaos.schedule;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("faults")
class ScheduleGeneratorTest {
  private static final Duration LENGTH = Duration.ofSeconds(180);
  private static final Duration SILENCE = Duration.ofSeconds(12);
  private static final int RANKS = 4;

  private static List<Schedule> schedules() {
    return LongStream.range(0, 200)
        .mapToObj(seed -> ScheduleGenerator.schedule(seed, LENGTH, SILENCE, RANKS))
        .toList();
  }

  @Test
  void returnsTheSameScheduleForTheSameSeed() {
    assertThat(ScheduleGenerator.schedule(42, LENGTH, SILENCE, RANKS))
        .isEqualTo(ScheduleGenerator.schedule(42, LENGTH, SILENCE, RANKS))
        .isNotEqualTo(ScheduleGenerator.schedule(43, LENGTH, SILENCE, RANKS));
  }

  @Test
  void restartsTheControlPlanesNodesInTurn() {
    assertThat(ScheduleGenerator.rolling(Duration.ofSeconds(70)).steps())
        .extracting(Step::fault)
        .containsExactly(
            new Fault.RestartNode(Machine.S1),
            new Fault.RestartNode(Machine.S2),
            new Fault.RestartNode(Machine.S3),
            new Fault.RestartNode(Machine.S1));
  }

  @Test
  void killsAndCutsOffASingleControlPlane() {
    List<Step> steps = new ArrayList<>();
    LongStream.range(0, 100)
        .forEach(
            seed -> steps.addAll(ScheduleGenerator.single(seed, LENGTH, SILENCE, RANKS).steps()));

    for (Class<?> kind : List.of(Fault.KillNode.class, Fault.Firewall.class)) {
      assertThat(steps)
          .filteredOn(step -> kind.isInstance(step.fault()))
          .filteredOn(step -> step.fault().hurts().contains(Machine.S1))
          .hasSizeGreaterThan(60);
    }
    assertThat(steps)
        .noneMatch(step -> step.fault().hurts().contains(Machine.S2))
        .noneMatch(step -> step.fault().hurts().contains(Machine.S3));
  }

  @Test
  void keepsOnlyTheWantedFaults() {
    Schedule outages =
        ScheduleGenerator.single(1, LENGTH, SILENCE, RANKS).only(Fault.Outage.class::isInstance);

    assertThat(outages.steps()).isEmpty();
    assertThat(outages.solos())
        .extracting(Step::fault)
        .containsExactly(new Fault.Outage(List.of(Machine.S1)));
  }

  @Test
  void evenTheShortestRunHasEachToleratedKindOfFaultAlone() {
    for (int seed = 0; seed < 50; seed++) {
      for (Schedule schedule :
          List.of(
              ScheduleGenerator.schedule(seed, Duration.ZERO, SILENCE, RANKS),
              ScheduleGenerator.single(seed, Duration.ZERO, SILENCE, RANKS))) {
        assertThat(schedule.solos())
            .extracting(Step::fault)
            .hasSize(7)
            .anyMatch(Fault.BrokenLink.class::isInstance)
            .anyMatch(Fault.Split.class::isInstance)
            .contains(
                new Fault.Blackout(),
                new Fault.PauseAll(),
                new Fault.Outage(schedule.systems()),
                new Fault.LargeRecords(),
                new Fault.FullDisk(schedule.systems()));
      }
    }
  }

  @Test
  void killsMostControlPlaneNodesWithoutOtherFaults() {
    for (Schedule schedule : schedules()) {
      assertThat(schedule.solos())
          .extracting(Step::fault)
          .anyMatch(fault -> fault instanceof Fault.Outage && fault.hurts().size() == 2);
    }
  }

  @Test
  void keepsToleratedDisturbancesWithinTheLimitAndOutagesLongerThanALease() {
    Duration silence = Duration.ofSeconds(75);
    for (int seed = 0; seed < 50; seed++) {
      for (Step solo :
          ScheduleGenerator.schedule(seed, Duration.ofMinutes(20), silence, RANKS).solos()) {
        if (solo.fault() instanceof Fault.Outage || solo.fault() instanceof Fault.FullDisk) {
          assertThat(solo.length()).isBetween(silence.plusSeconds(30), Duration.ofMinutes(5));
        } else if (!(solo.fault() instanceof Fault.LargeRecords)) {
          assertThat(solo.length()).isBetween(Duration.ofSeconds(20), Duration.ofSeconds(30));
        }
      }
    }
  }

  @Test
  void someRunsHaveABlackoutOrPauseThatIsLongerThanTolerated() {
    for (Fault fault : List.of(new Fault.Blackout(), new Fault.PauseAll())) {
      assertThat(schedules().stream().flatMap(schedule -> schedule.steps().stream()))
          .filteredOn(step -> step.fault().equals(fault))
          .hasSizeGreaterThan(10)
          .allMatch(step -> step.length().compareTo(SILENCE) > 0);
    }
  }

  @Test
  void oftenCutsOffMostHostsFromASingleControlPlaneAndItsClient() {
    assertThat(
            LongStream.range(0, 100)
                .mapToObj(seed -> ScheduleGenerator.single(seed, LENGTH, SILENCE, RANKS)))
        .filteredOn(
            schedule -> schedule.steps().stream().anyMatch(ScheduleGeneratorTest::cutsOffMostHosts))
        .hasSizeGreaterThan(50);
  }

  private static boolean cutsOffMostHosts(Step step) {
    Set<Machine> side = step.fault().hurts();
    return side.size() == 3
        && side.containsAll(Set.of(Machine.S1, Machine.C1))
        && step.length().toSeconds() > 30;
  }

  @Test
  void endsEveryFaultInTime() {
    assertThat(schedules())
        .allSatisfy(schedule ->
            assertThat(schedule.steps())
                .hasSizeGreaterThan(5)
                .allMatch(step -> step.end().compareTo(LENGTH) <= 0));
  }

  @Test
  void affectsAtMostTwoHostsAtATimeUnlessOneFaultAffectsAllMachines() {
    for (Schedule schedule : schedules()) {
      for (Step step : schedule.steps()) {
        assertThat(hurt(schedule, step.at()))
            .filteredOn(machine -> machine.role() == Machine.Role.HOST)
            .hasSizeLessThanOrEqualTo(2);
      }
    }
  }

  @Test
  void leavesTheControlPlaneAMinuteToRecoverItsMajority() {
    List<Duration> gaps = new ArrayList<>();
    for (int seed = 0; seed < 50; seed++) {
      Schedule schedule = ScheduleGenerator.schedule(seed, Duration.ofMinutes(10), SILENCE, RANKS);
      List<Step> steps =
          schedule.steps().stream().filter(ScheduleGeneratorTest::hurtsSystem).toList();
      for (int i = 1; i < steps.size(); i++) {
        Duration end = steps.get(i - 1).end();
        if (lacksMajority(schedule, end) && !steps.get(i).end().equals(end)) {
          gaps.add(steps.get(i).at().minus(end));
        }
      }
    }

    assertThat(gaps).isNotEmpty().allMatch(gap -> gap.toSeconds() >= 60);
  }

  @Test
  void mostShortRunsLoseTheMajority() {
    assertThat(schedules().stream().filter(schedule -> lacksMajority(schedule, LENGTH)).count())
        .isBetween(100L, 160L);
  }

  @Test
  void mostShortRunsPauseAHostUntilItsRanksAreReplaced() {
    assertMostSchedulesHave(step ->
        step.fault() instanceof Fault.PauseNode pause
            && pause.machine().role() == Machine.Role.HOST
            && step.length().toSeconds() > 30);
  }

  @Test
  void mostShortRunsPutAControlPlaneNodeBehindAFirewallUntilItIsRemoved() {
    assertMostSchedulesHave(step ->
        step.fault() instanceof Fault.Firewall
            && hurtsSystem(step)
            && step.length().toSeconds() > 12);
  }

  @Test
  void hasFaultsOfEveryKindThatOverlap() {
    Set<Class<?>> kinds = new HashSet<>();
    ScheduleGenerator.single(1, LENGTH, SILENCE, RANKS)
        .solos()
        .forEach(solo -> kinds.add(solo.fault().getClass()));
    int overlapping = 0;
    for (Schedule schedule : schedules()) {
      for (int i = 0; i < schedule.steps().size(); i++) {
        Step step = schedule.steps().get(i);
        kinds.add(step.fault().getClass());
        boolean isLast = i + 1 == schedule.steps().size();
        overlapping +=
            !isLast && step.end().compareTo(schedule.steps().get(i + 1).at()) > 0 ? 1 : 0;
      }
    }
    assertThat(kinds).containsExactlyInAnyOrder(Fault.class.getPermittedSubclasses());
    assertThat(overlapping).isGreaterThan(200);
  }

  private static void assertMostSchedulesHave(Predicate<Step> wanted) {
    assertThat(
            schedules().stream()
                .filter(schedule -> schedule.steps().stream().anyMatch(wanted))
                .count())
        .isGreaterThan(100);
  }

  private static boolean lacksMajority(Schedule schedule, Duration at) {
    long hurt =
        schedule.steps().stream()
            .filter(step -> step.at().compareTo(at) <= 0 && at.compareTo(step.end()) <= 0)
            .flatMap(step -> step.fault().hurts().stream())
            .filter(Machine::isSystem)
            .distinct()
            .count();
    return 2 * hurt > schedule.systems().size();
  }

  private static boolean hurtsSystem(Step step) {
    return step.fault().hurts().stream().anyMatch(Machine::isSystem);
  }

  private static Set<Machine> hurt(Schedule schedule, Duration at) {
    Set<Machine> hurt = new HashSet<>();
    for (Step step : schedule.steps()) {
      boolean hurtsAll = step.fault().hurts().containsAll(schedule.machines());
      if (!hurtsAll && step.at().compareTo(at) <= 0 && step.end().compareTo(at) > 0) {
        hurt.addAll(step.fault().hurts());
      }
    }
    return hurt;
  }
}
