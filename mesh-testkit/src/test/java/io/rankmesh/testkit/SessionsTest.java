package io.rankmesh.testkit;

import static io.rankmesh.testing.Waiting.get;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.entry;

import akka.actor.testkit.typed.javadsl.ActorTestKit;
import akka.actor.testkit.typed.javadsl.ManualTime;
import akka.actor.testkit.typed.javadsl.TestProbe;
import akka.actor.typed.ActorRef;
import akka.actor.typed.javadsl.Behaviors;
import io.rankmesh.ActorMesh;
import io.rankmesh.Ask;
import io.rankmesh.Session;
import io.rankmesh.actor.MeshSerializable;
import io.rankmesh.service.ServiceSpec;
import io.rankmesh.testing.Waiting;
import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.stream.Stream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The deadline, priority, replicas and cancellation that the asks of a session share. */
class SessionsTest {
  private static final Duration TIMEOUT = Duration.ofSeconds(30);

  @AutoClose("shutdownTestKit")
  private final ActorTestKit kit = ActorTestKit.create(ManualTime.config());

  private final ManualTime time = ManualTime.get(kit.system());
  private final TestActorMesh<Get> front = TestActorMesh.ofProbes(kit, "shard=1", Get.class);

  record Get(ActorRef<String> replyTo) implements MeshSerializable {}

  record Search(boolean isQuiet, ActorRef<String> replyTo) implements MeshSerializable {}

  private static Ask<String> ask(TestActorMesh<Get> service, Session session) {
    return service.handle().ask(String.class, Get::new).in(session);
  }

  private static ActorRef<String> received(TestActorMesh<Get> service) {
    return service.probe(0).receiveMessage(Waiting.LIMIT).replyTo();
  }

  private Session session() {
    return front.handle().session(TIMEOUT);
  }

  /** Starts a service whose members reply with the numbers of their replicas. */
  private TestActorMesh<Get> replicated(String name) {
    return TestActorMesh.of(
        kit,
        ServiceSpec.of(
                name,
                "shard=2",
                Get.class,
                spawn ->
                    Behaviors.<Get>receiveMessage(get -> {
                      get.replyTo().tell("" + spawn.replica());
                      return Behaviors.same();
                    }))
            .withReplicas(3));
  }

  private static List<String> read(TestActorMesh<Get> service, Session session) {
    return get(ask(service, session).asReplicaRead().gather()).valuesOrThrow().values();
  }

  @Test
  @DisplayName("AM-21: a later ask has only the time that its session has left")
  void asksShareADeadline() {
    Session session = session();
    time.timePasses(Duration.ofSeconds(20));

    var result = ask(front, session).gather();

    assertThat(Session.of(received(front)).timeLeft()).isEqualTo(Duration.ofSeconds(10));
    time.timePasses(Duration.ofSeconds(10));
    assertThat(get(result).failures())
        .singleElement()
        .asString()
        .contains("30000 ms of the start of its session");
    assertThat(session.timeLeft()).isZero();
  }

  @ParameterizedTest
  @CsvSource({"PT4S, PT4S", "PT11S, PT10S"})
  void anAskMayHaveAShorterTimeoutButNoLongerOne(Duration own, Duration left) {
    Session session = session();
    time.timePasses(Duration.ofSeconds(20));

    var _ = ask(front, session).withTimeout(own).one();

    assertThat(Session.of(received(front)).timeLeft()).isEqualTo(left);
  }

  @Test
  void anIdleTimeoutCountsFromTheAsk() {
    Session session = session();
    time.timePasses(Duration.ofSeconds(20));

    var result = ask(front, session).withIdleTimeout(Duration.ofSeconds(5)).one();
    ActorRef<String> replyTo = received(front);
    time.timePasses(Duration.ofSeconds(4));
    replyTo.tell("in time");

    assertThat(get(result)).isEqualTo("in time");
  }

  @Test
  void nothingIsSentAfterTheDeadline() {
    Session session = session();
    time.timePasses(TIMEOUT);

    assertThat(get(ask(front, session).gather()).failures())
        .singleElement()
        .asString()
        .contains("was not asked");
    assertThat(get(ask(front, session).asReplicaRead().gather()).failures()).hasSize(1);

    ActorRef<String> marker = kit.createTestProbe(String.class).ref();
    front.handle().cast(new Get(marker));
    assertThat(received(front)).isEqualTo(marker);
  }

  @Test
  @DisplayName("AM-21: the asks on behalf of a request inherit its deadline and its cancellation")
  void aMemberPassesTheSessionOn() {
    TestActorMesh<Get> back = TestActorMesh.ofProbes(kit, "shard=1", Get.class);
    Session session = session();
    var outer = ask(front, session).one();
    Session atFront = Session.of(received(front));
    time.timePasses(Duration.ofSeconds(5));
    var inner = ask(back, atFront).one();
    Session atBack = Session.of(received(back));
    assertThat(atBack.timeLeft()).isEqualTo(Duration.ofSeconds(25));

    session.cancel();

    Waiting.until("the cancellation", () -> atBack.timeLeft().isZero());
    assertThat(List.of(outer, inner, ask(front, session).one()))
        .allMatch(CompletableFuture::isCancelled);
  }

  @Test
  void anAskWithoutASessionHasADeadlineForItsMemberToo() {
    var _ = front.handle().ask(String.class, Get::new).withTimeout(TIMEOUT).one();
    ActorRef<String> replyTo = received(front);
    assertThat(Session.of(replyTo).timeLeft()).isEqualTo(TIMEOUT);

    replyTo.tell("done");

    assertThat(Session.of(replyTo).timeLeft()).isZero();
  }

  @Test
  void aRequestHasOneSession() {
    var _ = ask(front, session()).one();
    ActorRef<String> replyTo = received(front);

    Session.of(replyTo).cancel();

    assertThat(Session.of(replyTo).timeLeft()).isZero();
  }

  @Test
  void aRequestFromElsewhereHasNoDeadline() {
    Session session = Session.of(kit.createTestProbe(String.class).ref());

    var _ = ask(front, session).one();

    assertThat(session.timeLeft()).isEqualTo(Duration.ofDays(10));
    assertThat(Session.of(received(front)).timeLeft()).isEqualTo(Duration.ofSeconds(75));
  }

  @Test
  @DisplayName("AM-21: the reads of a session stay with their replicas")
  void readsStay() {
    TestActorMesh<Get> index = replicated("index");
    Set<List<String>> used = new HashSet<>();

    for (int started = 0; started < 6; started++) {
      Session session = session();
      List<String> first = read(index, session);
      used.add(first);

      assertThat(Stream.generate(() -> read(index, session)).limit(5)).containsOnly(first);
      assertThat(session.hasFailedOver()).isFalse();
    }
    assertThat(used).hasSizeGreaterThan(1);
  }

  @Test
  @DisplayName("AM-21: a key selects the same replicas for each caller, also behind a member")
  void aKeySelectsTheReplicas() {
    TestActorMesh<Get> index = replicated("index");
    Set<List<String>> used = new HashSet<>();

    for (int user = 0; user < 20; user++) {
      List<String> replicas = read(index, session().withKey("user " + user));
      used.add(replicas);
      var _ = ask(front, session().withKey("user " + user)).one();

      assertThat(read(index, Session.of(received(front)))).isEqualTo(replicas);
    }
    assertThat(used).hasSize(3);
  }

  @Test
  @DisplayName("AM-21: a caller can tell that another replica has answered")
  void aFailoverShows() {
    TestActorMesh<Get> index = replicated("index");
    Session session = session().withKey("ann");
    int replica = Integer.parseInt(read(index, session).getFirst());
    Map<Integer, String> before = session.replicas(index.handle());

    index.kill(/* shard= */ 0, replica);
    List<String> after = read(index, session);

    assertThat(session.hasFailedOver()).isTrue();
    assertThat(session.replicas(index.handle()))
        .contains(entry(1, before.get(1)))
        .isNotEqualTo(before);

    index.restart(/* shard= */ 0, replica);
    assertThat(read(index, session)).as("the session stays with the new one").isEqualTo(after);
    Session nextPage = session().withKey("ann");
    assertThat(read(index, nextPage).getFirst()).isEqualTo("" + replica);
    assertThat(nextPage.replicas(index.handle())).as("it has restarted").isNotEqualTo(before);
  }

  @Test
  void aMemberThatHasThrownCountsAsAnother() {
    AtomicBoolean throwsOnce = new AtomicBoolean();
    TestActorMesh<Get> index =
        TestActorMesh.of(
            kit,
            ServiceSpec.of(
                "index",
                "shard=1",
                Get.class,
                _ ->
                    Behaviors.<Get>receiveMessage(get -> {
                      if (throwsOnce.getAndSet(false)) {
                        throw new IllegalArgumentException("a bad request");
                      }
                      get.replyTo().tell("hits");
                      return Behaviors.same();
                    })));
    Session session = session();
    read(index, session);
    throwsOnce.set(true);
    index.handle().cast(new Get(kit.system().ignoreRef()));

    read(index, session);

    assertThat(session.hasFailedOver()).isTrue();
  }

  @Test
  void aPageWithAFailoverMatchesNoOther() {
    TestActorMesh<Get> index = replicated("index");
    Session first = session().withKey("ann");
    index.kill(/* shard= */ 0, Integer.parseInt(read(index, first).getFirst()));
    read(index, first);

    Session second = session().withKey("ann");
    read(index, second);

    assertThat(second.replicas(index.handle())).isNotEqualTo(first.replicas(index.handle()));
  }

  @Test
  void aPlainAskYieldsTheValuesOfTheSameReplicas() {
    TestActorMesh<Get> index = replicated("index");

    for (int started = 0; started < 3; started++) {
      Session session = session();
      List<String> found = read(index, session);

      assertThat(get(ask(index, session).gather()).successes()).isEqualTo(found);
    }
  }

  @Test
  void badArgumentsAreRefused() {
    assertThatThrownBy(() -> session().withPriority(101))
        .hasMessage("a priority is from -100 to 100, not 101");
    assertThatThrownBy(() -> front.handle().session(Duration.ZERO))
        .isInstanceOf(IllegalArgumentException.class);
  }

  @Test
  @DisplayName("AM-14: a member skips a lower priority to keep a higher one in time")
  void aLowerPriorityGivesWay() {
    TestProbe<Search> pool = kit.createTestProbe(Search.class);
    ActorMesh<Search> busy =
        TestActorMesh.of(
                kit,
                ServiceSpec.of(
                        "busy",
                        "shard=1",
                        Search.class,
                        _ ->
                            Behaviors.monitor(Search.class, pool.ref(), Behaviors.<Search>ignore()))
                    .withMaxOngoingAsks(1))
            .handle();
    for (int sent = 0; sent < 40; sent++) {
      var _ =
          busy.ask(String.class, to -> new Search(/* isQuiet= */ false, to))
              .in(session().withPriority(-1))
              .one();
    }
    var quiet =
        busy.ask(String.class, to -> new Search(/* isQuiet= */ true, to)).in(session()).one();

    Search next;
    do {
      next = pool.receiveMessage(Waiting.LIMIT);
      time.timePasses(Duration.ofSeconds(1));
      next.replyTo().tell("hits");
    } while (!next.isQuiet());

    assertThat(get(quiet)).isEqualTo("hits");
  }
}
