package io.rankmesh.internal.messaging.shedding;

import static io.rankmesh.internal.messaging.shedding.SimulatedService.millis;
import static org.assertj.core.api.Assertions.assertThat;

import io.rankmesh.internal.messaging.shedding.SimulatedService.Query;
import io.rankmesh.internal.messaging.shedding.SimulatedService.Tally;
import java.util.Collections;
import java.util.List;
import java.util.function.LongSupplier;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Shards that need 10 to 30 ms for an ask, in virtual time. Asks time out after 1 s. */
class LoadShedderTest {
  private static final long MEAN = millis(20);
  private static final long SECOND = millis(1000);
  private static final long TIMEOUT = SECOND;

  private SimulatedService service =
      new SimulatedService(/* seed= */ 1, /* shardCount= */ 1, /* replicas= */ 1);

  private void withShards(int shardCount, int replicas) {
    service = new SimulatedService(/* seed= */ 1, shardCount, replicas);
  }

  private Query usual() {
    return Query.of(TIMEOUT, service.about(MEAN));
  }

  private Query twoPhases() {
    return Query.of(TIMEOUT, service.about(MEAN), () -> millis(1));
  }

  private static Query exactly(long cost) {
    return Query.of(TIMEOUT, () -> cost);
  }

  /** Starts queries at random times, at a multiple of the capacity. */
  private Tally start(Query query, double load, int seconds) {
    double interval = MEAN / load / service.shards.getFirst().size();
    return service.openLoop(query, service.randomly(interval), seconds * SECOND);
  }

  private void offer(double load, int seconds) {
    start(usual(), load, seconds);
    service.pass(seconds * SECOND);
  }

  /** Returns the complete queries as a share of the capacity, leaving out the first 10 s. */
  private double goodput(Query query, double load, int seconds) {
    long from = service.now + 10 * SECOND;
    Tally tally = start(query, load, 10 + seconds);
    service.pass((11 + seconds) * SECOND);
    return tally.completeSince(from)
        * (double) MEAN
        / (seconds * SECOND)
        / service.shards.getFirst().size();
  }

  /** Sends asks all at once, waits, and returns their outcomes so far. */
  private Tally burst(int count, long cost, long pause) {
    Tally tally = service.burst(exactly(cost), count);
    service.pass(pause);
    return tally;
  }

  /** Sends asks at a fixed interval, and waits for their outcomes. */
  private Tally series(Query query, int count, long interval) {
    Tally tally = service.openLoop(query, () -> interval, count * interval);
    service.pass(count * interval + query.timeout());
    return tally;
  }

  @ParameterizedTest
  @CsvSource({
    "1, 1.2", "1, 2", "1, 5", "6, 1.2", "6, 2", "6, 5", "48, 1.2", "48, 2", "48, 5", "48, 20"
  })
  @DisplayName("AM-14: in a lasting overload, most of the capacity yields complete results")
  void shardsSkipTheSameAsks(int count, double load) {
    withShards(count, /* replicas= */ 1);

    assertThat(goodput(usual(), load, /* seconds= */ load > 5 ? 20 : 60)).isGreaterThan(0.8);
  }

  @ParameterizedTest
  @CsvSource({
    "6, 1, false, 2",
    "6, 1, false, 5",
    "48, 1, false, 2",
    "6, 2, false, 2",
    "6, 2, false, 5",
    "6, 3, true, 2"
  })
  @DisplayName("AM-14: the same holds for sessions that search, and then fetch")
  void shardsSkipWholeSessions(int count, int replicas, boolean isKeyed, double load) {
    withShards(count, replicas);
    service.isKeyed = isKeyed;

    assertThat(goodput(twoPhases(), load, /* seconds= */ 40)).isGreaterThan(0.8);
  }

  @ParameterizedTest
  @ValueSource(strings = {"10 10", "1 19", "10 5 5", "5 5 5 5"})
  void itDoesNotMatterWhichPhaseIsExpensive(String costs) {
    withShards(/* shardCount= */ 6, /* replicas= */ 1);
    LongSupplier[] phases =
        Stream.of(costs.split(" ", -1))
            .map(cost -> service.about(millis(Long.parseLong(cost))))
            .toArray(LongSupplier[]::new);

    assertThat(goodput(Query.of(TIMEOUT, phases), /* load= */ 3, /* seconds= */ 30))
        .isGreaterThan(0.8);
  }

  @ParameterizedTest
  @ValueSource(ints = {2, 5})
  void shardsThatGetNoFetchLeaveTimeForIt(int load) {
    withShards(/* shardCount= */ 4, /* replicas= */ 2);
    service.laterShards = 2;
    Query threePhases = Query.of(TIMEOUT, service.about(MEAN), () -> millis(1), () -> millis(1));

    assertThat(goodput(threePhases, load, /* seconds= */ 40)).isGreaterThan(0.8);
  }

  @Test
  void theCapacityOfAPoolIsUsed() {
    withShards(/* shardCount= */ 6, /* replicas= */ 1);
    service.members().forEach(member -> member.threads = 4);
    Query query = Query.of(2 * TIMEOUT, service.about(4 * MEAN), () -> millis(2));

    assertThat(goodput(query, /* load= */ 3, /* seconds= */ 30)).isGreaterThan(0.8);
  }

  @Test
  void castsLeaveTheRestToCompleteQueries() {
    withShards(/* shardCount= */ 6, /* replicas= */ 1);
    for (long at = 0; at < 50 * SECOND; at += MEAN) {
      service.after(at, () -> service.members().forEach(it -> it.cast(MEAN / 2, () -> {})));
    }

    assertThat(goodput(usual(), /* load= */ 1.5, /* seconds= */ 40)).isGreaterThan(0.8 / 2);
  }

  @ParameterizedTest
  @CsvSource({"1, 2, false", "1, 20, false", "2, 5, false", "1, 2, true", "2, 5, true"})
  @DisplayName("AM-14: a quiet caller loses nothing beside a loud one of a lower priority")
  void aHigherPriorityLosesNothing(int replicas, double load, boolean hasTwoPhases) {
    withShards(/* shardCount= */ 4, replicas);
    Query query = hasTwoPhases ? twoPhases() : usual();
    Tally quiet = start(query, /* load= */ 0.15, /* seconds= */ 40);
    service.pass(3 * SECOND);

    double loud = goodput(query.withPriority(-1), load, /* seconds= */ 26);

    assertThat(quiet.lost).isEmpty();
    assertThat(loud).isGreaterThan(0.6);
  }

  @Test
  void aHigherPriorityMayHaveAShorterTimeout() {
    start(Query.of(10 * TIMEOUT, service.about(MEAN)), /* load= */ 3, /* seconds= */ 30);
    Tally urgent = start(usual().withPriority(1), /* load= */ 0.1, /* seconds= */ 30);

    service.pass(31 * SECOND);

    assertThat(urgent.lost).isEmpty();
  }

  @ParameterizedTest
  @ValueSource(ints = {2, 3, 5})
  void aRareQueryOfAHigherPriorityHasTimeForAllItsPhases(int phases) {
    withShards(/* shardCount= */ 4, /* replicas= */ 1);
    Query quiet =
        new Query(
            "quiet", TIMEOUT, /* priority= */ 0, Collections.nCopies(phases, () -> millis(5)));
    series(quiet, /* count= */ 1, SECOND);
    start(usual().withPriority(-1), /* load= */ 3, /* seconds= */ 90);
    service.openLoop(exactly(millis(1)), () -> MEAN, 90 * SECOND);

    assertThat(series(quiet, /* count= */ 30, 3 * SECOND).lost).isEmpty();
  }

  @ParameterizedTest
  @CsvSource({"0, 12, 60", "-1, 1, 8"})
  void aSessionThatRunsToItsDeadlineLocksNobodyOut(int priority, long seconds, int open) {
    Tally others =
        service.closedLoop(
            Query.of(seconds * SECOND, () -> MEAN).withPriority(priority), open, 40 * SECOND);
    service.burst(
        new Query(
            "scroll", 10 * SECOND, /* priority= */ 0, Collections.nCopies(10_000, () -> millis(1))),
        1);

    service.pass(60 * SECOND);

    assertThat(others.lost).isEmpty();
  }

  @ParameterizedTest
  @CsvSource({"2, 30", "3, 20"})
  void aFewSessionsTakeNothingFromManyAsksThatAreInTime(int phases, int open) {
    Tally others = service.closedLoop(exactly(MEAN), open, 40 * SECOND);

    series(
        new Query(
            "steps", TIMEOUT, /* priority= */ 0, Collections.nCopies(phases, () -> millis(1))),
        /* count= */ 40,
        SECOND);

    assertThat(others.lost).isEmpty();
  }

  @Test
  void thePausesOfSessionsCostOtherAsksNothing() {
    service.thinkTime = () -> service.random.nextLong(TIMEOUT);
    service.openLoop(
        Query.of(TIMEOUT, () -> millis(1), () -> millis(1)).named("steps"),
        () -> millis(200),
        60 * SECOND);
    Tally others = start(usual(), /* load= */ 0.7, /* seconds= */ 60);

    service.pass(61 * SECOND);

    assertThat(others.lost).isEmpty();
  }

  @Test
  void manyPrioritiesAreServedFromTheTop() {
    List<Tally> tallies =
        IntStream.range(0, 30)
            .mapToObj(rank -> start(usual().withPriority(-rank), 0.1, 30))
            .toList();

    service.pass(31 * SECOND);

    assertThat(tallies.subList(0, 5)).allMatch(tally -> tally.lost.isEmpty());
    assertThat(tallies.stream().mapToInt(tally -> tally.complete.size()).sum()).isGreaterThan(1350);
  }

  @Test
  @DisplayName("AM-14: bursts that fit into their timeouts lose nothing")
  void burstsThatFit() {
    for (int i = 0; i < 10; i++) {
      assertThat(burst(49, MEAN, TIMEOUT).complete).hasSize(49);
    }
  }

  @Test
  @DisplayName(
      "AM-9: a burst loses only the asks that have too little time left, which are not begun")
  void burstsThatAreTooLarge() {
    for (int i = 0; i < 10; i++) {
      assertThat(burst(100, millis(30), millis(1500)).complete).hasSize(33);
    }
    assertThat(service.first().begun).isEqualTo(330);
  }

  @Test
  void aLongQueueThatDoesNotGrowLosesNothing() {
    burst(45, MEAN, /* pause= */ 0);

    assertThat(series(exactly(MEAN), 1000, MEAN).lost).isEmpty();
  }

  @ParameterizedTest
  @ValueSource(ints = {25, 38, 45})
  void anOverloadEndsWhenCallersLimitTheirOpenAsks(int open) {
    offer(5, 10);

    Tally tally = service.closedLoop(exactly(MEAN), open, 30 * SECOND);
    service.pass(31 * SECOND);

    assertThat(tally.lostSince(15 * SECOND)).isZero();
  }

  @ParameterizedTest
  @CsvSource({"0, 800", "5, 800", "5, 5000"})
  void aStallCostsQueriesBesideABacklogOfWritesOnlyForAMoment(long queryMillis, long stallMillis) {
    service.closedLoop(Query.of(75 * SECOND, () -> millis(50)), /* open= */ 29, 60 * SECOND);
    service.after(10 * SECOND, () -> service.first().stall(millis(stallMillis)));

    Tally queries = series(Query.of(2 * SECOND, () -> millis(queryMillis)), 500, millis(100));

    assertThat(queries.lostSince(millis(10_000 + stallMillis + 5000))).isZero();
  }

  @Test
  void slowFirstQueriesLockNoCheapOnesOut() {
    service.closedLoop(Query.of(75 * SECOND, () -> millis(40)), /* open= */ 10, 60 * SECOND);
    service.first().threads = 4; // so that four begin within one timeout
    service.closedLoop(Query.of(75 * SECOND, () -> millis(40)), /* open= */ 30, 60 * SECOND);
    service.pass(SECOND);
    burst(4, millis(800), 4 * SECOND);

    assertThat(series(exactly(millis(1)), 20, SECOND).lost).isEmpty();
  }

  @Test
  void shardsAgreeAgainSoonAfterOtherWorkHasMadeAllAsksLate() {
    withShards(/* shardCount= */ 6, /* replicas= */ 1);
    service.openLoop(Query.of(5 * TIMEOUT, service.about(MEAN)), () -> MEAN / 2, 60 * SECOND);
    service.openLoop(usual(), () -> MEAN / 2, 60 * SECOND);
    service.pass(60 * SECOND);

    assertThat(goodput(usual(), /* load= */ 2, /* seconds= */ 10)).isGreaterThan(0.8);
  }

  @Test
  void aSlowNetworkDoesNotProlongAnOverload() {
    service.first().transit = millis(700);
    offer(5, 10);
    offer(0.5, 3);

    assertThat(series(exactly(MEAN), 100, 2 * MEAN).lost).isEmpty();
  }

  @Test
  void aPauseCostsOnlyTheAsksThatItHasMadeLate() {
    service.first().cast(millis(1505), () -> {});

    assertThat(series(exactly(MEAN), 100, millis(50)).complete).hasSize(89);
  }

  @Test
  void expensiveAsksCostNoCheapOnes() {
    burst(1, millis(5), /* pause= */ 0);
    burst(4, millis(210), /* pause= */ 0);

    assertThat(burst(20, millis(5), TIMEOUT).complete).hasSize(20);
  }

  @Test
  void knowsTheLongestOfItsLatestDurations() {
    burst(1, millis(90), /* pause= */ 0);
    burst(1, millis(40), /* pause= */ 0);
    burst(15, millis(5), TIMEOUT);

    assertThat(service.first().shedder.longestDuration()).isEqualTo(millis(40));
  }

  @Test
  void aMemberThatWasSlowIsTriedAgain() {
    for (int i = 0; i < 10; i++) {
      burst(1, 2 * TIMEOUT, 3 * TIMEOUT);
    }

    assertThat(burst(49, MEAN, TIMEOUT).complete).hasSize(49);
  }

  @Test
  void anOverloadCostsNoAskThatCanWaitForLonger() {
    start(usual(), /* load= */ 5, /* seconds= */ 100);

    assertThat(series(Query.of(5 * TIMEOUT / 2, service.about(MEAN)), 100, SECOND).lost).isEmpty();
  }

  @Test
  @DisplayName("AM-14: nothing is skipped soon after the end of an overload")
  void recovers() {
    offer(5, 20);
    offer(0.5, 1);

    assertThat(series(exactly(MEAN), 50, 2 * MEAN).lost).isEmpty();
    assertThat(burst(49, MEAN, TIMEOUT).complete).hasSize(49);
  }

  @ParameterizedTest
  @ValueSource(longs = {1500, 600})
  void regularBurstsDoNotProlongAnOverload(long interval) {
    offer(5, 5);
    for (int i = 0; i < 4; i++) {
      burst(25, MEAN, millis(interval));
    }

    for (int i = 0; i < 20; i++) {
      assertThat(burst(25, MEAN, millis(interval)).complete).hasSize(25);
    }
  }
}
