package io.rankmesh.internal.host.service;

import static io.rankmesh.testing.Waiting.get;
import static org.assertj.core.api.Assertions.assertThat;

import io.rankmesh.internal.host.service.Preparations.Request;
import io.rankmesh.internal.host.service.Preparations.Task;
import io.rankmesh.internal.messaging.OngoingWork;
import io.rankmesh.internal.protocol.service.ServiceReport.Loads;
import io.rankmesh.testing.Waiting;
import io.rankmesh.topology.WorldId;
import java.io.IOException;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Function;
import java.util.stream.IntStream;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class PreparationsTest {
  private static final WorldId INDEX = new WorldId("index");
  private static final long CAPACITY = 10;

  private final ManualAlarms alarms = new ManualAlarms();
  private final Preparations preparations =
      new Preparations(1, CAPACITY, Duration.ofDays(1), getClass().getClassLoader(), alarms);
  private final List<String> steps = new CopyOnWriteArrayList<>();
  private final CompletableFuture<String> gate = new CompletableFuture<>();

  /** Returns the request of a rank that is a shard of its own, and declares no memory. */
  private static Request request(int rank, Callable<?> load) {
    return new Request(INDEX.proc(rank), "member", rank, 0, Optional.of(load), Duration.ofDays(1));
  }

  private Callable<?> recorded(String name, Callable<?> work) {
    return () -> {
      steps.add("load " + name);
      work.call();
      return (AutoCloseable) () -> steps.add("close " + name);
    };
  }

  private Task start(int rank, String name, Callable<?> work) {
    return preparations.start(request(rank, recorded(name, work)), () -> {});
  }

  private Task start(int rank, int shard, long bytes) {
    Optional<Callable<?>> load = Optional.of(recorded("rank " + rank, () -> ""));
    return preparations.start(
        new Request(INDEX.proc(rank), "member", shard, bytes, load, Duration.ofDays(1)), () -> {});
  }

  private Task running(Callable<?> work) {
    Task task = start(0, "first", work);
    Waiting.until("the load", () -> !steps.isEmpty());
    return task;
  }

  @Test
  void aRankThatIsDownPassesTheWaitingOnes() {
    running(gate::get);
    preparations.release(start(1, "cancelled", gate::get));
    Task planned = start(2, "planned", gate::get);
    Task down = start(3, "down", () -> "");
    preparations.prioritize(down);
    get(down.value());

    gate.complete("");
    get(planned.value());

    assertThat(steps).containsExactly("load first", "load down", "load planned");
  }

  @Test
  @DisplayName(
      "HA-39: a value that comes too late is closed once, before its rank is prepared again")
  void closesALateValue() {
    Task ignoresInterrupts = running(gate::join);
    preparations.release(ignoresInterrupts);
    preparations.release(ignoresInterrupts);
    Task second = start(0, "second", gate::get);

    gate.complete("");
    get(second.value());
    preparations.release(second);
    get(preparations.whenClosed());

    assertThat(steps).containsExactly("load first", "close first", "load second", "close second");
  }

  @Test
  @DisplayName("HA-41: the loads of one service do not keep another from loading")
  void eachServiceHasAPlace() {
    preparations.prioritize(running(gate::get));
    Task other =
        preparations.start(
            new Request(
                new WorldId("words").proc(0),
                "member",
                0,
                0,
                Optional.of(() -> ""),
                Duration.ofDays(1)),
            () -> {});

    get(other.value());
    gate.complete("");
  }

  @Test
  @DisplayName("HA-39: a reload closes the old value first, and each value once")
  void reloadsAValue() {
    Task task = start(0, "a", () -> "");
    get(task.value());

    task.reload();
    get(task.value());
    task.reload();
    preparations.release(task);
    get(preparations.whenClosed());

    assertThat(steps).startsWith("load a", "close a", "load a", "close a");
    assertThat(Collections.frequency(steps, "close a"))
        .isEqualTo(Collections.frequency(steps, "load a"));
  }

  @Test
  void interruptsALoadThatIsNoLongerNeeded() {
    preparations.release(running(gate::get));

    get(preparations.whenClosed());

    assertThat(steps).containsExactly("load first");
  }

  @Test
  @DisplayName("HA-44: a failed load is repeated until it succeeds, after waits that double")
  void aFailedLoadIsRepeatedUntilItSucceeds() {
    List<Integer> waits = List.of(3, 6, 12, 24, 48, 60, 60);
    AtomicInteger attempts = new AtomicInteger();
    Task task =
        start(
            /* rank= */ 0,
            "broken",
            () -> {
              if (attempts.incrementAndGet() <= waits.size()) {
                throw new IOException("the disk is busy");
              }
              return "value";
            });

    for (int seconds : waits) {
      Waiting.until("the failure", () -> preparations.loads(INDEX).held().isEmpty());
      int before = attempts.get();
      alarms.pass(Duration.ofSeconds(seconds).minusNanos(1));
      assertThat(preparations.loads(INDEX).held()).isEmpty();
      assertThat(attempts).hasValue(before);
      alarms.pass(Duration.ofNanos(1));
      Waiting.until("the attempt", () -> attempts.get() == before + 1);
    }

    get(task.value());
    assertThat(task.error()).isEmpty();
  }

  @Test
  @DisplayName("HA-43: a load that hangs keeps the others waiting only until it is overdue")
  void anOverdueLoadLetsTheNextOneBegin() {
    Task hanging = running(gate::join);
    start(/* rank= */ 1, "slow", gate::join);
    start(/* rank= */ 2, "last", () -> "");

    alarms.pass(Duration.ofDays(1));
    assertThat(preparations.loads(INDEX).queued()).containsExactly(2);
    assertThat(preparations.loads(INDEX).overdue()).containsExactly(0);
    assertThat(preparations.loads(INDEX).blocked()).isEmpty();

    preparations.release(hanging);
    assertThat(preparations.loads(INDEX).overdue()).isEmpty();
    assertThat(preparations.loads(INDEX).blocked()).contains(Set.of(0));
    gate.complete("");
  }

  private List<Task> prepareAll(int count, Object value) {
    List<Task> tasks =
        IntStream.range(0, count)
            .mapToObj(rank -> preparations.start(request(rank, () -> value), () -> {}))
            .toList();
    tasks.forEach(task -> get(task.value()));
    return tasks;
  }

  @Test
  @DisplayName("HA-43: many closes share a few threads")
  void closesShareThreads() {
    Set<Thread> threads = ConcurrentHashMap.newKeySet();
    AutoCloseable value =
        () -> {
          threads.add(Thread.currentThread());
          gate.join();
        };
    prepareAll(3 * CallThreads.WIDTH, value).forEach(preparations::release);

    gate.complete("");
    get(preparations.whenClosed());

    assertThat(threads).hasSizeLessThanOrEqualTo(CallThreads.WIDTH);
  }

  @Test
  void aValueWithNothingToCloseIsGivenUpOnTheCallingThread() {
    List<Thread> notifiers = new CopyOnWriteArrayList<>();
    Task task =
        preparations.start(
            request(/* rank= */ 0, () -> "value"), () -> notifiers.add(Thread.currentThread()));
    get(task.value());

    preparations.release(task);

    assertThat(preparations.loads(INDEX).held()).isEmpty();
    assertThat(notifiers).contains(Thread.currentThread());
  }

  @Test
  @DisplayName("HA-43: more hanging closes than there are threads hold up no other close")
  void hangingClosesHoldUpNoOther() {
    int count = CallThreads.WIDTH + 1;
    List<Task> hanging = prepareAll(count, (AutoCloseable) gate::join);
    Task healthy = start(/* rank= */ count, "healthy", () -> "");
    get(healthy.value());

    hanging.forEach(preparations::release);
    preparations.release(healthy);

    Waiting.until(
        "the close",
        () -> {
          alarms.pass(CallThreads.SLOW_CALL);
          return steps.contains("close healthy");
        });
    gate.complete("");
  }

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  @DisplayName("HA-39: a value keeps its shard and its memory until its work has ended")
  void aValueStaysOpenForItsWork(boolean isReload) {
    Task task = start(/* rank= */ 0, /* shard= */ 0, /* bytes= */ 6);
    get(task.value());
    OngoingWork.Piece query = task.work().begin();

    if (isReload) {
      task.reload();
    } else {
      preparations.release(task);
      task = start(/* rank= */ 0, /* shard= */ 0, /* bytes= */ 6);
    }
    get(start(/* rank= */ 1, /* shard= */ 1, /* bytes= */ 0).value());
    assertThat(preparations.loads(INDEX).held()).contains(0);
    steps.add("reply");
    query.end();

    get(task.value());
    assertThat(steps)
        .containsExactly("load rank 0", "load rank 1", "reply", "close rank 0", "load rank 0");
    task.work().begin();
    assertThat(task.work().whenEnded(/* now= */ 0)).as("the work of the next value").isNotDone();
  }

  @Test
  @DisplayName("HA-39: a value is closed when its work has timed out")
  void workThatNeverEndsKeepsNoValueOpen() {
    Preparations impatient =
        new Preparations(
            1, CAPACITY, /* workTimeout= */ Duration.ZERO, getClass().getClassLoader());
    Task task = impatient.start(request(0, recorded("first", () -> "")), () -> {});
    get(task.value());
    task.work().begin();

    impatient.release(task);

    get(impatient.whenClosed());
    assertThat(steps).containsExactly("load first", "close first");
  }

  @Test
  void aValueThatFailsToCloseDoesNotBlockItsRank() {
    AutoCloseable broken =
        () -> {
          throw new IOException("the disk is gone");
        };
    Task first = preparations.start(request(0, () -> broken), () -> {});
    get(first.value());

    preparations.release(first);

    get(start(0, "second", () -> "").value());
  }

  @Test
  void aLoadWaitsWhileTheMostThatMayRunAreRunning() {
    running(gate::get);
    Task second = start(1, "second", () -> "");
    Task down = start(2, "down", gate::get);
    preparations.prioritize(down);
    Task alsoDown = start(3, "also down", () -> "");
    preparations.prioritize(alsoDown);
    Waiting.until("the urgent load", () -> steps.contains("load down"));
    assertThat(steps).containsExactly("load first", "load down");

    gate.complete("");

    get(second.value());
    get(alsoDown.value());
  }

  @Test
  void anErrorFailsOnlyItsPreparation() {
    Task broken =
        running(() -> {
          throw new NoClassDefFoundError("Codec");
        });

    get(start(1, "next", () -> "").value());
    preparations.release(broken);

    assertThat(broken.error().orElseThrow()).contains("Codec");
  }

  @Test
  @DisplayName("SA-37: a load begins only when the values that it would not fit beside are closed")
  void aLoadWaitsForMemory() {
    Task first = start(0, 0, 6);
    get(first.value());
    Task large = start(1, 1, 5);
    get(start(2, 2, 4).value());
    assertThat(preparations.loads(INDEX))
        .isEqualTo(new Loads(Set.of(0, 2), Set.of(1), Set.of(), true, Optional.empty()));

    preparations.release(first);

    get(large.value());
    assertThat(steps).containsExactly("load rank 0", "load rank 2", "close rank 0", "load rank 1");
  }

  @Test
  @DisplayName("SA-35: a replica loads only when the value of the other one is closed")
  void aShardHasOneValue() {
    Task first = start(0, 0, 0);
    get(first.value());
    Task second = start(1, 0, 0);
    assertThat(preparations.loads(INDEX).queued()).containsExactly(1);

    preparations.release(first);

    get(second.value());
    assertThat(steps).containsExactly("load rank 0", "close rank 0", "load rank 1");
  }

  @Test
  void aRankWithoutALoadWaitsForMemoryButNotForATurn() {
    running(gate::get);
    Function<Integer, Request> unprepared =
        rank ->
            new Request(
                INDEX.proc(rank), "member", rank, CAPACITY, Optional.empty(), Duration.ZERO);

    Task first = preparations.start(unprepared.apply(1), () -> {});
    Task second = preparations.start(unprepared.apply(2), () -> {});
    assertThat(first.value()).isDone();
    assertThat(second.value()).isNotDone();

    preparations.release(first);
    get(second.value());
    gate.complete("");
  }

  @Test
  @DisplayName("SA-41: a load that outlasts its time is reported as overdue, until it ends")
  void aSlowLoadIsOverdue() {
    CompletableFuture<String> changed = new CompletableFuture<>();
    Task slow =
        preparations.start(
            new Request(INDEX.proc(0), "member", 0, 0, Optional.of(gate::get), Duration.ZERO),
            () -> changed.complete(""));

    alarms.pass(Duration.ZERO);
    get(changed);
    assertThat(preparations.loads(INDEX))
        .isEqualTo(new Loads(Set.of(0), Set.of(), Set.of(0), false, Optional.empty()));

    gate.complete("");
    get(slow.value());
    assertThat(preparations.loads(INDEX).overdue()).isEmpty();
  }
}
