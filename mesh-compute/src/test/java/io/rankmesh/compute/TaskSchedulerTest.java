package io.rankmesh.compute;

import static io.rankmesh.compute.MapTest.error;
import static org.assertj.core.api.Assertions.assertThat;

import io.rankmesh.compute.JobMember.Outcome;
import io.rankmesh.compute.TaskScheduler.Request;
import io.rankmesh.compute.TaskWorker.Report;
import io.rankmesh.topology.WorldId;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.function.IntFunction;
import java.util.stream.IntStream;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Test;

class TaskSchedulerTest {
  private static final Duration INSTANT = Duration.ofNanos(1000);
  private static final Report IDLE = new Report(List.of(), false, INSTANT);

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
    TaskScheduler<Integer> scheduler = started(5000, 1, item -> new byte[itemBytes]);
    scheduler.onReport(0, echo(scheduler.dispatch().get(0).items(), false, firstBatch));
    return scheduler.dispatch().get(0).items();
  }

  @Test
  @DisplayName("an item spends no attempt on idle ranks that were lost with its own")
  void survivesRanksThatAreLostTogether() {
    TaskScheduler<Integer> scheduler = started(1, 5, TaskSchedulerTest::bytes);
    scheduler.onLost(scheduler.dispatch().get(0).worker(), "killed");

    assertThat(scheduler.dispatch()).hasSize(4).allMatch(request -> request.items().isEmpty());
    List.of(1, 2, 3).forEach(worker -> scheduler.onLost(worker, "killed"));
    scheduler.onReport(4, IDLE);
    scheduler.onReport(4, echo(scheduler.dispatch().get(0).items(), false, INSTANT));

    assertThat(scheduler.results()).containsExactly(new TaskResult.Value<>(0));
  }

  /** Workers that reply in any order, hand back any part of a batch, and are lost at any time. */
  private static final class Simulation {
    private final int seed;
    private final Random random;
    private final int items;
    private final int poison;
    private final double lossRate;
    private final TaskScheduler<Integer> scheduler;
    private final List<Request> open = new ArrayList<>();
    private final List<Integer> down = new ArrayList<>();
    private final Map<Integer, byte[]> running = new HashMap<>(); // by worker
    private final int[] losses;
    private final List<Integer> stale = new ArrayList<>(); // workers that were taken for lost

    Simulation(int seed) {
      this.seed = seed;
      this.random = new Random(seed);
      this.items = 1 + random.nextInt(300);
      this.poison = random.nextInt(items);
      this.lossRate = seed % 2 * 0.1;
      this.scheduler = started(items, 1 + random.nextInt(6), TaskSchedulerTest::bytes);
      this.losses = new int[items];
    }

    void run() {
      open.addAll(scheduler.dispatch());
      while (!scheduler.isFinished()) {
        assertThat(open.stream().map(Request::worker).toList()).doesNotHaveDuplicates();
        int next = random.nextInt(open.size() + down.size());
        if (next < open.size()) {
          answer(open.remove(next));
        } else {
          scheduler.onStarted(down.remove(next - open.size()));
        }
        open.addAll(scheduler.dispatch());
      }
      List<TaskResult<Integer>> results = scheduler.results();
      IntStream.range(0, items).forEach(item -> check(item, results.get(item)));
      assertThat(losses[poison]).isEqualTo(TaskScheduler.MAX_ATTEMPTS);
      assertThat(lossRate > 0 || scheduler.progress().failed() == 1).as("seed %d", seed).isTrue();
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

  private static TaskScheduler<Integer> started(int items, int workers, IntFunction<byte[]> item) {
    TaskScheduler<Integer> scheduler =
        new TaskScheduler<>(
            items,
            IntStream.range(0, workers).mapToObj(new WorldId("w")::proc).toList(),
            item,
            TaskSchedulerTest::value);
    IntStream.range(0, workers).forEach(scheduler::onStarted);
    scheduler.dispatch().forEach(request -> scheduler.onReport(request.worker(), IDLE));
    return scheduler;
  }

  private static Report echo(List<byte[]> items, boolean isBusy, Duration elapsed) {
    return new Report(
        items.stream().<Outcome>map(JobMember.Returned::new).toList(), isBusy, elapsed);
  }

  private static byte[] bytes(int item) {
    return ByteBuffer.allocate(Integer.BYTES).putInt(item).array();
  }

  private static int value(byte[] bytes) {
    return ByteBuffer.wrap(bytes).getInt();
  }
}
