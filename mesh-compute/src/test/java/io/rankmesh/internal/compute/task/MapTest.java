package io.rankmesh.internal.compute.task;

import static io.rankmesh.testing.Waiting.get;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import akka.stream.javadsl.Sink;
import akka.stream.javadsl.Source;
import io.rankmesh.ActorMesh;
import io.rankmesh.MeshException;
import io.rankmesh.World;
import io.rankmesh.WorldSlice;
import io.rankmesh.WorldSpec;
import io.rankmesh.compute.Compute;
import io.rankmesh.compute.RankException;
import io.rankmesh.compute.TaskContext;
import io.rankmesh.compute.TaskFunction;
import io.rankmesh.compute.TaskProgress;
import io.rankmesh.compute.TaskResult;
import io.rankmesh.internal.compute.closure.CodeServer;
import io.rankmesh.internal.compute.graph.GraphCodec;
import io.rankmesh.internal.compute.task.TaskWorker.Report;
import io.rankmesh.internal.diagnostics.Activity;
import io.rankmesh.internal.diagnostics.RankActivity;
import io.rankmesh.internal.diagnostics.WorldStacks;
import io.rankmesh.testing.Defect;
import io.rankmesh.testing.Waiting;
import io.rankmesh.testkit.MeshTest;
import io.rankmesh.testkit.TestMesh;
import io.rankmesh.topology.SliceName;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** The ranks run in this JVM, so the tasks share the static fields with the test. */
@MeshTest(settings = "mesh.max-message-size = " + MapTest.MAX_MESSAGE_BYTES + "B")
class MapTest {
  static final int MAX_MESSAGE_BYTES = 60_000;

  private static final Executor THREADS = task -> new Thread(task).start();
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
    List<TaskProgress> log = new CopyOnWriteArrayList<>();

    List<Integer> results =
        Compute.on(world)
            .withProgressListener(log::add)
            .map(items(50_000).stream(), (rank, item) -> item)
            .toList();

    assertThat(results).isEqualTo(items(50_000));
    assertThat(log).endsWith(new TaskProgress(50_000, 0, OptionalLong.of(50_000)));
    assertThat(log).extracting(TaskProgress::completed).isSorted();
    assertThat(get(start(world, items(0), (rank, item) -> item))).isEmpty();
    get(world.stop());
  }

  @ParameterizedTest
  @EnumSource(Defect.class)
  @DisplayName("a progress listener that throws does not affect the map")
  void aListenerMayThrow(Defect defect) {
    World world = mesh.world("slot=1");

    assertThat(get(start(world, items(3), (rank, item) -> item, progress -> defect.raise())))
        .hasSize(3);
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
        get(start(world.at(2), items, (rank, how) -> misbehave(how), log::add));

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
    assertThat(log).endsWith(new TaskProgress(9, 6, OptionalLong.of(9)));
    get(world.stop());
  }

  @Test
  @DisplayName("an item or result that does not fit into a message fails alone, and says so")
  void failsOversizedItemsAlone() {
    World world = mesh.world("slot=1");
    List<Integer> sizes = List.of(1, MAX_MESSAGE_BYTES - 16, 2);
    List<byte[]> arrays = sizes.stream().map(byte[]::new).toList();

    List<TaskResult<Integer>> lengths = get(start(world, arrays, (rank, array) -> array.length));
    List<TaskResult<byte[]>> created = get(start(world, sizes, (rank, size) -> new byte[size]));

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
    public Integer apply(TaskContext rank, Integer item) {
      return item;
    }
  }

  @Test
  @DisplayName("a function that can't be sent is refused; an unreadable one fails the map")
  void refusesFunctions() {
    World world = mesh.world("slot=2");
    Thread captured = Thread.currentThread();

    assertThatIllegalArgumentException()
        .isThrownBy(() -> start(world, items(3), (rank, item) -> captured.getName()))
        .withMessageContaining("java.lang.Thread");
    assertThatThrownBy(() -> get(start(world, items(3), new Unreadable(0))))
        .hasMessageContaining("not on this rank");
    get(world.stop());
  }

  @Test
  @DisplayName("long tasks among short ones get a rank each, and hold back no other task")
  void balancesUnevenTasks() {
    World world = mesh.world("slot=4");
    AtomicInteger completed = new AtomicInteger();

    CompletableFuture<List<TaskResult<Integer>>> results =
        start(
            world,
            items(4000),
            (rank, item) -> item >= 2000 && item < 2003 ? block(item) : item,
            progress -> completed.set((int) progress.completed()));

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
        start(world, items(2000), (rank, item) -> item < 400 ? item : block(item));
    awaitBlocked(4);

    mesh.kill(world, 1);
    gate.countDown();

    assertThat(values(results)).isEqualTo(items(2000));
    assertThat(values(start(world, items(100), (rank, item) -> item))).isEqualTo(items(100));
    get(world.stop());
  }

  @Test
  @DisplayName("a map waits for its only rank to be restarted, and replaces a failed actor")
  void usesARestartedRank() {
    World world = mesh.world(WorldSpec.named("sturdy").withShape("slot=1").withRespawn());
    CompletableFuture<List<TaskResult<Integer>>> results =
        start(world, items(10), (rank, item) -> block(item));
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
        mesh.world(
            WorldSpec.named("moved").withShape("slot=1").withGracePeriod(Duration.ofHours(1)));
    CompletableFuture<List<TaskResult<Integer>>> results =
        start(world, items(1), (rank, item) -> block(item));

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
    World world = mesh.world(WorldSpec.named("stopped").withShape("slot=2").withRespawn());
    CompletableFuture<List<TaskResult<Integer>>> results = finishAllButItemTwo(world);

    get(world.stop());

    assertItemTwoHasFailed(get(results), "was stopped");
  }

  @Test
  @Tag("slow")
  @DisplayName("a map ends at the restart limit, even if its world is never evicted")
  void endsAtTheRestartLimit() {
    WorldSpec spec =
        WorldSpec.named("spent").withShape("slot=1").withRespawn(1, Duration.ofHours(1));
    World world = mesh.world(spec.withImportance(WorldSpec.Importance.OPTIONAL));
    CompletableFuture<List<TaskResult<Integer>>> results =
        start(world, items(1), (rank, item) -> block(item));
    awaitBlocked(1);

    mesh.kill(world, 0);
    Waiting.until("the retry", () -> calls.get() == 2);
    mesh.kill(world, 0);

    assertThat(error(get(results).get(0)))
        .hasMessageContainingAll("no rank is left", "restart limit");
    get(world.stop());
  }

  @Test
  @DisplayName("a map that ends before its input does fails, instead of omitting the unread items")
  void failsIfItemsAreLeftUnread() {
    World world = mesh.world("slot=1");
    TaskFunction<Integer, Integer> function = (rank, item) -> block(item);
    var results =
        Source.single(0)
            .concat(Source.never())
            .via(Compute.on(world).flow(function))
            .runWith(Sink.ignore(), world.system());
    awaitBlocked(1);

    get(world.stop());

    assertThatThrownBy(() -> get(results)).hasMessageContaining("the map can't continue");
  }

  private static CompletableFuture<List<TaskResult<Integer>>> finishAllButItemTwo(World world) {
    AtomicInteger completed = new AtomicInteger();
    CompletableFuture<List<TaskResult<Integer>>> results =
        start(
            world,
            items(6),
            (rank, item) -> item == 2 ? block(item) : item,
            progress -> completed.set((int) progress.completed()));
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
  @DisplayName("closing interrupts the running tasks, and starts no others")
  void cancellingStopsTheTasks() {
    World world = mesh.world("slot=2");
    Stream<Integer> results =
        Compute.on(world).map(items(100).stream(), (rank, item) -> block(item));
    CompletableFuture<?> consumed = CompletableFuture.supplyAsync(results::toList, THREADS);
    awaitBlocked(2);
    results.close();
    assertThatThrownBy(() -> get(consumed)).hasMessageContaining("the map was closed");

    awaitBlocked(0);
    get(world.stop());
    assertThat(calls).hasValue(2);
  }

  @Test
  @DisplayName("a request that is repeated after a timeout gets the reply to the first")
  void answersARepeatedRequest() {
    World world = mesh.world("slot=1");
    GraphCodec codec = GraphCodec.of(mesh.system());
    TaskFunction<Integer, Integer> function = (rank, item) -> block(item);
    TaskWorker.Params params =
        new TaskWorker.Params(
            CodeServer.get(mesh.system()).prepare(function, world, Map.of(), false).closure(),
            new int[] {0});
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
    WorldSpec spec = WorldSpec.named("stuck").withShape("slot=3");
    var results =
        start(mesh.world(spec), items(50), (rank, item) -> item == 17 ? block(item) : item);
    awaitBlocked(1);

    Waiting.untilAsserted(() -> {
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
        .ask(
            Report.class,
            replyTo -> new TaskWorker.Run(1, items, Collections.nCopies(items.size(), 0L), replyTo))
        .one();
  }

  static <T, R> CompletableFuture<List<TaskResult<R>>> start(
      WorldSlice ranks, List<T> items, TaskFunction<T, R> function) {
    return start(ranks, items, function, progress -> {});
  }

  private static <T, R> CompletableFuture<List<TaskResult<R>>> start(
      WorldSlice ranks,
      List<T> items,
      TaskFunction<T, R> function,
      Consumer<TaskProgress> listener) {
    Stream<TaskResult<R>> results =
        Compute.on(ranks).withProgressListener(listener).tryMap(items.stream(), function);
    return CompletableFuture.supplyAsync(results::toList, THREADS);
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
