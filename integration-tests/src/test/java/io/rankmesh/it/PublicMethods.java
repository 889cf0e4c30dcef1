package io.rankmesh.it;

import static io.rankmesh.it.ApplicationThreadsTest.ECHO;
import static io.rankmesh.it.ApplicationThreadsTest.ask;
import static io.rankmesh.testing.Waiting.get;
import static java.util.Comparator.comparing;

import akka.actor.typed.javadsl.Behaviors;
import akka.stream.javadsl.Sink;
import akka.stream.javadsl.Source;
import io.rankmesh.ActorMesh;
import io.rankmesh.Ask;
import io.rankmesh.Mesh;
import io.rankmesh.OwnedActorMesh;
import io.rankmesh.Ownership;
import io.rankmesh.World;
import io.rankmesh.WorldSpec;
import io.rankmesh.actor.SpawnContext;
import io.rankmesh.admin.Signal;
import io.rankmesh.admin.SnapshotFilter;
import io.rankmesh.bootstrap.MeshReady;
import io.rankmesh.compute.AsyncCommunicator;
import io.rankmesh.compute.Compute;
import io.rankmesh.compute.RankFunction;
import io.rankmesh.compute.RankProcedure;
import io.rankmesh.it.ApplicationThreadsTest.Ping;
import io.rankmesh.metrics.MeshMetrics;
import io.rankmesh.topology.SliceName;
import io.rankmesh.topology.WorldId;
import java.lang.reflect.Executable;
import java.lang.reflect.Method;
import java.lang.reflect.Modifier;
import java.lang.reflect.Parameter;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletionStage;
import java.util.function.BinaryOperator;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.IntFunction;
import java.util.stream.Stream;
import org.junit.platform.commons.support.ReflectionSupport;

/** The public methods of all modules, and sample receivers and arguments to call them with. */
final class PublicMethods {
  static final List<Executable> ALL =
      ReflectionSupport.streamAllClassesInPackage(
              "io.rankmesh",
              PublicMethods::isPublic,
              name ->
                  !name.matches(
                      "io.rankmesh.(internal|protocol|agent|system|cli|examples|it|chaos)[.].*"))
          .<Executable>flatMap(type ->
              Stream.concat(
                  Stream.of(type.getDeclaredMethods()), Stream.of(type.getConstructors())))
          .filter(code -> Modifier.isPublic(code.getModifiers()) && !code.isSynthetic())
          .sorted(comparing(Executable::toString))
          .toList();

  private final Mesh mesh;
  private final World program;
  private final Ping ping;
  private final ActorMesh<Ping> service;

  /** The receivers and arguments of the methods. The first instance of a type is used. */
  private final List<Object> samples;

  private int names;

  /**
   * @param program a world whose rank runs a program
   * @param single one member in {@code world}
   */
  PublicMethods(
      Mesh mesh,
      World world,
      World program,
      OwnedActorMesh<Ping> single,
      SpawnContext member,
      Path directory) {
    this.mesh = mesh;
    this.program = program;
    this.ping = ApplicationThreadsTest.ping(mesh.system().deadLetters());
    this.service = mesh.service("served", "shard=1", Ping.class, _ -> Behaviors.ignore());
    this.samples =
        List.of(
            ping,
            "nothing",
            List.of(ping),
            Optional.empty(),
            Duration.ofSeconds(1),
            String.class,
            new byte[1],
            directory.resolve("backup"),
            Signal.CONT,
            ECHO,
            Ownership.continueOnFailure(),
            SnapshotFilter.world(program.id()),
            SliceName.all(world.id()),
            program.id(),
            program.id().proc(0),
            member.actor(),
            member.actor().inbox(),
            member.ports(),
            mesh,
            mesh.system(),
            mesh.admin(),
            world,
            single,
            ask(single),
            Compute.on(world),
            get(mesh.events(SnapshotFilter.all(), event -> {})),
            get(mesh.admin().receiveOutput("nobody", output -> {})),
            get(mesh.admin().input(program.id().proc(0))),
            MeshMetrics.onDemand(mesh),
            new MeshReady(mesh.system().classicSystem()),
            (Consumer<?>) any -> {},
            (Function<?, ?>) any -> "key",
            (IntFunction<?>) rank -> ping,
            (BinaryOperator<?>) (left, right) -> left,
            (Ask.ReplyConsumer<?>) (rank, reply) -> {},
            (RankFunction<?>) rank -> 1,
            (RankProcedure) rank -> {});
  }

  /**
   * Returns the methods that return a future, with those that stop something last. It omits those
   * of AsyncCommunicator, whose futures belong to an actor: they use its threads, and end with it.
   */
  static Stream<Method> withFutures() {
    List<String> last = List.of("stop", "moveTo", "move", "restart", "shutdown");
    return ALL.stream()
        .filter(code ->
            code.getAnnotatedReturnType()
                .getType()
                .getTypeName()
                .matches(".*(CompletableFuture|CompletionStage).*"))
        .filter(code -> code.getDeclaringClass() != AsyncCommunicator.class)
        .sorted(comparing(code -> last.indexOf(code.getName())))
        .map(Method.class::cast);
  }

  /** Calls a method with samples, and returns its future. A sink gets one element. */
  @SuppressWarnings("unchecked")
  CompletionStage<?> call(Method method) throws ReflectiveOperationException {
    Object result =
        method.invoke(
            Modifier.isStatic(method.getModifiers()) ? null : receiver(method),
            Stream.of(method.getParameters()).map(this::argument).toArray());
    return (CompletionStage<?>)
        (result instanceof Sink
            ? Source.single(ping).runWith((Sink<Ping, ?>) result, mesh.system())
            : result);
  }

  private Object receiver(Method method) {
    return name(method).equals("Ask.gatherReplicas")
        ? ask(service).withTimeout(Duration.ofMillis(1))
        : sample(method.getDeclaringClass());
  }

  private Object argument(Parameter parameter) {
    return switch (parameter.getName() + ":" + parameter.getType().getSimpleName()) {
      case "name:String" ->
          name(parameter.getDeclaringExecutable()).equals("Mesh.service")
              ? service.name()
              : "sample" + names++;
      case "spec:WorldSpec" -> WorldSpec.named("world" + names++).withLocalProcs();
      case "params:Object" -> "";
      case "source:String" -> "config:nothing";
      case "contacts:List", "nodes:List" -> List.of(mesh.address());
      case "worlds:List" -> List.of(program.id());
      case "worlds:WorldId[]" -> new WorldId[] {program.id()};
      default ->
          parameter.getType() == int.class
              ? 0
              : parameter.getType() == boolean.class ? false : sample(parameter.getType());
    };
  }

  private Object sample(Class<?> type) {
    return samples.stream()
        .filter(type::isInstance)
        .findFirst()
        .orElseThrow(() -> new AssertionError("add a sample of " + type));
  }

  private static boolean isPublic(Class<?> type) {
    return Modifier.isPublic(type.getModifiers())
        && !type.getProtectionDomain()
            .getCodeSource()
            .getLocation()
            .getPath()
            .matches(".*(test-classes/|-tests.jar)")
        && (type.getEnclosingClass() == null || isPublic(type.getEnclosingClass()));
  }

  static String name(Executable code) {
    String type = code.getDeclaringClass().getName().replaceFirst(".*[.]", "").replace('$', '.');
    return type + "." + (code instanceof Method ? code.getName() : "new");
  }
}
