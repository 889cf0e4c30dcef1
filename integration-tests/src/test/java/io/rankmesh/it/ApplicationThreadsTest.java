package io.rankmesh.it;

import static io.rankmesh.it.PublicMethods.name;
import static io.rankmesh.testing.Waiting.get;
import static java.util.stream.Collectors.joining;
import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.DynamicTest.dynamicTest;

import akka.actor.typed.ActorRef;
import akka.actor.typed.javadsl.Behaviors;
import akka.stream.javadsl.Flow;
import akka.stream.javadsl.Sink;
import akka.stream.javadsl.Source;
import com.tngtech.archunit.core.importer.ClassFileImporter;
import io.rankmesh.ActorMesh;
import io.rankmesh.Ask;
import io.rankmesh.Mesh;
import io.rankmesh.OwnedActorMesh;
import io.rankmesh.Ownership;
import io.rankmesh.World;
import io.rankmesh.WorldSpec;
import io.rankmesh.actor.ActorType;
import io.rankmesh.actor.MeshSerializable;
import io.rankmesh.actor.SpawnContext;
import io.rankmesh.admin.SnapshotFilter;
import io.rankmesh.compute.Compute;
import io.rankmesh.compute.Op;
import io.rankmesh.internal.concurrent.Callbacks.CallerFuture;
import io.rankmesh.testing.Waiting;
import io.rankmesh.testkit.MeshTest;
import io.rankmesh.testkit.TestMesh;
import io.rankmesh.topology.SliceName;
import java.io.Serializable;
import java.lang.reflect.Executable;
import java.lang.reflect.Method;
import java.lang.reflect.Modifier;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ForkJoinPool;
import java.util.concurrent.Semaphore;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.DynamicTest;
import org.junit.jupiter.api.MethodOrderer.OrderAnnotation;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestFactory;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.TestMethodOrder;
import org.junit.jupiter.api.io.TempDir;

/**
 * The threads that run the application's code, for each public method that returns a future or
 * takes a callback. The application occupies the common pool all the time (SY-12).
 */
@MeshTest(hosts = 2) // so that all ranks are on other nodes than the caller
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@TestMethodOrder(OrderAnnotation.class)
class ApplicationThreadsTest {
  /** Patterns of the methods whose callbacks need no test, with the reason. */
  private static final Map<String, String> EXEMPT =
      Map.of(
          "Slice.select|ValueMesh.(of|map|reduce)|StopReport.of|Reply.*fold|TestRank.cast|ServiceSpec.with(Replicas|MemoryPerRank)",
          "calls it before it returns, without a mesh",
          "ServiceSpec.withAdmission",
          "is internal, and gets only the mesh's own code",
          "Mesh.(onClose|connectThrough|Provider.connect)",
          "runs in the thread that starts or closes a mesh",
          "ActorType.of|ServiceSpec.of|Mesh.service|ActorRuntime.(runBlocking|reportProgress)",
          "is the code of an actor",
          "TestActorMesh.of",
          "runs in the thread that starts a rank",
          "Preparation.of",
          "runs on a thread of its own",
          "Compute.(run|execute|map|tryMap|flow)|RankLocal.of|RankContext.checkpoint",
          "runs on a rank",
          "(Async)?Communicator.(allReduce|reduce|reduceScatter)",
          "runs in a collective of a rank");

  private static final String CALLBACK = "mesh-callback";
  private static final String OUTPUT = "mesh-output-consumer";
  private static final String STREAM = ".*-akka.actor.default-dispatcher-.*";

  private static final CompletableFuture<SpawnContext> FIRST_MEMBER = new CompletableFuture<>();

  record Ping(boolean isFatal, ActorRef<String> replyTo) implements MeshSerializable {}

  static final ActorType<Ping, String> ECHO =
      ActorType.of(
          "echo",
          Ping.class,
          String.class,
          (spawn, params) -> {
            FIRST_MEMBER.complete(spawn);
            return Behaviors.receiveMessage(ping -> {
              if (ping.isFatal()) {
                throw new IllegalStateException("as requested");
              }
              ping.replyTo().tell("pong");
              return Behaviors.same();
            });
          });

  private final Semaphore blocked = new Semaphore(0);
  private final Semaphore end = new Semaphore(0);
  private TestMesh testMesh;
  private Mesh mesh;
  private World world;
  private World program;
  private OwnedActorMesh<Ping> single;
  private ActorMesh<Ping> actors;
  private Ping ping;
  private int names;

  @BeforeAll
  void start(TestMesh started) {
    for (int task = 0; task < 1000; task++) {
      ForkJoinPool.commonPool().execute(this::block);
    }
    awaitBlocked(ForkJoinPool.getCommonPoolParallelism());
    testMesh = started;
    mesh = started.mesh();
    world = started.world("slot=2");
    program =
        started.world(
            WorldSpec.named("cat")
                .withProgram("sh", "-c", "echo hello; sleep 1000")
                .withOutputReader("reader"));
    single = get(world.at(0).spawn("single", ECHO, ""));
    actors = get(world.spawn("actors", ECHO, ""));
    ping = ping(mesh.system().deadLetters());
  }

  @AfterAll
  void releaseThreads() {
    end.release(1_000_000);
  }

  @Test
  void eachCallbackIsTestedOrExempt() {
    List<String> called =
        new ClassFileImporter()
            .importClass(ApplicationThreadsTest.class).getMethodCallsFromSelf().stream()
                .map(call -> call.getTarget().getFullName())
                .toList();
    List<Executable> all =
        PublicMethods.ALL.stream()
            .filter(code ->
                Stream.of(code.getParameterTypes()).anyMatch(ApplicationThreadsTest::isCallback))
            .toList();

    assertThat(EXEMPT.keySet())
        .allMatch(pattern -> all.stream().anyMatch(code -> name(code).matches(pattern)));
    assertThat(all)
        .filteredOn(code -> EXEMPT.keySet().stream().noneMatch(name(code)::matches))
        .map(ApplicationThreadsTest::signature)
        .filteredOn(signature -> !called.contains(signature))
        .as("methods that take a callback, and have no test")
        .isEmpty();
  }

  @TestFactory
  Stream<DynamicTest> aCallbackRunsOnAThreadOfTheApplication() {
    String caller = Thread.currentThread().getName();
    return Stream.of(
        runs("ask", caller, probe -> actors.ask(String.class, to -> probe.pass(ping(to))).gather()),
        runs(
            "askEach",
            caller,
            probe -> actors.askEach(String.class, (rank, to) -> probe.pass(ping(to))).gather()),
        runs(
            "askEachWithStatus",
            caller,
            probe ->
                actors.askEachWithStatus(String.class, (rank, to) -> probe.pass(ping)).gather()),
        runs("forKeys", caller, probe -> actors.forKeys(List.of("a"), probe::pass)),
        runs(
            "ask by keys",
            caller,
            probe ->
                actors
                    .forKeys(List.of("a"))
                    .ask(String.class, (keys, to) -> probe.pass(ping(to)))
                    .gather()),
        runs(
            "askWithStatus by keys",
            caller,
            probe ->
                actors
                    .forKeys(List.of("a"))
                    .askWithStatus(String.class, (keys, to) -> probe.pass(ping))
                    .gather()),
        runs(
            "askWithStatus",
            caller,
            probe -> actors.askWithStatus(String.class, to -> probe.pass(ping)).gather()),
        runs(
            "flow",
            STREAM,
            probe ->
                send(actors.flow(1, any -> probe.pass(actors.ask(String.class, to -> ping(to)))))),
        // This listener must not block.
        runs(
            "progress",
            ".*-mesh.blocking-dispatcher-.*",
            probe ->
                Compute.on(world)
                    .withProgressListener(probe::pass)
                    .map(Stream.of(1), (rank, item) -> item)
                    .toList()));
  }

  @TestFactory
  Stream<DynamicTest> theMeshWorksWhileACallbackBlocks() {
    Ownership restart = Ownership.restartOnFailure();
    return Stream.of(
        blocks("stream", CALLBACK, probe -> ask(actors).stream((rank, reply) -> probe.pass(reply))),
        blocks(
            "reduce", CALLBACK, probe -> ask(actors).reduce("", (left, right) -> probe.pass(left))),
        blocks("failures", CALLBACK, probe -> restart(restart.withFailureListener(probe::pass))),
        blocks(
            "replacements",
            CALLBACK,
            probe -> restart(restart.withReplacementListener(probe::pass))),
        blocks(
            "parameters",
            CALLBACK,
            probe ->
                get(world.at(0).spawn("restored", ECHO, "", restart, rank -> probe.pass("")))
                    .cast(new Ping(true, ping.replyTo()))),
        blocks(
            "output",
            OUTPUT,
            probe -> mesh.admin().output(SliceName.all(program.id()), 1, true, probe::pass)),
        blocks("receiveOutput", OUTPUT, probe -> mesh.admin().receiveOutput("reader", probe::pass)),
        // Each subscription has an actor of its own, so that a slow consumer causes no backlog.
        blocks(
            "events",
            ".*-mesh.default-dispatcher-.*",
            probe -> mesh.events(SnapshotFilter.all(), probe::pass)),
        returns("cast", missing -> missing.cast(ping)),
        returns("deliver", missing -> missing.deliver(ping)),
        returns("sink", missing -> send(missing.sink())),
        returns("slice", missing -> missing.slice("slot", 0).cast(ping)),
        blocks(
            "returns to an owner",
            CALLBACK,
            probe -> {
              OwnedActorMesh<Ping> stopped = get(world.spawn("stopped", ECHO, ""));
              get(stopped.stop());
              stopped.withReturnHandler(probe::pass).cast(ping);
            }));
  }

  /** Turns into the name of the thread that deserializes it. */
  private record Reader(String thread) implements Serializable {
    Object readResolve() {
      return new Reader(Thread.currentThread().getName());
    }
  }

  @Test
  void theResultsOfAJobAreDeserializedOnACallbackThread() {
    assertThat(get(Compute.on(world).run(rank -> new Reader(""))).values())
        .containsOnly(new Reader(CALLBACK));
  }

  @Test
  void theMeshWorksWhileDependentActionsBlock() {
    World killed = testMesh.world(WorldSpec.named("killed").withProgram("sleep", "1000"));
    int actions = 300; // more than a dispatcher adds threads for
    List<Probe> probes = Stream.generate(() -> new Probe(this::block)).limit(actions).toList();
    probes.forEach(probe -> killed.exits().thenAccept(probe::pass));
    testMesh.kill(killed, 0);

    assertThat(probes).map(probe -> get(probe.thread)).containsOnly(CALLBACK);
    assertThat(get(Compute.on(world).run(rank -> rank.allReduce(1, Op.SUM))).values())
        .containsOnly(2);
  }

  /**
   * Checks the type of each future, because an action that is added to a completed future always
   * runs in the caller's thread. The operations may fail. The last one shuts the mesh down.
   */
  @TestFactory
  @Order(Integer.MAX_VALUE)
  Stream<DynamicTest> eachFutureCompletesOnACallbackThread(@TempDir Path directory) {
    releaseThreads();
    PublicMethods methods =
        new PublicMethods(mesh, world, program, single, get(FIRST_MEMBER), directory);
    return PublicMethods.withFutures()
        .map(method -> dynamicTest(name(method), () -> check(method, methods.call(method))))
        .onClose(() -> get(Mesh.get(testMesh.nodes().get(1)).whenTerminated()));
  }

  private static void check(Method method, CompletionStage<?> future) {
    assertThat(future).as("the result of %s", method).isInstanceOf(CallerFuture.class);
    if (!method.getName().matches("whenTerminated|whenFailed|exits")) {
      get(method.toString(), future.handle((value, failure) -> failure));
    }
  }

  /** The body of a callback, which notes the thread of its first call. */
  private static final class Probe {
    final CompletableFuture<String> thread = new CompletableFuture<>();
    final Runnable action;

    Probe(Runnable action) {
      this.action = action;
    }

    <T> T pass(T value) {
      thread.complete(Thread.currentThread().getName());
      action.run();
      return value;
    }
  }

  private DynamicTest runs(String name, String threads, Consumer<Probe> use) {
    return test(name, threads, new Probe(() -> {}), use);
  }

  private DynamicTest blocks(String name, String threads, Consumer<Probe> use) {
    // A wrong thread is spared, so that the test fails instead of hanging.
    Runnable action =
        () -> {
          if (Thread.currentThread().getName().matches(threads)) {
            block();
          }
        };
    return test(name, threads, new Probe(action), use);
  }

  private DynamicTest returns(String name, Consumer<ActorMesh<Ping>> send) {
    return blocks(
        "returns of " + name,
        CALLBACK,
        probe ->
            send.accept(
                world.actors("missing" + names++, Ping.class).withReturnHandler(probe::pass)));
  }

  private DynamicTest test(String name, String threads, Probe probe, Consumer<Probe> use) {
    return dynamicTest(
        name,
        () -> {
          use.accept(probe);
          assertThat(get(name, probe.thread)).as(name).matches(threads);
          get(ask(actors).barrier());
          get(mesh.admin().inspect(SnapshotFilter.all()));
        });
  }

  private void restart(Ownership ownership) {
    ActorMesh<Ping> member = get(world.at(0).spawn("fragile" + names++, ECHO, "", ownership));
    get(member.deliver(new Ping(true, ping.replyTo())));
    Waiting.until(
        "the restart", () -> get(member.deliver(ping).handle((done, failure) -> failure == null)));
  }

  static Ping ping(ActorRef<String> replyTo) {
    return new Ping(false, replyTo);
  }

  static Ask<String> ask(ActorMesh<Ping> members) {
    return members.ask(String.class, ApplicationThreadsTest::ping);
  }

  private Object send(Sink<Ping, ?> sink) {
    return Source.single(ping).runWith(sink, mesh.system());
  }

  private void send(Flow<Ping, ?, ?> flow) {
    send(flow.to(Sink.ignore()));
  }

  private void block() {
    blocked.release();
    end.acquireUninterruptibly();
  }

  private void awaitBlocked(int threads) {
    Waiting.until("blocked threads", () -> blocked.availablePermits() >= threads);
  }

  private static boolean isCallback(Class<?> type) {
    return type.isInterface()
        && !type.isSealed()
        && (type.getName().endsWith("Listener")
            || Stream.of(type.getMethods())
                    .filter(method -> Modifier.isAbstract(method.getModifiers()))
                    .count()
                == 1
            || type.isAnnotationPresent(FunctionalInterface.class));
  }

  private static String signature(Executable code) {
    return Stream.of(code.getParameterTypes())
        .map(Class::getName)
        .collect(
            joining(", ", code.getDeclaringClass().getName() + "." + code.getName() + "(", ")"));
  }
}
