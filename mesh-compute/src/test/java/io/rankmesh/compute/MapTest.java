package io.rankmesh.compute;

import static io.rankmesh.testing.Waiting.get;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import io.rankmesh.ActorMesh;
import io.rankmesh.MeshException;
import io.rankmesh.World;
import io.rankmesh.WorldSpec;
import io.rankmesh.actor.ValueCodec;
import io.rankmesh.admin.Activity;
import io.rankmesh.admin.RankActivity;
import io.rankmesh.admin.WorldStacks;
import io.rankmesh.compute.TaskWorker.Report;
import io.rankmesh.testing.Documentation;
import io.rankmesh.testing.Waiting;
import io.rankmesh.testkit.MeshTest;
import io.rankmesh.testkit.TestMesh;
import io.rankmesh.topology.SliceName;
import java.math.BigInteger;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Test;

/** The ranks run in this JVM, so the tasks share the static fields with the test. */
@MeshTest(settings = "mesh.max-message-size = " + MapTest.MAX_MESSAGE_BYTES)
class MapTest {
  static final int MAX_MESSAGE_BYTES = 500_000;

  private static final AtomicInteger calls = new AtomicInteger();
  private static final AtomicInteger blocked = new AtomicInteger();
  private static volatile CountDownLatch gate;

  private final TestMesh mesh;

  MapTest(TestMesh mesh) {
    this.mesh = mesh;
  }

  @BeforeEach
  void closeTheGate() {
    calls.set(0);
    gate = new CountDownLatch(1);
  }

  @AfterEach
  void awaitTheTasks() {
    gate.countDown();
    awaitBlocked(0);
  }

  @Test
  @DisplayName("CO-20: the results are in the order of the items, and the last progress is the end")
  void returnsResultsInOrder() {
    World world = mesh.world("slot=4");
    List<Integer> numbers = items(5000);
    List<TaskProgress> log = new CopyOnWriteArrayList<>();

    List<TaskResult<Boolean>> results =
        Compute.on(world)
            .map(
                numbers,
                number -> BigInteger.valueOf(number).isProbablePrime(20),
                progress -> log.add(progress)) // optional
            .join();
    List<Boolean> isPrime = results.stream().map(TaskResult::orThrow).toList();

    assertThat(isPrime).startsWith(false, false, true, true, false, true).endsWith(false, true);
    assertThat(isPrime).filteredOn(prime -> prime).hasSize(669);
    assertThat(log).endsWith(new TaskProgress(5000, 0, 5000));
    assertThat(log).extracting(TaskProgress::completed).isSorted();
    assertThat(get(Compute.on(world).map(items(0), item -> item))).isEmpty();
    Documentation.assertJavaIsPartOf(
        "docs/how-to/map-tasks.md", Path.of("src/test/java/io/rankmesh/compute/MapTest.java"));
    get(world.stop());
  }

  @Test
  @DisplayName("a task that throws, and an item or result that can't be sent, fails alone")
  void failsItemsAlone() {
    World world = mesh.world("slot=3");
    List<Object> items =
        Arrays.asList("ok", "throw", "error", "null", "thread", null, new Object(), "flag", "ok");
    List<TaskProgress> log = new CopyOnWriteArrayList<>();

    List<TaskResult<Object>> results =
        get(Compute.on(world.at(2)).map(items, MapTest::misbehave, log::add));

    RankException thrown = (RankException) error(results.get(1));
    assertThat(thrown.rank()).isEqualTo(2);
    assertThat(thrown)
        .hasMessage("item 1: %s[2] threw java.lang.IllegalStateException: told to", world.id());
    assertThat(thrown.getCause().getStackTrace()[0].getMethodName()).isEqualTo("misbehave");
    assertThat(error(results.get(2))).hasMessageContaining("OutOfMemoryError");
    assertThat(error(results.get(3))).hasMessageContaining("has returned null");
    assertThat(error(results.get(4))).hasMessageContaining("cannot serialize java.lang.Thread");
    assertThat(error(results.get(5))).hasMessageStartingWith("item 5: null can't be sent");
    assertThat(error(results.get(6))).hasMessageStartingWith("item 6: cannot serialize");
    assertThat(results.get(8).orThrow()).isEqualTo(false);
    assertThat(calls).hasValue(7);
    assertThat(log).endsWith(new TaskProgress(9, 6, 9));
    get(world.stop());
  }

  @Test
  @DisplayName("an item or result that does not fit into a message fails alone, and says so")
  void failsOversizedItemsAlone() {
    World world = mesh.world("slot=1");
    List<Integer> sizes = List.of(1, MAX_MESSAGE_BYTES - 16, 2);
    List<byte[]> arrays = sizes.stream().map(byte[]::new).toList();

    List<TaskResult<Integer>> lengths = get(Compute.on(world).map(arrays, array -> array.length));
    List<TaskResult<byte[]>> created = get(Compute.on(world).map(sizes, size -> new byte[size]));

    assertThat(error(lengths.get(1)))
        .isInstanceOf(IllegalArgumentException.class)
        .hasMessageContainingAll("item 1: ", "TaskWorker$Run", "mesh.max-message-size");
    assertThat(error(created.get(1)))
        .hasMessageContainingAll("item 1: ", "has no result", "mesh.max-message-size");
    assertThat(List.of(lengths.get(0), lengths.get(2), created.get(0), created.get(2)))
        .allMatch(TaskResult.Value.class::isInstance);
    get(world.stop());
  }

  private static Object misbehave(Object how) {
    calls.incrementAndGet();
    if (how.equals("flag")) {
      Thread.currentThread().interrupt();
    }
    return switch ((String) how) {
      case "throw" -> throw new IllegalStateException("told to");
      case "error" -> throw new OutOfMemoryError("told to");
      case "null" -> null;
      case "thread" -> new Thread();
      default -> Thread.currentThread().isInterrupted();
    };
  }

  /** Can be created only once. */
  record Unreadable(int unused) implements TaskFunction<Integer, Integer> {
    Unreadable {
      if (calls.incrementAndGet() > 1) {
        throw new IllegalStateException("not on this rank");
      }
    }

    @Override
    public Integer apply(Integer item) {
      return item;
    }
  }

  @Test
  @DisplayName("a function that can't be sent is refused; an unreadable one fails all items")
  void refusesFunctions() {
    World world = mesh.world("slot=2");
    Thread captured = Thread.currentThread();

    assertThatIllegalArgumentException()
        .isThrownBy(() -> Compute.on(world).map(items(3), item -> captured.getName()))
        .withMessageContaining("java.lang.Thread");
    assertThat(get(Compute.on(world).map(items(3), new Unreadable(0))))
        .hasSize(3)
        .allSatisfy(result -> assertThat(error(result)).hasMessageContaining("not on this rank"));
    get(world.stop());
  }

  @Test
  @DisplayName("long tasks among short ones get a rank each, and hold back no other task")
  void balancesUnevenTasks() {
    World world = mesh.world("slot=4");
    AtomicInteger completed = new AtomicInteger();

    CompletableFuture<List<TaskResult<Integer>>> results =
        Compute.on(world)
            .map(
                items(4000),
                item -> item >= 2000 && item < 2003 ? block(item) : item,
                progress -> completed.set(progress.completed()));

    Waiting.until("all short tasks", () -> completed.get() == 3997);
    awaitBlocked(3);
    gate.countDown();
    assertThat(values(results)).isEqualTo(items(4000));
    get(world.stop());
  }

  @Test
  @DisplayName("the tasks of a lost rank run on the others, also in the next map")
  void retriesTheTasksOfALostRank() {
    World world = mesh.world("slot=4");
    CompletableFuture<List<TaskResult<Integer>>> results =
        Compute.on(world).map(items(2000), item -> item < 400 ? item : block(item));
    awaitBlocked(4);

    mesh.kill(world, 1);
    gate.countDown();

    assertThat(values(results)).isEqualTo(items(2000));
    assertThat(values(Compute.on(world).map(items(100), item -> item))).isEqualTo(items(100));
    get(world.stop());
  }

  @Test
  @DisplayName("a map waits for its only rank to be restarted, and replaces a failed actor")
  void usesARestartedRank() {
    World world = mesh.world(WorldSpec.named("sturdy").shape("slot=1").respawn());
    CompletableFuture<List<TaskResult<Integer>>> results =
        Compute.on(world).map(items(10), MapTest::block);
    awaitBlocked(1);

    mesh.kill(world, 0);
    Waiting.until("the retry", () -> calls.get() == 2);
    mesh.failNext(world, 0);
    gate.countDown();

    assertThat(values(results)).isEqualTo(items(10));
    assertThat(calls).hasValue(12);
    get(world.stop());
  }

  @Test
  @DisplayName("requested restarts cost an item no attempt, and do not wait for its task")
  void countsNoRequestedRestart() {
    World world =
        mesh.world(WorldSpec.named("moved").shape("slot=1").gracePeriod(Duration.ofHours(1)));
    CompletableFuture<List<TaskResult<Integer>>> results =
        Compute.on(world).map(items(1), MapTest::block);

    for (int i = 1; i <= TaskScheduler.MAX_ATTEMPTS; i++) {
      int call = i;
      Waiting.until("call " + call, () -> calls.get() == call || results.isDone());
      get(world.restart());
    }
    gate.countDown();

    assertThat(values(results)).containsExactly(0);
    get(world.stop());
  }

  @Test
  @DisplayName("finished results are kept if no rank is left")
  void keepsResultsIfNoRankIsLeft() {
    World world = mesh.world("slot=2");
    CompletableFuture<List<TaskResult<Integer>>> results = finishAllButItemTwo(world);

    mesh.kill(world, 0);
    mesh.kill(world, 1);

    assertItemTwoHasFailed(get(results), "no rank is left: proc " + world.id());
    get(world.stop());
  }

  @Test
  @DisplayName("finished results are kept if the world is stopped")
  void keepsResultsIfTheWorldIsStopped() {
    World world = mesh.world(WorldSpec.named("stopped").shape("slot=2").respawn());
    CompletableFuture<List<TaskResult<Integer>>> results = finishAllButItemTwo(world);

    get(world.stop());

    assertItemTwoHasFailed(get(results), "was stopped");
  }

  @Test
  @DisplayName("a map ends at the restart limit, even if its world is never evicted")
  void endsAtTheRestartLimit() {
    WorldSpec spec = WorldSpec.named("spent").shape("slot=1").respawn(1, Duration.ofHours(1));
    World world = mesh.world(spec.importance(WorldSpec.Importance.OPTIONAL));
    CompletableFuture<List<TaskResult<Integer>>> results =
        Compute.on(world).map(items(1), MapTest::block);
    awaitBlocked(1);

    mesh.kill(world, 0);
    Waiting.until("the retry", () -> calls.get() == 2);
    mesh.kill(world, 0);

    assertThat(error(get(results).get(0)))
        .hasMessageContainingAll("no rank is left", "restart limit");
    get(world.stop());
  }

  private static CompletableFuture<List<TaskResult<Integer>>> finishAllButItemTwo(World world) {
    AtomicInteger completed = new AtomicInteger();
    CompletableFuture<List<TaskResult<Integer>>> results =
        Compute.on(world)
            .map(
                items(6),
                item -> item == 2 ? block(item) : item,
                progress -> completed.set(progress.completed()));
    Waiting.until("the other items", () -> completed.get() == 5);
    return results;
  }

  private static void assertItemTwoHasFailed(List<TaskResult<Integer>> results, String cause) {
    List<TaskResult<Integer>> others = new ArrayList<>(results);
    assertThat(error(others.remove(2)))
        .isInstanceOf(MeshException.class)
        .hasMessageContaining(cause);
    assertThat(others).map(TaskResult::orThrow).containsExactly(0, 1, 3, 4, 5);
  }

  @Test
  @DisplayName("cancelling interrupts the running tasks, and starts no others")
  void cancellingStopsTheTasks() {
    World world = mesh.world("slot=2");
    CompletableFuture<?> results = Compute.on(world).map(items(100), MapTest::block);
    awaitBlocked(2);

    results.cancel(true);

    awaitBlocked(0);
    get(world.stop());
    assertThat(calls).hasValue(2);
  }

  @Test
  @DisplayName("a request that is repeated after a timeout gets the reply to the first")
  void answersARepeatedRequest() {
    World world = mesh.world("slot=1");
    ValueCodec codec = ValueCodec.of(mesh.system());
    TaskFunction<Integer, Integer> function = MapTest::block;
    TaskWorker.Params params = new TaskWorker.Params(Closure.of(function, codec));
    ActorMesh<TaskWorker.Command> worker = get(world.spawn("worker", TaskWorker.TYPE, params));
    run(worker, List.of(codec.serialize(7)));

    CompletableFuture<Report> during = run(worker, List.of());
    gate.countDown();

    assertThat(get(during).outcomes()).hasSize(1);
    assertThat(get(run(worker, List.of())).outcomes()).hasSize(1);
    assertThat(calls).hasValue(1);
    get(world.stop());
  }

  @Test
  @DisplayName("the stacks name the item of a stuck worker, and no message of the map")
  void namesTheItemOfAStuckWorker() {
    WorldSpec spec = WorldSpec.named("stuck").shape("slot=3");
    var results =
        Compute.on(mesh.world(spec)).map(items(50), item -> item == 17 ? block(item) : item);
    awaitBlocked(1);

    Waiting.untilAsserted(
        () -> {
          WorldStacks stacks = get(mesh.mesh().admin().stacks(SliceName.all(spec.id())));
          assertThat(stacks.asks()).isEmpty();
          assertThat(stacks.activities())
              .map(RankActivity::activity)
              .filteredOn(Activity.Actor.class::isInstance)
              .map(Activity.Actor.class::cast)
              .allMatch(actor -> actor.message().isEmpty() && actor.pendingAsk().isEmpty())
              .flatMap(actor -> actor.task().map(Activity.Task::details).orElse(List.of()))
              .containsExactly("item 17");
        });
    gate.countDown();
    get(results);
  }

  private static CompletableFuture<Report> run(
      ActorMesh<TaskWorker.Command> worker, List<byte[]> items) {
    return worker
        .ask(Report.class, replyTo -> new TaskWorker.Run(1, items, items(items.size()), replyTo))
        .one();
  }

  private static int block(int item) throws InterruptedException {
    CountDownLatch current = gate;
    calls.incrementAndGet();
    blocked.incrementAndGet();
    try {
      current.await();
      return item;
    } finally {
      blocked.decrementAndGet();
    }
  }

  private static void awaitBlocked(int tasks) {
    Waiting.until(tasks + " blocked tasks", () -> blocked.get() == tasks);
  }

  static List<Integer> items(int count) {
    return IntStream.range(0, count).boxed().toList();
  }

  private static <R> List<R> values(CompletableFuture<List<TaskResult<R>>> results) {
    return get(results).stream().map(TaskResult::orThrow).toList();
  }

  static RuntimeException error(TaskResult<?> result) {
    return ((TaskResult.Failure<?>) result).error();
  }
}
