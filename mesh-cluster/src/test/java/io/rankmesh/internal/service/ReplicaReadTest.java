package io.rankmesh.internal.service;

import static io.rankmesh.internal.service.SimulatedShard.Kind.ENDLESS;
import static io.rankmesh.internal.service.SimulatedShard.Kind.GOOD;
import static io.rankmesh.internal.service.SimulatedShard.Kind.INVALID;
import static io.rankmesh.internal.service.SimulatedShard.Kind.MALFORMED;
import static org.assertj.core.api.Assertions.assertThat;

import io.rankmesh.Reply;
import io.rankmesh.actor.FailureCause;
import io.rankmesh.internal.ask.SessionReplicas;
import io.rankmesh.internal.protocol.service.ServiceLayout;
import io.rankmesh.internal.service.SimulatedShard.Kind;
import io.rankmesh.internal.service.SimulatedShard.Member;
import io.rankmesh.internal.service.SimulatedShard.Read;
import io.rankmesh.internal.service.SimulatedShard.State;
import io.rankmesh.topology.Shape;
import io.rankmesh.topology.WorldId;
import java.util.List;
import java.util.OptionalInt;
import java.util.Random;
import org.assertj.core.data.Percentage;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Reads of one shard. A request takes 10 ms unless a test changes that, and times out after 1 s.
 */
class ReplicaReadTest {
  private final SimulatedShard shard = new SimulatedShard(2);
  private final Member first = shard.members.get(0);
  private final Member second = shard.members.get(1);

  private List<Read> run(int count, long interval, Kind kind) {
    shard.send(count, interval, kind);
    return shard.run();
  }

  private static long repeated(List<Read> reads) {
    return reads.stream().filter(read -> read.asked.size() > 1).count();
  }

  /** Gives each read a session of its own, all with one key. Returns the replica of that key. */
  private Member useAKey() {
    shard.affinities =
        () ->
            new SessionReplicas(/* seed= */ 0)
                .of(new WorldId("index"), ServiceLayout.of(Shape.of(1)), OptionalInt.of(7));
    return shard.members.get(shard.affinities.get().order(List.of(0, 1)).getFirst());
  }

  @Test
  @DisplayName("AM-21: reads with a key stay with a replica that is merely slower")
  void aKeyIsNotHedged() {
    Member preferred = useAKey();
    preferred.millis = read -> preferred.received % 10 == 0 ? 950 : 100;

    assertThat(run(100, 1000, GOOD)).allMatch(read -> read.isAnswered() && read.asked.size() == 1);
    assertThat(preferred.received).isEqualTo(100);
  }

  @ParameterizedTest
  @ValueSource(longs = {11, 250, 3000})
  @DisplayName(
      "AM-21: an unnoticed crash fails no read with a key, and the key returns to its replica")
  void aKeyFailsOver(long interval) {
    Member preferred = useAKey();
    run(10, interval, GOOD);

    preferred.state = State.SILENT;
    assertThat(run(300, interval, GOOD)).allMatch(Read::isAnswered);

    preferred.state = State.UP;
    run(20, interval, GOOD);
    assertThat(preferred.received).isEqualTo(20);
  }

  @ParameterizedTest
  @ValueSource(longs = {400, 700})
  void aCrashCostsSlowReadsWithAKeyOnlyThoseThatHaveNoTimeToRepeat(long millis) {
    Member preferred = useAKey();
    for (Member member : shard.members) {
      member.isConcurrent = true;
      member.millis = read -> millis;
    }
    run(20, 200, GOOD);

    preferred.state = State.SILENT;

    assertThat(run(50, 200, GOOD).subList(millis < 600 ? 0 : 2, 50)).allMatch(Read::isAnswered);
  }

  @Test
  void aKeyLeavesAMemberThatHangsOnAHealthyNode() {
    Member preferred = useAKey();
    preferred.isConcurrent = true;
    preferred.millis = read -> 1_000_000;

    assertThat(run(100, 200, GOOD).subList(2, 100)).allMatch(Read::isAnswered);
  }

  @Test
  void aKeyLeavesAReplicaThatRepliesWithErrors() {
    Member preferred = useAKey();
    preferred.errs = read -> true;

    assertThat(run(200, 20, GOOD)).allMatch(Read::isAnswered);
    assertThat(preferred.received).isLessThan(20);
  }

  @Test
  void healthyReplicasTakeTurns() {
    run(100, 50, GOOD);

    assertThat(List.of(first.received, second.received)).containsOnly(50);
  }

  @Test
  void oneLateReplyTakesNoReplicaOutOfTurn() {
    first.millis = read -> first.received == 1 ? 45 : 10;

    run(100, 50, GOOD);

    assertThat(first.received).isEqualTo(50);
  }

  @ParameterizedTest
  @CsvSource({"250, 10, false", "11, 10, false", "1, 100, true"})
  @DisplayName("AM-11: a replica that crashes unnoticed fails no read, at any rate")
  void aCrashFailsNoRead(long interval, long millis, boolean isConcurrent) {
    for (Member member : shard.members) {
      member.millis = read -> millis;
      member.isConcurrent = isConcurrent;
    }
    shard.in(100 * interval + 1, () -> first.state = State.SILENT);

    assertThat(run(4000, interval, GOOD)).allMatch(Read::isAnswered);
    assertThat(first.received).isLessThan(500);
  }

  @Test
  void aCrashFailsNoReadAfterBadOnesHaveUsedUpTheLimits() {
    run(100, 50, GOOD);
    run(20, 3000, ENDLESS);
    run(10, 600, GOOD);
    run(1, 0, MALFORMED);
    first.state = State.SILENT;

    assertThat(run(40, 250, GOOD)).allMatch(Read::isAnswered);
  }

  @Test
  void aSlowReplicaTakesOverAsSoonAsTheFastOneIsSilent() {
    second.millis = read -> 40;
    second.isConcurrent = true;
    shard.in(1000, () -> first.state = State.SILENT);
    shard.in(1000, () -> first.received = 0);

    assertThat(run(200, 10, GOOD)).allMatch(Read::isAnswered);
    assertThat(first.received).isLessThan(20);
  }

  @Test
  void aReplicaTakesOverAlthoughNobodyHasReportedThatItServes() {
    second.isBelievedToLoad = true;
    first.state = State.SILENT;

    assertThat(run(100, 50, GOOD)).allMatch(Read::isAnswered);
  }

  @ParameterizedTest
  @EnumSource(names = {"GOOD", "INVALID"})
  @DisplayName(
      "PA-34: a replica that counts as failing gets a probe each 5 s, which delays no read")
  void aFailingReplicaIsProbed(Kind kind) {
    first.isBelievedToFail = true;
    first.state = State.SILENT;

    List<Read> reads = run(/* count= */ 120, /* interval= */ 100, kind);

    assertThat(first.received).isEqualTo(3);
    assertThat(reads).allMatch(read -> read.latency == 10 && read.withdrawn.isEmpty());
  }

  @Test
  void theErrorOfAProbeFailsNoRead() {
    first.isBelievedToFail = true;
    first.alwaysThrows = true;
    first.millis = read -> 1;

    assertThat(run(/* count= */ 120, /* interval= */ 100, GOOD)).allMatch(Read::isAnswered);
  }

  @Test
  void aProbeDoesNotWaitForAMemberThatCannotStart() {
    first.isBelievedToFail = true;
    first.state = State.REFUSING;

    assertThat(run(/* count= */ 1, /* interval= */ 0, GOOD).getFirst().withdrawn)
        .containsExactly(0);
  }

  @Test
  void aLargeFailoverLeavesRoomForTheNextOne() {
    for (Member member : shard.members) {
      member.millis = read -> 100;
      member.isConcurrent = true;
    }
    for (int open : List.of(400, 20, 20)) {
      first.state = State.UP;
      run(200, 50, GOOD);
      shard.in(50, () -> first.state = State.SILENT);

      assertThat(run(open, 0, GOOD)).allMatch(Read::isAnswered);
    }
  }

  @Test
  void theReadsBehindAnExpensiveOneAreNotAllHedged() {
    Random random = new Random(1);
    shard.members.forEach(member -> member.millis = read -> random.nextInt(100) == 0 ? 300 : 1);

    assertThat(repeated(run(10_000, 3, GOOD))).isLessThan(500);
  }

  @Test
  void aReplicaGetsReadsAgainAfterItsPause() {
    first.state = State.SILENT;
    run(100, 100, GOOD);
    first.state = State.UP;

    run(200, 100, GOOD);

    assertThat(first.received).isGreaterThan(70);
  }

  @ParameterizedTest
  @EnumSource(names = {"REFUSING", "UNREACHABLE"})
  void aMissingReplicaIsSkippedAtOnce(State state) {
    first.state = state;

    assertThat(run(500, 20, GOOD)).allMatch(read -> read.isAnswered() && read.latency == 10);
  }

  @Test
  void aRequestThatWaitsIsWithdrawnAfterTheFirstReply() {
    first.state = State.REFUSING;

    assertThat(run(1, 0, GOOD).get(0).withdrawn).containsExactly(0);
  }

  @Test
  void aReplicaThatIsTenTimesSlowerGetsFewReads() {
    first.millis = read -> 100;

    assertThat(run(1000, 50, GOOD)).allMatch(Read::isAnswered);
    assertThat(first.received).isBetween(5, 20);
  }

  @Test
  void aReplicaThatAlwaysThrowsFailsNoRead() {
    first.alwaysThrows = true;

    assertThat(run(1000, 250, GOOD)).allMatch(Read::isAnswered);
    assertThat(first.received).isLessThan(60);
  }

  @Test
  void aSingleLateReplyIsHedgedSoon() {
    run(20, 50, GOOD);
    first.millis = read -> 900;

    assertThat(run(1, 0, GOOD).get(0).latency).isEqualTo(50 + 10);
  }

  @ParameterizedTest
  @ValueSource(longs = {100, 300, 490})
  @DisplayName("AM-11: hedges add less than 5 % to a load in which every tenth read is expensive")
  void hedgesAreFew(long expensive) {
    Random random = new Random(expensive);
    shard.members.forEach(
        member -> member.millis = read -> random.nextInt(10) == 0 ? expensive : 5);

    assertThat(repeated(run(2000, 250, GOOD))).isLessThan(100);
  }

  @ParameterizedTest
  @ValueSource(longs = {1, 3, 4})
  @DisplayName("AM-11: hedges do not feed an overload")
  void anOverloadGetsFewHedges(long interval) {
    run(100, 50, GOOD);

    assertThat(repeated(run(10_000, interval, GOOD))).isLessThan(100);
  }

  @ParameterizedTest
  @EnumSource(names = {"MALFORMED", "ENDLESS"})
  @DisplayName("AM-11: a bad request that keeps coming rarely reaches a second replica")
  void aBadRequestIsRarelyRepeated(Kind kind) {
    shard.send(6000, 10, GOOD);
    shard.members.forEach(member -> member.millis = read -> 1);

    List<Read> bad = run(20, 3000, kind).stream().filter(read -> read.kind == kind).toList();

    assertThat(bad).noneMatch(Read::isAnswered);
    assertThat(repeated(bad)).isLessThanOrEqualTo(3 + 3); // at once, and in a minute
  }

  @Test
  void aBadRequestReachesOnlyTwoReplicasAndReportsBoth() {
    SimulatedShard three = new SimulatedShard(3);
    three.send(1, 0, MALFORMED);

    assertThat(three.run().get(0).result)
        .isEqualTo(
            new Reply.Failure<>(
                0, new FailureCause.ActorTerminated("has thrown"), "0: has thrown\n1: has thrown"));
  }

  @Test
  void anExceptionDoesNotWaitForAMissingReplica() {
    second.state = State.REFUSING;

    assertThat(run(2, 100, MALFORMED)).allMatch(read -> read.latency == 10);
  }

  @ParameterizedTest
  @ValueSource(ints = {100, 30})
  @DisplayName("AM-15: a replica that answers with quick errors gets few reads, and fails none")
  void aFaultyReplicaIsEjected(int percent) {
    Random random = new Random(1);
    first.millis = read -> 1;
    first.errs = read -> random.nextInt(100) < percent;

    assertThat(run(2000, 20, GOOD)).allMatch(Read::isAnswered);
    assertThat(first.received).isBetween(10, 200);

    first.errs = read -> false;
    first.millis = second.millis;
    run(2000, 20, GOOD);
    assertThat(first.received).isGreaterThan(900);
  }

  @ParameterizedTest
  @ValueSource(longs = {40, 100, 400})
  @DisplayName("AM-15: bad requests eject nobody, and add a limited load")
  void badRequestsEjectNobody(long interval) {
    shard.in(20, () -> shard.send(2000, 40, GOOD));

    List<Read> reads = run((int) (80_000 / interval), interval, INVALID);

    assertThat(reads).allMatch(read -> read.isAnswered() == (read.kind == GOOD));
    assertThat(first.received).isCloseTo(second.received, Percentage.withPercentage(10));
    assertThat(repeated(reads)).isLessThanOrEqualTo(2000 / 4 + 10);
  }

  @ParameterizedTest
  @ValueSource(ints = {0, 1, 2})
  void twoFaultyReplicasOfThreeAreFound(int healthy) {
    SimulatedShard three = new SimulatedShard(3);
    three.members.forEach(member -> member.errs = read -> member != three.members.get(healthy));
    three.send(400, 50, GOOD);

    assertThat(three.run()).filteredOn(read -> !read.isAnswered()).hasSizeLessThan(5);
  }

  @ParameterizedTest
  @ValueSource(ints = {1, 5})
  void aFaultyReplicaIsFoundAmongBadRequests(int readsPerFault) {
    shard.members.forEach(member -> member.millis = read -> 2);
    shard.send(1000, 40, INVALID);
    shard.in(10_000, () -> first.errs = read -> first.received % readsPerFault == 0);

    assertThat(run(4000, 10, GOOD))
        .filteredOn(read -> read.kind == GOOD && !read.isAnswered())
        .hasSizeLessThan(40);
  }

  @Test
  void aBadRequestFailsWithItsErrorEvenIfTheSecondReplicaSkipsIt() {
    second.skips = true;

    assertThat(((Reply.Failure<Integer>) run(1, 0, INVALID).get(0).result).cause())
        .isInstanceOf(FailureCause.ErrorReply.class);
  }

  @Test
  void anOverloadBesideAFaultyReplicaIsReportedAsAnOverload() {
    first.errs = read -> true;
    run(10, 50, GOOD);
    second.skips = true;

    assertThat(run(200, 50, GOOD))
        .extracting(read -> ((Reply.Failure<Integer>) read.result).cause())
        .hasOnlyElementsOfType(FailureCause.Overloaded.class);
  }

  @Test
  @DisplayName("AM-15: reads avoid a silent replica, even if the other one has a long queue")
  void aSilentReplicaIsAvoidedInAnOverload() {
    first.state = State.SILENT;
    second.isConcurrent = true;
    second.millis = read -> 600;

    assertThat(run(6000, 10, GOOD)).filteredOn(read -> !read.isAnswered()).hasSizeLessThan(120);

    first.state = State.UP;
    first.isConcurrent = true;
    first.millis = second.millis;
    run(6000, 10, GOOD);
    assertThat(first.received).isGreaterThan(2000);
  }

  @Test
  @DisplayName("AM-14: a read that was skipped fails at once, and goes to no other replica")
  void aSkippedReadIsNotRepeated() {
    shard.members.forEach(member -> member.skips = true);

    assertThat(run(100, 50, GOOD))
        .allMatch(read -> !read.isAnswered() && read.latency == 10 && read.asked.size() == 1);
  }

  @Test
  void aHedgeGoesToAnotherNode() {
    SimulatedShard three = new SimulatedShard(3);
    three.members.subList(0, 2).forEach(member -> member.state = State.SILENT);
    three.members.get(1).node = three.members.get(0).node;
    three.send(1, 0, GOOD);

    assertThat(three.run().get(0).asked).containsExactly(0, 2);
  }

  @ParameterizedTest
  @CsvSource({"10, true", "12000, false"})
  @DisplayName(
      "PA-34: a silent replica is told that it was overtaken, unless the answer was slow too")
  void onlyAQuickAnswerOvertakes(long millis, boolean isOvertaken) {
    shard.timeout = 75_000;
    first.state = State.SILENT;
    second.millis = read -> millis;

    List<Read> reads = run(/* count= */ 2, /* interval= */ 1, GOOD);

    assertThat(reads).allMatch(Read::isAnswered);
    assertThat(reads.stream().anyMatch(read -> read.overtaken.contains(0))).isEqualTo(isOvertaken);
  }
}
