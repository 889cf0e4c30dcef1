package io.rankmesh.compute;

import static io.rankmesh.testing.Waiting.get;
import static org.assertj.core.api.Assertions.assertThat;

import akka.actor.testkit.typed.javadsl.LoggingTestKit;
import akka.actor.typed.ActorSystem;
import io.rankmesh.World;
import io.rankmesh.testing.Waiting;
import io.rankmesh.testkit.MeshTest;
import io.rankmesh.testkit.TestMesh;
import java.io.File;
import java.nio.file.Path;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Stream;
import jdk.jshell.JShell;
import jdk.jshell.Snippet;
import jdk.jshell.SnippetEvent;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The mesh starts outside the shell, so its ranks fetch the shell's classes, as JVM procs do. */
@MeshTest
@Tag("slow")
public class ShellTest {
  public static volatile Compute compute;

  public static final AtomicInteger CLOSED = new AtomicInteger();

  private ActorSystem<?> system;
  private World world;
  private JShell shell;

  @BeforeEach
  void startShell(TestMesh mesh) {
    world = mesh.world("slot=2");
    compute = Compute.on(world);
    system = mesh.system();
    CLOSED.set(0);
    shell = JShell.builder().executionEngine("local").build();
    Stream.of(System.getProperty("java.class.path").split(File.pathSeparator))
        .forEach(shell::addToClasspath);
    run("import io.rankmesh.compute.*;", "var compute = ShellTest.compute;");
  }

  @AfterEach
  void closeShell() {
    get(world.stop());
    shell.close();
  }

  @Test
  @DisplayName("JShell's variables arrive with their current values")
  void sendsClassesAndVariables() {
    run(
        "int k = 2;",
        "record Point(int x) { int scaled() { return x * k; } }",
        "var points = RankLocal.of(rank -> new Point(rank.index() + k));",
        "int f(RankContext rank) { return points.get(rank).scaled(); }");
    String call = "compute.run(rank -> f(rank)).join().values()";

    assertThat(run(call)).isEqualTo("[4, 6]");
    assertThat(run("k = 10;", call)).isEqualTo("[20, 30]");
    assertThat(run("compute.run(points::get).join().get(0).x()")).isEqualTo("2");
  }

  @Test
  @DisplayName("a function that needs a variable that can't be sent is refused")
  void refusesOtherVariables() {
    run("Thread thread = new Thread();", "int n = 0;");

    assertThat(run("compute.run(rank -> thread.getName())")).contains("JShell variable thread");
    assertThat(run("compute.run(rank -> ++n)")).contains("JShell variable n");
  }

  @Test
  @DisplayName("ranks in one JVM have their own copies of the variables")
  void givesEachRankItsOwnVariables() {
    run("int[] own = {10};");

    assertThat(
            run(
                "compute.run(rank -> { rank.barrier(); own[0] += rank.index(); rank.barrier();"
                    + " return own[0]; }).join().values()"))
        .isEqualTo("[10, 11]");
  }

  @Test
  @DisplayName("calls that overlap can't use different values of a variable")
  void refusesOverlappingCallsWithOtherValues() {
    run(
        "int k = 1;",
        "var endless = compute.run(rank -> { Thread.sleep(Long.MAX_VALUE); return k; });");
    String call = "compute.run(rank -> k).join().get(0)";

    assertThat(run(call)).isEqualTo("1");
    assertThat(run("k = 2;", call)).contains("JShell variable k");
    assertThat(run("endless.cancel(true);", call)).isEqualTo("2");
  }

  @Test
  @DisplayName("code that the function does not name can't read a variable that wasn't sent")
  void refusesVariablesOfStateAndItems() {
    run(
        "import java.util.function.*;",
        "int k = 2;",
        "var scale = RankLocal.<IntUnaryOperator>of(rank -> x -> x * k);",
        "record Item() implements IntSupplier { public int getAsInt() { return k; } }");
    String map =
        "compute.map(java.util.stream.Stream.<IntSupplier>of(new Item()), (rank, item) ->"
            + " item.getAsInt()).toList()";

    assertThat(run("compute.run(rank -> scale.get(rank).applyAsInt(3)).join().get(0)"))
        .contains("JShell variable k");
    assertThat(
            run(
                "compute.run(rank -> { var sent = k; return scale.get(rank).applyAsInt(3);"
                    + " }).join().get(0)"))
        .isEqualTo("6");
    assertThat(run("k = 5;", map)).contains("JShell variable k");
  }

  @Test
  @DisplayName("an initializer can't change a variable under a call that is running")
  void refusesAnInitializerWithOtherValuesDuringACall() {
    run(
        "int k = 1;",
        "var first = RankLocal.of(rank -> k);",
        "compute.execute(first::remove).join();",
        "k = 2;",
        "var endless = compute.run(rank -> { Thread.sleep(Long.MAX_VALUE); return k; });");

    assertThat(run("compute.run(first::get).join().get(0)")).contains("JShell variable k");
    assertThat(run("endless.cancel(true);", "compute.run(first::get).join().get(0)"))
        .isEqualTo("1");
  }

  @Test
  @DisplayName("the functions of a shell and of a library share the state of a rank")
  void sharesStateWithLibraries() {
    run(
        "var counter = RankLocal.of(rank -> new int[1]);",
        "compute.run(rank -> counter.get(rank)[0] = 7).join();");

    assertThat(run("compute.run(ShellTest.first(counter)).join().values()")).isEqualTo("[7, 7]");
  }

  @Test
  void refusesAFunctionOfALibraryWithCodeOfTheShell() {
    assertThat(run("compute.run(ShellTest.wrap(rank -> 1))")).contains("typed into JShell");
  }

  @Test
  @DisplayName("CO-23: a value survives an edit, unless it has an object of a class that changed")
  void keepsValuesOfUnchangedClasses() {
    run(
        "int edited() { return 1; }",
        "class Counter { int count; }",
        "record Part() implements AutoCloseable { int id() { return 1; }"
            + " public void close() { ShellTest.CLOSED.incrementAndGet(); } }",
        "var counter = RankLocal.of(rank -> new Counter());",
        "var parts = RankLocal.of(rank -> new java.util.ArrayList<Object>());",
        "var part = RankLocal.of(rank -> new Part());",
        "compute.run(rank -> part.get(rank).id() + (parts.get(rank).add(new Part()) ? 1 : 0)).join()");
    String count = "compute.run(rank -> counter.get(rank).count += edited()).join().values()";
    String size = "compute.run(rank -> parts.get(rank).size()).join().values()";

    assertThat(run(count)).isEqualTo("[1, 1]");
    assertThat(run("int edited() { return 10; }", count)).isEqualTo("[11, 11]");
    assertThat(run(size)).isEqualTo("[1, 1]");
    assertThat(CLOSED).hasValue(0);

    LoggingTestKit.warn("Part")
        .withOccurrences(2)
        .expect(
            system,
            () ->
                run(
                    "record Part() implements AutoCloseable { int id() { return 2; }"
                        + " public void close() { ShellTest.CLOSED.incrementAndGet(); } }",
                    size));
    assertThat(run(size)).isEqualTo("[0, 0]");
    assertThat(CLOSED).hasValue(2);
    assertThat(run(count)).isEqualTo("[21, 21]");
  }

  @Test
  void discardsAValueThatHidesEditedCode() {
    run(
        "int g(int x) { return x; }",
        "var order = RankLocal.of(rank -> java.util.Comparator.<Integer>comparingInt(x -> g(x)));",
        "var chain = RankLocal.of(rank -> new java.util.ArrayList<Object>());",
        "record Node(Object parent) {}",
        "compute.execute(rank -> { Object node = null; order.get(rank); for (int i = 0; i < 100_000; i++) chain.get(rank).add(node = new Node(node)); }).join()");

    LoggingTestKit.warn("lambda")
        .expect(system, () -> run("int g(int x) { return -x; }", "compute.run(rank -> 1).join()"));
  }

  @Test
  void freesTheValuesOfAVariableThatWasAssignedAgain() {
    String create = "RankLocal.of(rank -> ShellTest.CLOSED::incrementAndGet);";
    String use = "compute.execute(rank -> data.get(rank)).join()";
    run("RankLocal<AutoCloseable> data = " + create, use);

    run("RankLocal<AutoCloseable> data = " + create, use);

    Waiting.untilAsserted(() -> assertThat(CLOSED).hasValue(2));
  }

  @Test
  void sendsObjectsOfTheShellBothWays() {
    shell.eval("sealed interface Shape extends java.io.Serializable permits Square {}");
    run(
        "final class Square implements Shape { int side = 2; int area() { return side * side; } }",
        "var square = new Square();");

    assertThat(run("compute.run(rank -> { square.side++; return square; }).join().get(0).area()"))
        .isEqualTo("9");
  }

  @Test
  @DisplayName("CO-22: a map that is entered again resumes, unless its code has changed")
  void resumesAMap(@TempDir Path directory) {
    String map =
        "compute.withCheckpoints(java.nio.file.Path.of(\"%s\")).map(java.util.stream.Stream.of(1), (rank, item) -> f()).toList()"
            .formatted(directory);
    String first = run("long f() { return System.nanoTime(); }", map);

    assertThat(run(map)).isEqualTo(first).startsWith("[");
    assertThat(run("long f() { return 0; }", map)).contains("the code in JShell");
    map = map.replace(directory.toString(), directory + "/other");
    assertThat(run("String f() { return \"$1\"; }", map)).isEqualTo("[$1]");
    assertThat(run("String f() { return \"$2\"; }", map)).contains("the code in JShell");
  }

  @Test
  void cancelsAJobWhoseWaitIsInterrupted() {
    run(
        "var endless = compute.run(rank -> { Thread.sleep(Long.MAX_VALUE); return 1; });",
        "{ Thread.currentThread().interrupt(); endless.join(); }");

    assertThat(run("endless.isCancelled()")).isEqualTo("true");
  }

  public static RankFunction<Integer> first(RankLocal<int[]> state) {
    return rank -> state.get(rank)[0];
  }

  public static RankFunction<Integer> wrap(RankFunction<Integer> function) {
    return rank -> function.apply(rank);
  }

  /** Returns the value or the error of the last snippet. */
  private String run(String... snippets) {
    String result = "";
    for (String snippet : snippets) {
      SnippetEvent event = shell.eval(snippet).get(0);
      assertThat(event.status()).as(snippet).isEqualTo(Snippet.Status.VALID);
      result = event.exception() == null ? event.value() : event.exception().getMessage();
    }
    return result;
  }
}
