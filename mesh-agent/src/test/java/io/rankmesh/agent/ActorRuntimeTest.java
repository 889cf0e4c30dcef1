package io.rankmesh.agent;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import akka.actor.PoisonPill;
import akka.actor.testkit.typed.javadsl.ActorTestKit;
import akka.actor.typed.javadsl.Behaviors;
import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.AppenderBase;
import io.rankmesh.actor.ActorRuntime;
import io.rankmesh.actor.ActorRuntime.PeerProgress;
import io.rankmesh.actor.ActorRuntime.PeerWait;
import io.rankmesh.actor.ActorType;
import io.rankmesh.internal.diagnostics.Activity;
import io.rankmesh.internal.diagnostics.ActorProgress;
import io.rankmesh.internal.diagnostics.RankActivity;
import io.rankmesh.internal.diagnostics.WorldStacks;
import io.rankmesh.internal.proc.inspection.StackReader;
import io.rankmesh.internal.proc.lifecycle.GuardedRuntime;
import io.rankmesh.internal.proc.lifecycle.LocalProcs;
import io.rankmesh.protocol.proc.MeshAgentMessage.StopActorResult;
import io.rankmesh.protocol.system.SystemMessage.ReportCheckpoint;
import io.rankmesh.testing.Probes;
import io.rankmesh.testing.TestKits;
import io.rankmesh.testing.Waiting;
import io.rankmesh.topology.ActorId;
import io.rankmesh.topology.RankSet;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.Future;
import java.util.concurrent.Semaphore;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Test;
import org.slf4j.LoggerFactory;

/** The blocking tasks and the reports of an actor. */
class ActorRuntimeTest {
  private static final Logger LOG = (Logger) LoggerFactory.getLogger(GuardedRuntime.class);
  private static final ActorId TRAINER = TestProc.actor("trainer");
  private static final Duration STOP_TIMEOUT = TestProc.SETTINGS.stopActorTimeout();

  private static ActorTestKit kit;

  private final List<ILoggingEvent> loggedWarnings = new CopyOnWriteArrayList<>();
  private final AppenderBase<ILoggingEvent> appender =
      new AppenderBase<>() {
        @Override
        protected void append(ILoggingEvent event) {
          event.prepareForDeferredProcessing();
          if (event.getLevel().isGreaterOrEqual(Level.WARN)) {
            loggedWarnings.add(event);
          }
        }
      };
  private final CountDownLatch interrupted = new CountDownLatch(1);
  private final CountDownLatch released = new CountDownLatch(1);

  private TestProc proc;
  private ActorRuntime runtime;

  @BeforeAll
  static void startKit() {
    kit = TestKits.create(TestProc.config());
  }

  @AfterAll
  static void stopKit() {
    kit.shutdownTestKit();
  }

  /** The actor runs each message that it receives. */
  @BeforeEach
  void startActor() {
    appender.start();
    LOG.addAppender(appender);
    CompletableFuture<ActorRuntime> future = new CompletableFuture<>();
    ActorType<Runnable, Worker.Params> type =
        ActorType.of(
            "runner",
            Runnable.class,
            Worker.Params.class,
            (spawn, params) -> {
              future.complete(spawn.runtime());
              return Behaviors.receiveMessage(code -> {
                code.run();
                return Behaviors.same();
              });
            });
    proc = new TestProc(kit, type);
    proc.fixture.spawnActor(TRAINER.name(), type, new Worker.Params("hello"));
    runtime = Waiting.get(future);
  }

  @AfterEach
  void endProc() {
    released.countDown();
    proc.close();
    LOG.detachAppender(appender);
    Waiting.until("the end of all tasks", ActorRuntimeTest::hasNoTasks);
  }

  /** Starts a task that notes its interrupt, and goes on until the test ends. */
  private Future<?> startTaskThatOutlivesInterrupts() {
    CountDownLatch started = new CountDownLatch(1);
    Future<?> task =
        runtime.runBlocking(
            "loading",
            () -> {
              started.countDown();
              try {
                released.await();
              } catch (InterruptedException e) {
                interrupted.countDown();
                Waiting.await(released);
              }
            });
    Waiting.await(started);
    return task;
  }

  private static boolean hasNoTasks() {
    return LocalProcs.get(kit.system()).blockingTasks().running().isEmpty();
  }

  private static WorldStacks stacks() {
    return StackReader.read(
        kit.system(), TestProc.ID.world(), RankSet.range(3, 4), /* allFrames= */ false);
  }

  private static List<Activity.Actor> actors() {
    return stacks().activities().stream()
        .map(RankActivity::activity)
        .filter(Activity.Actor.class::isInstance)
        .map(Activity.Actor.class::cast)
        .toList();
  }

  @Test
  @DisplayName("more tasks than a dispatcher has threads can wait for each other")
  void tasksWaitForEachOther() {
    CountDownLatch arrived = new CountDownLatch(300);

    for (int i = 0; i < 300; i++) {
      runtime.runBlocking(
          "meeting",
          () -> {
            arrived.countDown();
            Waiting.await(arrived);
          });
    }

    Waiting.await(arrived);
  }

  @Test
  @DisplayName(
      "the thread of a blocking task is attributed to its actor, and has the system's class loader")
  void theThreadBelongsToTheActor() {
    CompletableFuture<List<Object>> seen = new CompletableFuture<>();

    runtime.runBlocking(
        "looking",
        () -> {
          Thread thread = Thread.currentThread();
          seen.complete(
              List.of(
                  LocalProcs.get(kit.system()).actorOn(thread), thread.getContextClassLoader()));
        });

    assertThat(Waiting.get(seen))
        .containsExactly(Optional.of(TRAINER), kit.system().dynamicAccess().classLoader());
  }

  @Test
  @DisplayName("an error fails the future and is logged for the actor, which continues")
  void anErrorIsLogged() {
    Error error = new NoClassDefFoundError("Model");

    Future<?> task =
        runtime.runBlocking(
            "loading",
            () -> {
              throw error;
            });

    assertThatThrownBy(task::get).hasCause(error);
    assertThat(loggedWarnings)
        .singleElement()
        .hasToString("[ERROR] train[3].trainer[0]: loading failed");
    assertThat(loggedWarnings.get(0).getMDCPropertyMap())
        .containsEntry("mesh.rank", "3")
        .containsEntry("mesh.actor", "trainer");
    assertThat(proc.runningActors()).contains(TRAINER);
  }

  @Test
  @DisplayName("cancelling the future interrupts the task")
  void cancellingInterrupts() {
    startTaskThatOutlivesInterrupts().cancel(true);

    Waiting.await(interrupted);
  }

  @Test
  @DisplayName("a task that outlives its actor is logged once, and stays in the stacks")
  void aTaskOutlivesItsActor() {
    Future<?> task = startTaskThatOutlivesInterrupts();

    proc.stopActor(TRAINER, STOP_TIMEOUT).expectMessage(new StopActorResult.Success(TRAINER));
    Waiting.await(interrupted);
    Waiting.until("the frame of the task", ActorRuntimeTest::isTaskWaiting);
    assertThat(loggedWarnings).isEmpty();
    proc.timePasses(STOP_TIMEOUT.multipliedBy(3));

    Waiting.until("the warning", () -> !loggedWarnings.isEmpty());
    assertThat(task).isCancelled();
    assertThat(loggedWarnings)
        .singleElement()
        .asString()
        .contains("train[3].trainer[0]: loading is still running 10 s after it was interrupted")
        .contains(", at io.rankmesh.testing.Waiting.");
    assertThat(actors())
        .extracting(Activity.Actor::task)
        .containsExactly(
            Optional.of(new Activity.Task("loading", /* isCancelled= */ true, List.of())));
  }

  private static boolean isTaskWaiting() {
    return LocalProcs.get(kit.system()).blockingTasks().running().stream()
        .flatMap(task -> task.thread().observe().thread().stream())
        .anyMatch(thread -> thread.getState() == Thread.State.TIMED_WAITING);
  }

  @Test
  @DisplayName("a task is interrupted when its actor is aborted in a handler")
  void abortingInterrupts() {
    startTaskThatOutlivesInterrupts();
    CountDownLatch entered = new CountDownLatch(1);
    Semaphore handler = new Semaphore(0);
    Runnable block =
        () -> {
          entered.countDown();
          handler.acquireUninterruptibly();
        };
    proc.refOf(TRAINER.name()).unsafeUpcast().tell(block);
    Waiting.await(entered);

    proc.stopActor(TRAINER, STOP_TIMEOUT);
    proc.timePasses(STOP_TIMEOUT);

    Waiting.await(interrupted);
    handler.release();
  }

  @Test
  @DisplayName("a task is interrupted when the agent of its proc terminates")
  void theEndOfTheProcInterrupts() {
    startTaskThatOutlivesInterrupts();

    kit.stop(proc.agent);

    Waiting.await(interrupted);
  }

  @Test
  @DisplayName("no task starts after its actor has terminated or the lease has expired")
  void noTaskStartsTooLate() {
    proc.stopActor(TRAINER, STOP_TIMEOUT).expectMessage(new StopActorResult.Success(TRAINER));
    ActorRuntime withoutLease =
        new GuardedRuntime(TRAINER, () -> false, checkpoint -> {}, Optional.empty(), kit.system());
    AtomicBoolean hasRun = new AtomicBoolean();

    for (ActorRuntime late : List.of(runtime, withoutLease)) {
      Future<?> task = late.runBlocking("writing", () -> hasRun.set(true));

      Waiting.until("the end of the task", task::isDone);
      assertThat(task).isCancelled();
    }
    assertThat(hasRun).isFalse();
  }

  @Test
  @DisplayName(
      "an idle actor that reports a wait for peers is shown as waiting, until it withdraws that")
  void reportsProgress() {
    Duration age = Duration.ofSeconds(61);
    PeerProgress waiting =
        new PeerProgress(
            Map.of(), List.of(new PeerWait.Message("receive", 5, age)), Optional.of(age));
    runtime.reportProgress(() -> {
      throw new IllegalStateException("a defect");
    });
    Runnable withdraw = runtime.reportProgress(() -> waiting);

    Waiting.untilAsserted(() ->
        assertThat(actors())
            .extracting(Activity.Actor::state)
            .containsExactly(Activity.State.WAITING));
    assertThat(stacks().progress()).containsExactly(new ActorProgress(TRAINER, waiting));
    assertThat(loggedWarnings.get(0))
        .asString()
        .endsWith("train[3].trainer[0]: can't report its progress");

    withdraw.run();
    assertThat(stacks().progress()).isEmpty();
  }

  @Test
  @DisplayName("the first checkpoint is reported at once, then the latest of each second")
  void limitsTheRateOfCheckpoints() {
    proc.fixture.join(TestProc.EPOCH);
    IntStream.rangeClosed(1, 1000).forEach(step -> runtime.reportCheckpoint("step " + step));
    expectOnlyCheckpoint("step 1");

    proc.timePasses(Duration.ofSeconds(1));
    expectOnlyCheckpoint("step 1000");

    runtime.reportCheckpoint("x".repeat(5000));
    proc.refOf(TRAINER.name()).unsafeUpcast().tell(PoisonPill.getInstance());
    expectOnlyCheckpoint("x".repeat(1000));
  }

  private void expectOnlyCheckpoint(String checkpoint) {
    proc.controlPlane.expectMessage(new ReportCheckpoint(TestProc.START, checkpoint));
    Probes.expectEmpty(proc.controlPlane);
  }
}
