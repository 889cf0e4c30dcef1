package io.rankmesh.internal.compute.task;

import static io.rankmesh.internal.compute.task.MapTest.error;
import static org.assertj.core.api.Assertions.assertThat;

import io.rankmesh.compute.TaskResult;
import io.rankmesh.internal.compute.job.JobMember;
import io.rankmesh.internal.compute.job.JobMember.Outcome;
import io.rankmesh.internal.compute.task.TaskScheduler.Request;
import io.rankmesh.internal.compute.task.TaskWorker.Report;
import io.rankmesh.topology.WorldId;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Random;
import java.util.function.IntFunction;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Test;

class TaskSchedulerTest {
  private static final Duration INSTANT = Duration.ofNanos(1000);
  private static final Report IDLE = new Report(List.of(), false, INSTANT, Optional.empty());

  @Test
  @DisplayName("CO-20: only items that have lost their rank three times fail")
  void survivesRandomSchedules() {
    for (int seed = 0; seed < 300; seed++) {
      new Simulation(seed).run();
    }
  }

  @Test
  @DisplayName("batches grow for short tasks, up to a number of items and of bytes")
  void limitsBatches() {
    assertThat(secondBatch(4, INSTANT)).hasSize(TaskScheduler.MAX_BATCH);
    assertThat(secondBatch(4, Duration.ofMillis(100))).hasSize(50);
    assertThat(secondBatch(4, Duration.ofMinutes(1))).hasSize(1);
    assertThat(secondBatch(TaskBatch.MAX_BYTES / 4, INSTANT)).hasSize(4);
    assertThat(secondBatch(TaskBatch.MAX_BYTES * 2, INSTANT)).hasSize(1);
  }

  private static List<byte[]> secondBatch(int itemBytes, Duration firstBatch) {
    TaskScheduler scheduler = started(itemBytes > 4 ? 20 : 5000, 1, item -> new byte[itemBytes]);
    scheduler.onReport(0, echo(scheduler.dispatch().get(0).items(), false, firstBatch));
    return scheduler.dispatch().get(0).items();
  }

  @Test
  @DisplayName("CO-13: an item is sent again until its transfer has failed three times")
  void retriesAFailedTransfer() {
    TaskScheduler scheduler = started(1, 1, TaskSchedulerTest::bytes);
    for (int transfer = 1; transfer <= 3; transfer++) {
      assertThat(scheduler.dispatch()).flatMap(Request::indices).containsExactly(0L);
      assertThat(scheduler.onUntransferred(0)).isEqualTo(transfer < 3);
      scheduler.onReport(0, IDLE);
    }
  }

  @Test
  @DisplayName("an item spends no attempt on idle ranks that were lost with its own")
  void survivesRanksThatAreLostTogether() {
    TaskScheduler scheduler = started(1, 5, TaskSchedulerTest::bytes);
    scheduler.onLost(scheduler.dispatch().get(0).worker(), "killed");

    assertThat(scheduler.dispatch()).hasSize(4).allMatch(request -> request.items().isEmpty());
    List.of(1, 2, 3).forEach(worker -> scheduler.onLost(worker, "killed"));
    scheduler.onReport(4, IDLE);
    scheduler.onReport(4, echo(scheduler.dispatch().get(0).items(), false, INSTANT));

    assertThat(results(scheduler)).containsExactly(new TaskResult.Value<>(0));
  }

  @Test
  @DisplayName("CO-20: an item that kills a shared JVM makes no other item fail")
  void runsLastAttemptsOneAtATime() {
    TaskScheduler scheduler = started(2, 2, TaskSchedulerTest::bytes);
    for (int attempt = 1; attempt < TaskScheduler.MAX_ATTEMPTS; attempt++) {
      assertThat(scheduler.dispatch()).hasSize(2);
      List.of(0, 1).forEach(worker -> scheduler.onLost(worker, "killed"));
      List.of(0, 1).forEach(worker -> scheduler.onReport(worker, IDLE));
    }

    List<Request> first = scheduler.dispatch();
    assertThat(first).flatMap(Request::indices).containsExactly(0L);
    scheduler.onReport(first.get(0).worker(), echo(first.get(0).items(), false, INSTANT));
    assertThat(scheduler.dispatch()).flatMap(Request::indices).containsExactly(1L);
  }

  /** Workers that reply in any order, hand back any part of a batch, and are lost at any time. */
  private static final class Simulation {
    private final int seed;
    private final Random random;
    private final int items;
    private final int poison;
    private final double lossRate;
    private final TaskScheduler scheduler;
    private final List<Request> open = new ArrayList<>();
    private final List<Integer> down = new ArrayList<>();
    private final Map<Integer, byte[]> running = new HashMap<>(); // by worker
    private final int[] losses;
    private final List<Integer> stale = new ArrayList<>(); // workers that were taken for lost
    private long watermark;

    Simulation(int seed) {
      this.seed = seed;
      this.random = new Random(seed);
      this.items = 1 + random.nextInt(300);
      this.poison = random.nextInt(items);
      this.lossRate = seed % 2 * 0.1;
      this.scheduler = started(items, 1 + random.nextInt(6), TaskSchedulerTest::bytes, this::store);
      this.losses = new int[items];
    }

    private void store(Task task, long below, boolean shouldLeaveMemory) {
      watermark = Math.max(watermark, below);
      assertThat(task.index).as("seed %d", seed).isGreaterThanOrEqualTo(watermark);
    }

    void run() {
      open.addAll(scheduler.dispatch());
      while (scheduler.progress(OptionalLong.empty()).completed() < items) {
        assertThat(open.stream().map(Request::worker).toList()).doesNotHaveDuplicates();
        int next = random.nextInt(open.size() + down.size());
        if (next < open.size()) {
          answer(open.remove(next));
        } else {
          scheduler.onStarted(down.remove(next - open.size()));
        }
        open.addAll(scheduler.dispatch());
      }
      List<TaskResult<Integer>> results = results(scheduler);
      IntStream.range(0, items).forEach(item -> check(item, results.get(item)));
      assertThat(losses[poison]).isEqualTo(TaskScheduler.MAX_ATTEMPTS);
      assertThat(lossRate > 0 || scheduler.progress(OptionalLong.empty()).failed() == 1)
          .as("seed %d", seed)
          .isTrue();
    }

    private void check(int item, TaskResult<Integer> result) {
      if (losses[item] == TaskScheduler.MAX_ATTEMPTS) {
        assertThat(error(result)).hasMessageContaining("item %d has lost its rank", item);
      } else {
        assertThat(result).as("seed %d", seed).isEqualTo(new TaskResult.Value<>(item));
      }
    }

    private void answer(Request request) {
      int worker = request.worker();
      List<byte[]> batch =
          running.containsKey(worker) ? List.of(running.remove(worker)) : request.items();
      int started = batch.isEmpty() ? 0 : 1 + random.nextInt(batch.size());
      boolean isPoisoned = batch.stream().limit(started).anyMatch(item -> value(item) == poison);
      if (isPoisoned || random.nextDouble() < lossRate) {
        batch.forEach(item -> losses[value(item)]++);
        down.add(worker);
        stale.add(worker);
        scheduler.onLost(worker, "killed");
      } else if (stale.remove((Integer) worker) && batch.isEmpty()) {
        scheduler.onReport(worker, echo(List.of(bytes(-1)), random.nextBoolean(), INSTANT));
      } else {
        boolean isBusy = batch.size() > 1 && random.nextBoolean();
        if (isBusy) {
          running.put(worker, batch.get(--started));
        }
        Duration elapsed = Duration.ofMillis(random.nextInt(300));
        scheduler.onReport(worker, echo(batch.subList(0, started), isBusy, elapsed));
      }
    }
  }

  private static TaskScheduler started(int items, int workers, IntFunction<byte[]> item) {
    return started(items, workers, item, (task, watermark, shouldLeaveMemory) -> {});
  }

  private static TaskScheduler started(
      int items, int workers, IntFunction<byte[]> item, TaskScheduler.Storage storage) {
    TaskScheduler scheduler =
        new TaskScheduler(
            IntStream.range(0, workers).mapToObj(new WorldId("w")::proc).toList(), true, storage);
    IntStream.range(0, workers).forEach(scheduler::onStarted);
    scheduler.dispatch().forEach(request -> scheduler.onReport(request.worker(), IDLE));
    IntStream.range(0, items).forEach(i -> scheduler.add(new Task(i, item.apply(i), 0)));
    return scheduler;
  }

  @Test
  @DisplayName("results that wait in memory stop all other items, and the reading")
  void boundsTheResultsThatWait() {
    TaskScheduler scheduler = started(1, 2, TaskSchedulerTest::bytes);
    int slow = scheduler.dispatch().get(0).worker();
    List<byte[]> large = List.of(new byte[(int) TaskScheduler.WINDOW_BYTES / 4]);
    for (int item = 1; item <= 4; item++) {
      assertThat(scheduler.hasRoom()).isTrue();
      scheduler.add(new Task(item, bytes(item), 0));
      scheduler.onReport(scheduler.dispatch().get(0).worker(), echo(large, false, INSTANT));
    }

    assertThat(scheduler.hasRoom()).isFalse();
    scheduler.add(new Task(5, bytes(5), 0));
    assertThat(scheduler.dispatch()).isEmpty();
    scheduler.onStoppedOnRequest(slow);
    assertThat(scheduler.dispatch()).flatMap(Request::indices).containsExactly(0L);
  }

  @Test
  @DisplayName("errors that wait count with their stack traces")
  void boundsTheErrorsThatWait() {
    TaskScheduler scheduler = started(1, 64, TaskSchedulerTest::bytes);
    RuntimeException error = new IllegalStateException();
    for (int item = 1; item <= 5000; item++) {
      scheduler.add(Task.failed(item, error));
    }

    assertThat(scheduler.hasRoom()).isFalse();
  }

  @Test
  @DisplayName("an ordered map that ends early yields no result in the place of an unfinished one")
  void skipsNoItemWhenItEndsEarly() {
    TaskScheduler scheduler = started(3, 3, TaskSchedulerTest::bytes);
    List<Request> requests = scheduler.dispatch();
    scheduler.onReport(0, echo(requests.get(0).items(), false, INSTANT));
    scheduler.onReport(2, echo(requests.get(2).items(), false, INSTANT));

    scheduler.discardUnfinished();

    assertThat(results(scheduler)).containsExactly(new TaskResult.Value<>(0));
    assertThat(scheduler.isEmpty()).isTrue();
  }

  private static List<TaskResult<Integer>> results(TaskScheduler scheduler) {
    return Stream.generate(scheduler::poll)
        .takeWhile(Optional::isPresent)
        .<TaskResult<Integer>>map(task ->
            task.get().result instanceof TaskResult.Value<byte[]> bytes
                ? new TaskResult.Value<>(value(bytes.value()))
                : new TaskResult.Failure<>(error(task.get().result)))
        .toList();
  }

  private static Report echo(List<byte[]> items, boolean isBusy, Duration elapsed) {
    return new Report(
        items.stream().<Outcome>map(JobMember.Returned::new).toList(),
        isBusy,
        elapsed,
        Optional.empty());
  }

  private static byte[] bytes(int item) {
    return ByteBuffer.allocate(Integer.BYTES).putInt(item).array();
  }

  private static int value(byte[] bytes) {
    return ByteBuffer.wrap(bytes).getInt();
  }
}
