package io.rankmesh.internal.messaging;

import static org.assertj.core.api.Assertions.assertThat;

import io.rankmesh.actor.FailureCause;
import io.rankmesh.internal.link.core.Outgoing;
import io.rankmesh.internal.link.core.Target;
import io.rankmesh.internal.messaging.Directory.Location;
import io.rankmesh.internal.messaging.Directory.Location.Restart;
import io.rankmesh.internal.messaging.RankQueue.Entry;
import io.rankmesh.internal.protocol.ReturnedMessage;
import io.rankmesh.protocol.routing.MessageBody;
import io.rankmesh.protocol.routing.MessageEnvelope;
import io.rankmesh.protocol.routing.MessageEnvelope.Headers;
import io.rankmesh.protocol.routing.MessageEnvelope.ReplyAddress;
import io.rankmesh.protocol.routing.Payload;
import io.rankmesh.topology.ActorId;
import io.rankmesh.topology.Labels;
import io.rankmesh.topology.WorldId;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.TreeMap;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The messages to one member that comes back. Each message is its own number. */
class RankQueueTest {
  private static final long TIMEOUT = 100;
  private static final long LATE = 10;
  private static final ActorId MEMBER = new WorldId("s").proc(0).actor("s", 0);
  private static final FailureCause REFUSED = new FailureCause.NoSuchName(MEMBER);
  private static final FailureCause EXPIRED = new FailureCause.MemberUnavailable("no host");

  private final RankQueue<Entry> queue = new RankQueue<>(TIMEOUT, LATE, Runnable::run, 0);
  private final List<Integer> begun = new ArrayList<>();
  private final Map<Integer, FailureCause> returned = new TreeMap<>();
  private Payload payload = payloadOf(1);
  private Restart restart = Restart.BY_PROC;
  private int posted;
  private long now;

  private static Payload payloadOf(long bytes) {
    return new Payload(1, "", new byte[(int) bytes], List.of());
  }

  private void post(int count) {
    IntStream.range(0, count).forEach(i -> post(Headers.NONE));
  }

  private Entry ask(String id, long timeout) {
    var replyTo =
        new ReplyAddress(
            "caller", id, Optional.empty(), false, 0, Duration.ofNanos(timeout), false);
    return post(
        new Headers(Labels.none(), Optional.empty(), Optional.of(replyTo), Optional.empty()));
  }

  private Entry post(Headers headers) {
    Entry entry = entry(headers);
    queue.add(entry, /* maySend= */ false);
    queue.onPosted(entry);
    return entry;
  }

  private Entry entry(Headers headers) {
    int number = posted++;
    Outgoing.Listener outcome =
        new Outgoing.Listener() {
          @Override
          public void onBegun() {
            begun.add(number);
          }

          @Override
          public void onReturned(ReturnedMessage message) {
            assertThat(returned.put(number, message.cause())).isNull();
          }
        };
    var envelope =
        new MessageEnvelope(
            Router.CLIENT,
            MEMBER.inbox(),
            MessageBody.serialized(Integer.class, payload, bytes -> number),
            headers);
    var message =
        new Outgoing(envelope, new Target(MEMBER.inbox(), Target.ANY_INCARNATION), outcome);
    return new Entry(message, now);
  }

  private void runsAs(long incarnation) {
    queue.setLocation(new Location.Running("node", incarnation, true, restart), now);
  }

  private List<Entry> sent() {
    List<Entry> sent = new ArrayList<>();
    while (queue.hasNext()) {
      sent.add(queue.next());
    }
    return sent;
  }

  private void deliverAll() {
    for (List<Entry> next = sent(); !next.isEmpty(); next = sent()) {
      next.forEach(queue::onBegun);
    }
  }

  /** Delivers message 0, and returns the attempts for this many further messages. */
  private List<Entry> inFlight(int count) {
    runsAs(1);
    post(1 + count);
    List<Entry> first = sent();
    assertThat(first).hasSize(1);
    queue.onBegun(first.get(0));
    return sent();
  }

  private void passes(long time) {
    now += time;
    queue.tick(() -> EXPIRED, now);
  }

  @Test
  void aSenderLearnsOfARefusalButNotOfAFullWindow() {
    List<String> refused = new ArrayList<>();
    List<Entry> window = inFlight(RankQueue.WINDOW);
    window.get(0).watchRefusal(() -> refused.add("sent"));
    post(Headers.NONE).watchRefusal(() -> refused.add("waiting"));
    assertThat(refused).isEmpty();

    window.forEach(entry -> queue.onReturned(entry, REFUSED, now));
    post(Headers.NONE).watchRefusal(() -> refused.add("later"));
    passes(1);
    queue.onBegun(sent().get(0));
    post(Headers.NONE).watchRefusal(() -> refused.add("after the restart"));

    assertThat(refused).containsExactlyInAnyOrder("sent", "waiting", "later");
  }

  @Test
  void aMissingMemberCountsAsRefusing() {
    List<String> refused = new ArrayList<>();
    runsAs(1);
    post(Headers.NONE).watchRefusal(() -> refused.add("waiting"));

    queue.setLocation(new Location.ComingBack(true), now);
    runsAs(2);
    post(Headers.NONE).watchRefusal(() -> refused.add("after the move"));

    assertThat(refused).containsExactly("waiting");
  }

  @Test
  void aMovedRankGetsTheRefusedMessagesFirst() {
    List<Entry> old = inFlight(3);
    queue.onReturned(old.get(2), REFUSED, now);
    post(1);
    runsAs(2);
    queue.onBegun(old.get(0));
    assertThat(sent()).isEmpty();

    queue.onReturned(old.get(1), REFUSED, now);
    deliverAll();

    assertThat(begun).containsExactly(0, 1, 2, 3, 4);
  }

  @Test
  void theSenderSendsAMessageItselfUnlessAnotherOneWaits() {
    inFlight(0);
    assertThat(queue.add(entry(Headers.NONE), true)).isTrue();

    post(1);

    assertThat(queue.add(entry(Headers.NONE), true)).isFalse();
  }

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void aConcurrentMessageMayPassARefusedOne(boolean isConcurrent) {
    inFlight(0);
    Entry first = entry(Headers.NONE);
    Entry second = entry(Headers.NONE);
    queue.add(first, true);
    if (!isConcurrent) {
      queue.onPosted(first);
    }
    queue.add(second, true);

    queue.onBegun(second);
    queue.onReturned(first, REFUSED, now);
    runsAs(2);
    deliverAll();

    assertThat(begun.contains(1)).isEqualTo(isConcurrent);
    assertThat(returned.containsKey(1)).isEqualTo(!isConcurrent);
  }

  @Test
  void anOwnerNeedsNeitherAProbeNorAWindow() {
    restart = Restart.BY_OWNER;
    runsAs(1);
    post(2 * RankQueue.WINDOW);

    assertThat(sent()).hasSize(posted);
  }

  @Test
  void aMemberThatIsGoneGetsNoFurtherAttempt() {
    Entry open = inFlight(1).get(0);
    post(1);

    queue.setLocation(new Location.Gone(EXPIRED), now);
    assertThat(open.bound).isDone();
    queue.onReturned(open, REFUSED, now);

    assertThat(returned).isEqualTo(Map.of(1, REFUSED, 2, EXPIRED));
  }

  @Test
  void aRefusedMessageWaitsForTheNextTick() {
    queue.onReturned(inFlight(1).get(0), REFUSED, now);
    assertThat(sent()).isEmpty();

    passes(1);

    assertThat(sent()).hasSize(1);
  }

  @Test
  void theWindowIsBoundedAndClosesForAnUnreachableRank() {
    List<Entry> window = inFlight(RankQueue.WINDOW + 5);
    assertThat(window).hasSize(RankQueue.WINDOW);

    queue.setLocation(new Location.Running("node", 1, false, restart), now);
    window.forEach(queue::onBegun);

    assertThat(sent()).hasSize(1);
  }

  @Test
  void fewLargeMessagesFillTheWindow() {
    payload = payloadOf(RankQueue.WINDOW_BYTES / 2);

    List<Entry> window = inFlight(5);
    assertThat(window).hasSize(2);
    queue.onBegun(window.get(0));

    assertThat(sent()).hasSize(1);
  }

  @Test
  void aSilentOldNodeHoldsUpTheNewProcOnlyBriefly() {
    Entry lost = inFlight(1).get(0);
    post(1);
    runsAs(2);
    passes(LATE - 1);
    assertThat(returned).isEmpty();

    passes(1);
    queue.onReturned(lost, REFUSED, now);
    deliverAll();

    assertThat(returned).isEqualTo(Map.of(1, new FailureCause.Unknown()));
    assertThat(begun).containsExactly(0, 2);
  }

  @Test
  void onlyTheTimeWithoutAMemberCountsTowardTheTimeout() {
    inFlight(RankQueue.WINDOW + 1);
    passes(10 * TIMEOUT);
    queue.setLocation(new Location.ComingBack(true), now);
    passes(TIMEOUT - 1);
    assertThat(returned).isEmpty();

    passes(1);

    assertThat(returned).isEqualTo(Map.of(RankQueue.WINDOW + 1, EXPIRED));
  }

  @Test
  void anAskWaitsForItsOwnTimeout() {
    ask("long", 3 * TIMEOUT);
    post(1);

    passes(2 * TIMEOUT);

    assertThat(returned).containsOnlyKeys(1);
  }

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  @DisplayName("AM-18: a new replica that has got an outdated message misses no later one")
  void outdatedMessagesLeaveNoGap(boolean isFirstTaken) {
    List<Entry> entries = Stream.generate(() -> post(Headers.NONE)).limit(4).toList();
    runsAs(1);
    Entry first = sent().getFirst();

    entries.subList(0, 2).forEach(entry -> queue.dropOutdated(entry, EXPIRED));
    if (isFirstTaken) {
      queue.onBegun(first);
    } else {
      queue.onReturned(first, REFUSED, now);
    }
    queue.dropOutdated(entries.get(2), EXPIRED);
    passes(1);
    deliverAll();

    assertThat(begun).isEqualTo(isFirstTaken ? List.of(0, 1, 2, 3) : List.of(3));
  }

  @Test
  void anAskThatHasTimedOutIsNeverSentAgain() {
    inFlight(0);
    ask("open", 1);
    ask("refused", 1);
    List<Entry> attempts = sent();
    queue.onReturned(attempts.get(1), REFUSED, now);
    Entry waiting = ask("waiting", 1);

    assertThat(
            Stream.of(attempts.get(0), attempts.get(1), waiting)
                .map(it -> queue.withdraw(it, EXPIRED)))
        .containsExactly(false, true, true);
    assertThat(returned).containsOnlyKeys(2, 3);
    queue.onReturned(attempts.get(0), REFUSED, now);

    assertThat(returned).containsOnlyKeys(1, 2, 3);
    assertThat(queue.isEmpty()).isTrue();
  }

  @Test
  @DisplayName(
      "AM-8: with any outcomes in any order, a member gets each message at most once and in order")
  void keepsTheOrderInRandomHistories() {
    Random random = new Random(1);
    List<Integer> handled = new ArrayList<>();
    List<Runnable> outcomes = new ArrayList<>();
    for (int step = 0; step < 20_000 || !queue.isEmpty(); step++) {
      post(step < 20_000 && random.nextInt(4) == 0 ? 1 + random.nextInt(3) : 0);
      runsAs(1 + step / 100);
      passes(0);
      for (Entry attempt : sent()) {
        int fate = random.nextInt(10);
        if (fate > 2) {
          handled.add((Integer) attempt.message().envelope().body().message());
        }
        FailureCause why = fate < 2 ? REFUSED : new FailureCause.Unknown();
        outcomes.add(
            fate > 3 ? () -> queue.onBegun(attempt) : () -> queue.onReturned(attempt, why, now));
      }
      if (!outcomes.isEmpty()) {
        outcomes.remove(random.nextInt(outcomes.size())).run();
      }
    }

    assertThat(handled).isSorted().doesNotHaveDuplicates().hasSizeGreaterThan(posted / 2);
    assertThat(handled)
        .allMatch(number -> !(returned.get(number) instanceof FailureCause.MemberUnavailable));
    assertThat(Stream.concat(begun.stream(), returned.keySet().stream()))
        .hasSize(posted)
        .doesNotHaveDuplicates();
  }
}
