package io.rankmesh.internal.launch;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import akka.actor.Cancellable;
import akka.actor.Scheduler;
import akka.dispatch.ExecutionContexts;
import akka.event.NoLogging;
import com.typesafe.config.ConfigFactory;
import io.rankmesh.testing.Waiting;
import java.lang.management.ManagementFactory;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.LinkedBlockingQueue;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import scala.concurrent.ExecutionContext;

@Timeout(120)
class TicklessSchedulerTest {
  private static final ExecutionContext DIRECT = ExecutionContexts.fromExecutor(Runnable::run);
  private static final Duration LONG = Duration.ofHours(1);

  private final CompletableFuture<Thread> thread = new CompletableFuture<>();
  private final TicklessScheduler scheduler =
      new TicklessScheduler(
          ConfigFactory.parseString("akka.scheduler.tick-duration = 10ms"),
          NoLogging.getInstance(),
          run -> {
            thread.complete(new Thread(run, "scheduler"));
            return thread.join();
          });
  private final BlockingQueue<String> executed = new LinkedBlockingQueue<>();

  @AfterEach
  void close() throws InterruptedException {
    scheduler.close();
    thread.join().join();
  }

  private Cancellable once(Duration delay, String name) {
    return scheduler.scheduleOnce(delay, () -> executed.add(name), DIRECT);
  }

  private long sleeps() {
    return ManagementFactory.getThreadMXBean()
        .getThreadInfo(thread.join().getId())
        .getWaitedCount();
  }

  @Test
  void tasksRunInTheOrderOfTheirTimesAlsoIfTheThreadSleepsForLonger() throws Exception {
    once(LONG, "last");
    once(Duration.ofMillis(10), "first");
    once(Duration.ofMillis(50), "second");

    assertThat(List.of(executed.take(), executed.take())).containsExactly("first", "second");
    assertThat(executed).isEmpty();
  }

  @Test
  void theThreadSleepsUntilATaskIsDue() throws Exception {
    once(LONG, "last");
    long before = sleeps();

    once(Duration.ofMillis(500), "first");
    executed.take();

    assertThat(sleeps() - before).isLessThan(10); // Akka's scheduler: 50
  }

  @Test
  void aTaskWithoutDelayRunsAtOnce() {
    Cancellable task = once(Duration.ZERO, "now");

    assertThat(executed).containsExactly("now");
    assertThat(task.cancel()).isFalse();
    assertThat(task.isCancelled()).isFalse();
  }

  @Test
  void aCancelledTaskDoesNotRun() throws Exception {
    CountDownLatch resume = new CountDownLatch(1);
    scheduler.scheduleOnce(Duration.ofMillis(10), () -> Waiting.await(resume), DIRECT);
    Cancellable cancelled = once(Duration.ofMillis(100), "cancelled");
    assertThat(cancelled.cancel()).isTrue();
    resume.countDown();
    once(Duration.ofMillis(200), "next");

    assertThat(executed.take()).isEqualTo("next");
    assertThat(cancelled.isCancelled()).isTrue();
    assertThat(cancelled.cancel()).isFalse();
  }

  @Test
  void aRepeatedTaskRunsUntilItIsCancelled() throws Exception {
    CountDownLatch three = new CountDownLatch(3);
    Cancellable repeated =
        scheduler.scheduleAtFixedRate(
            Duration.ZERO, Duration.ofMillis(10), three::countDown, DIRECT);

    three.await();
    assertThat(repeated.cancel()).isTrue();
    assertThat(repeated.isCancelled()).isTrue();
  }

  @Test
  void aTaskThatFailsDoesNotStopOthers() throws Exception {
    ExecutionContext full =
        ExecutionContexts.fromExecutor(
            task -> {
              throw new OutOfMemoryError("simulated by this test");
            });
    scheduler.scheduleOnce(Duration.ofMillis(10), () -> {}, full);
    once(Duration.ofMillis(100), "next");

    assertThat(executed.take()).isEqualTo("next");
  }

  /** A task with which Akka ends a dispatcher. */
  private record LastTask(Runnable task) implements Runnable, Scheduler.TaskRunOnClose {
    @Override
    public void run() {
      task.run();
    }
  }

  @Test
  void aClosedSchedulerRunsOnlyTheTasksThatEndDispatchersAndRefusesOthers() throws Exception {
    once(LONG, "dropped");
    scheduler.scheduleOnce(LONG, new LastTask(() -> executed.add("last")), DIRECT);

    scheduler.close();

    assertThat(executed.take()).isEqualTo("last");
    thread.join().join();
    assertThat(executed).isEmpty();
    assertThatThrownBy(() -> once(LONG, "late")).isInstanceOf(IllegalStateException.class);
  }
}
