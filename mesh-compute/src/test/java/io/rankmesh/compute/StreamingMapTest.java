package io.rankmesh.compute;

import static io.rankmesh.testing.Waiting.get;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import akka.Done;
import akka.stream.javadsl.Sink;
import akka.stream.javadsl.Source;
import io.rankmesh.World;
import io.rankmesh.WorldSpec;
import io.rankmesh.internal.os.PrivateDirectory;
import io.rankmesh.testing.Documentation;
import io.rankmesh.testing.Waiting;
import io.rankmesh.testkit.MeshTest;
import io.rankmesh.testkit.TestMesh;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

@MeshTest
class StreamingMapTest {
  private static final Queue<Integer> CALLS = new ConcurrentLinkedQueue<>();
  private static final CountDownLatch LAST_IS_TAKEN = new CountDownLatch(1);
  private static volatile int failing = -1;
  private static final TaskFunction<Integer, Integer> SQUARE =
      (rank, item) -> {
        CALLS.add(item);
        if (item == failing) {
          throw new IllegalStateException("told to");
        }
        return item * item;
      };

  private static World world;

  @TempDir Path directory;

  record Embedder(int dimensions) {
    static Embedder load(Path file) throws IOException {
      return new Embedder(Integer.parseInt(Files.readString(file)));
    }

    String embed(String line) {
      return line + ":" + dimensions;
    }
  }

  @BeforeAll
  static void createWorld(TestMesh mesh) {
    world = mesh.world("slot=2");
  }

  @BeforeEach
  void forget() {
    CALLS.clear();
    failing = -1;
  }

  @Test
  void runsTheExampleOfTheGuide() throws IOException {
    Path input = Files.write(directory.resolve("input"), List.of("a", "b"));
    StringWriter text = new StringWriter();
    PrintWriter out = new PrintWriter(text);

    RankLocal<Embedder> model = RankLocal.of(rank -> new Embedder(384));
    try (Stream<String> lines = Files.lines(input)) {
      Compute.on(world)
          .withCheckpoints(directory)
          .withProgressBar()
          .map(lines, (rank, line) -> model.get(rank).embed(line))
          .forEach(out::println);
    }

    assertThat(text.toString().lines()).containsExactly("a:384", "b:384");
    Documentation.assertJavaIsPartOf(
        "docs/how-to/map-tasks.md",
        Path.of("src/test/java/io/rankmesh/compute/StreamingMapTest.java"));
  }

  @Test
  @Tag("slow")
  void runsTheGuidesExampleWithFiles(TestMesh mesh) throws IOException {
    Path weights = Files.writeString(directory.resolve("model.onnx"), "384");
    World world = mesh.world(WorldSpec.named("files").withSharedJvms().withFile(weights));
    Path inputs = Files.createDirectory(directory.resolve("inputs"));
    Path outputs = Files.createDirectory(directory.resolve("outputs"));
    Files.writeString(inputs.resolve("first"), "a");
    PrintWriter out = new PrintWriter(new StringWriter());

    RankLocal<Embedder> model = RankLocal.of(rank -> Embedder.load(rank.file("model.onnx")));
    try (Stream<Path> files = Files.list(inputs.toAbsolutePath()).sorted()) {
      Compute.on(world)
          .map(
              files,
              (rank, file) -> {
                String embedding = model.get(rank).embed(Files.readString(file));
                return Files.writeString(outputs.resolve(file.getFileName()), embedding);
              })
          .forEach(out::println);
    }

    assertThat(outputs.resolve("first")).hasContent("a:384");
  }

  @Test
  @DisplayName("an endless input is read only a little ahead of the results")
  void readsLazily() {
    AtomicInteger read = new AtomicInteger();
    Stream<Integer> items = Stream.of(1).flatMap(file -> Stream.generate(read::getAndIncrement));
    try (Stream<Integer> results = Compute.on(world).map(items, (rank, item) -> item)) {
      assertThat(read).hasValue(0);
      assertThat(
              results.limit(60_000).peek(item -> assertThat(read.get() - item).isLessThan(30_000)))
          .hasSize(60_000);
    }
  }

  @Test
  void yieldsResultsWhileTheInputWaits() {
    CompletableFuture<Integer> first = new CompletableFuture<>();
    Stream<Integer> items = Stream.of(3, 0).map(item -> item == 0 ? get(first) : item);

    assertThat(Compute.on(world).map(items, SQUARE).peek(first::complete).toList())
        .containsExactly(9, 81);
  }

  @Test
  void yieldsUnorderedResultsPastASlowItem() {
    Stream<Integer> results =
        Compute.on(world)
            .withUnorderedResults()
            .map(
                numbers(20_000),
                (rank, item) -> {
                  if (item == 0) {
                    Waiting.await(LAST_IS_TAKEN);
                  }
                  return item;
                });

    List<Integer> all = new ArrayList<>();
    results.forEach(item -> {
      all.add(item);
      if (all.size() == 19_999) {
        LAST_IS_TAKEN.countDown();
      }
    });
    assertThat(all).endsWith(0).hasSize(20_000);
  }

  @Test
  void failsAfterTheEarlierResults() {
    List<Integer> results = new ArrayList<>();
    Stream<Integer> broken = numbers(500).map(item -> 1 / (400 - item) * 0 + item);
    assertThatThrownBy(() -> Compute.on(world).map(broken, SQUARE).forEach(results::add))
        .isInstanceOf(ArithmeticException.class);
    assertThat(results).hasSize(400);

    results.clear();
    // Later items outlast this test, so they must not be recorded.
    TaskFunction<Integer, Integer> divide = (rank, item) -> 1 / (300 - item);
    assertThatThrownBy(() -> Compute.on(world).map(numbers(500), divide).forEach(results::add))
        .isInstanceOf(RankException.class)
        .hasMessageStartingWith("item 300: ");
    assertThat(results).hasSize(300);
  }

  @Test
  void isAFlowThatCanRunTwice() {
    var squares = Source.range(1, 3).via(Compute.on(world).flow(SQUARE)).map(TaskResult::orThrow);

    for (int run = 0; run < 2; run++) {
      assertThat(get(squares.runWith(Sink.seq(), world.system()))).containsExactly(1, 4, 9);
    }
  }

  @Test
  @DisplayName("CO-22: a rerun computes only the items that have no stored result")
  void resumes() throws IOException {
    Compute compute = Compute.on(world).withCheckpoints(directory);
    failing = 2;
    assertThat(compute.tryMap(numbers(6), SQUARE).toList())
        .filteredOn(TaskResult.Failure.class::isInstance)
        .hasSize(1);
    Path results = PrivateDirectory.list(directory, "*.results").get(0);
    try (FileChannel file = FileChannel.open(results, StandardOpenOption.WRITE)) {
      file.truncate(file.size() - 1); // as if the driver had been killed while it wrote
    }
    forget();

    assertThat(compute.map(numbers(7), SQUARE).toList()).containsExactly(0, 1, 4, 9, 16, 25, 36);
    assertThat(compute.map(numbers(7), SQUARE).toList()).containsExactly(0, 1, 4, 9, 16, 25, 36);
    assertThat(CALLS).hasSize(3).contains(2, 6).doesNotHaveDuplicates();
  }

  @Test
  @DisplayName("CO-22: a rerun fails at the first item that has changed")
  void refusesOtherItemsAndFunctions() {
    Compute compute = Compute.on(world).withCheckpoints(directory);
    compute.map(numbers(5), SQUARE).toList();
    List<Integer> results = new ArrayList<>();

    assertThatThrownBy(() -> compute.map(Stream.of(0, 1, 7, 3), SQUARE).forEach(results::add))
        .isInstanceOf(CheckpointException.class)
        .hasMessageStartingWith("item 2 ");
    assertThat(results).containsExactly(0, 1);
    assertThatThrownBy(() -> compute.map(numbers(5), (rank, item) -> item).toList())
        .isInstanceOf(CheckpointException.class)
        .hasMessageContaining("the function");
  }

  @Test
  @DisplayName("CO-19: a map that is taken over by another program fails, and stores nothing")
  void failsAfterATakeover() {
    Compute compute = Compute.on(world).withCheckpoints(directory);
    Stream<Integer> first =
        compute.map(
            numbers(1),
            (rank, item) -> {
              CALLS.add(-1);
              Waiting.until("the second map", () -> CALLS.contains(-2));
              return 7;
            });
    var earlier = CompletableFuture.supplyAsync(first::toList, task -> new Thread(task).start());
    Waiting.until("the first map", () -> CALLS.contains(-1));

    assertThat(compute.map(numbers(1), SQUARE)).containsExactly(0);
    CALLS.add(-2);

    assertThatThrownBy(() -> get(earlier)).hasMessageContaining("has taken it over");
    assertThat(compute.map(numbers(1), SQUARE)).containsExactly(0);
  }

  @Test
  void letsAnotherFunctionUseADirectoryThatWasDeleted() throws IOException {
    Path results = directory.resolve("results");
    Compute compute = Compute.on(world).withCheckpoints(results);
    compute.map(numbers(3), SQUARE).toList();
    Files.move(results, directory.resolve("trash"));

    assertThat(compute.map(numbers(3), (rank, item) -> -item).toList()).containsExactly(0, -1, -2);
  }

  @Test
  void capturesAnItemWhenItIsProduced() {
    int[] buffer = {0};
    Stream<int[]> items =
        Stream.of(1).flatMap(file -> numbers(3).peek(i -> buffer[0] = i).map(i -> buffer));

    assertThat(Compute.on(world).map(items, (rank, item) -> item[0])).containsExactly(0, 1, 2);
  }

  @Test
  @DisplayName("CO-22: captured values are compared, also in a RankLocal, but not their order")
  void comparesCapturedValues() {
    Map<String, Integer> colliding = new HashMap<>();
    List.of("Aa", "BB").forEach(key -> colliding.put(key, key.equals("Aa") ? 2 : 3));
    Map<String, Integer> reversed = new HashMap<>();
    List.of("BB", "Aa").forEach(key -> reversed.put(key, colliding.get(key)));

    for (var same :
        List.of(colliding, reversed, Map.of("Aa", 2, "BB", 3), Map.of("BB", 3, "Aa", 2))) {
      assertThat(scaled(same)).containsExactly(0, 2);
    }
    assertThat(CALLS).hasSize(2);
    assertThatThrownBy(() -> scaled(Map.of("Aa", 3, "BB", 2)))
        .hasMessageContaining("the captured value factors (StreamingMapTest.java:");
  }

  private List<Integer> scaled(Map<String, Integer> factors) {
    RankLocal<Integer> factor = RankLocal.of(rank -> factors.get("Aa"));
    return Compute.on(world)
        .withCheckpoints(directory)
        .map(numbers(2), (rank, item) -> CALLS.add(item) ? factor.get(rank) * item : 0)
        .toList();
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  @DisplayName("large results that wait for a slow item don't stop the other items")
  void goesOnPastASlowItem(boolean hasCheckpoints) {
    Compute compute = Compute.on(world);
    Stream<byte[]> results =
        (hasCheckpoints ? compute.withCheckpoints(directory) : compute)
            .map(
                numbers(30),
                (rank, item) -> {
                  Waiting.until("the other items", () -> item > 0 || CALLS.size() == 29);
                  CALLS.add(item);
                  return Arrays.copyOf(new byte[] {item.byteValue()}, 1 << 20);
                });

    assertThat(results.map(result -> (int) result[0])).isEqualTo(numbers(30).toList());
  }

  @Test
  @DisplayName("CO-22: a result is stored although an earlier item never ends")
  void storesResultsBehindASlowItem() throws IOException {
    TaskFunction<Integer, Integer> function =
        (rank, item) -> {
          if (item == failing) {
            new CountDownLatch(1).await();
          }
          return SQUARE.apply(rank, item);
        };
    CompletableFuture<Done> others = new CompletableFuture<>();
    Compute compute = Compute.on(world).withCheckpoints(directory);
    failing = 0;
    try (Stream<Integer> results =
        compute
            .withProgressListener(progress -> {
              if (progress.completed() == 99) {
                others.complete(Done.getInstance());
              }
            })
            .map(numbers(100), function)) {
      CompletableFuture.supplyAsync(results::toList, task -> new Thread(task).start());
      get(others);
      assertThat(PrivateDirectory.list(directory, "*.results").get(0))
          .as("what a killed driver would leave")
          .isNotEmptyFile();
    }
    forget();

    assertThat(compute.map(numbers(100), function)).hasSize(100);
    assertThat(CALLS).containsExactly(0);
  }

  private static Stream<Integer> numbers(int count) {
    return IntStream.range(0, count).boxed();
  }
}
