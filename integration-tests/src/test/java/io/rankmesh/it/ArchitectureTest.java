package io.rankmesh.it;

import static com.tngtech.archunit.base.DescribedPredicate.alwaysTrue;
import static com.tngtech.archunit.base.DescribedPredicate.not;
import static com.tngtech.archunit.core.domain.JavaAccess.Predicates.target;
import static com.tngtech.archunit.core.domain.JavaAccess.Predicates.targetOwner;
import static com.tngtech.archunit.core.domain.JavaClass.Predicates.belongToAnyOf;
import static com.tngtech.archunit.core.domain.JavaClass.Predicates.resideInAPackage;
import static com.tngtech.archunit.core.domain.JavaClass.Predicates.resideInAnyPackage;
import static com.tngtech.archunit.core.domain.JavaClass.Predicates.type;
import static com.tngtech.archunit.core.domain.properties.HasName.AndFullName.Predicates.fullNameMatching;
import static com.tngtech.archunit.core.domain.properties.HasName.Predicates.name;
import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.classes;
import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.noClasses;
import static com.tngtech.archunit.library.dependencies.SlicesRuleDefinition.slices;
import static org.assertj.core.api.Assertions.assertThat;

import akka.actor.DeadLetterSuppression;
import akka.actor.typed.javadsl.TimerScheduler;
import akka.annotation.InternalApi;
import com.tngtech.archunit.core.domain.JavaClass;
import com.tngtech.archunit.core.domain.JavaClasses;
import com.tngtech.archunit.core.domain.JavaMethodCall;
import com.tngtech.archunit.core.importer.ClassFileImporter;
import com.tngtech.archunit.core.importer.ImportOption;
import io.rankmesh.actor.MeshSerializable;
import io.rankmesh.admin.StackTrace;
import io.rankmesh.cli.Main;
import io.rankmesh.cli.run.Driver;
import io.rankmesh.internal.controlplane.WorldStore;
import io.rankmesh.internal.launch.LocalMesh;
import io.rankmesh.internal.launch.MeshProgram;
import io.rankmesh.internal.launch.NodeConfig;
import io.rankmesh.internal.launch.ProcMain;
import io.rankmesh.internal.os.Processes;
import io.rankmesh.internal.time.WallClock;
import io.rankmesh.protocol.ProtocolMessage;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.CompletionStage;
import java.util.stream.Stream;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** The allowed dependencies between modules and packages, and forbidden calls. */
class ArchitectureTest {
  private static final String ROOT = "io.rankmesh.";

  private static final JavaClasses MAIN =
      new ClassFileImporter()
          .withImportOption(new ImportOption.DoNotIncludeTests())
          .withImportOption(location -> !location.contains("-tests.jar"))
          .importPackages("io.rankmesh");

  /** Methods and constructors that read the wall clock, or wait until it shows a time. */
  private static final String WALL_CLOCK =
      String.join(
          "|",
          "java.lang.System.currentTimeMillis.*",
          "java.time.*[.]now[(].*",
          "java.time.(Clock|InstantSource).(system|tick).*",
          "java.util.(Date|GregorianCalendar).<init>[(][)]",
          "java.util.Calendar.getInstance.*",
          "java.util.Timer[.].*",
          "java.util.concurrent.*[.](awaitUntil|parkUntil).*");

  private static String[] packages(String... names) {
    return Arrays.stream(names).map(name -> ROOT + name).toArray(String[]::new);
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "io.rankmesh.internal.controlplane.core..",
        "io.rankmesh.internal.history",
        "io.rankmesh.internal.service.core",
        "io.rankmesh.internal.rootcause",
        "io.rankmesh.internal.stacks",
        "io.rankmesh.internal.host.core",
        "io.rankmesh.internal.link.core",
        "io.rankmesh.internal.proc.core",
        "io.rankmesh.internal.store.core"
      })
  void keepsDecisionsPlainJava(String core) {
    classes()
        .that()
        .resideInAPackage(core)
        .should()
        .onlyDependOnClassesThat(
            resideInAnyPackage(
                    "java..",
                    "org.jspecify.annotations",
                    InternalApi.class.getPackageName(),
                    "io.rankmesh.protocol..",
                    "io.rankmesh.internal.protocol..",
                    "io.rankmesh.internal.cache",
                    "io.rankmesh.internal.diagnostics",
                    "io.rankmesh.internal.error",
                    "io.rankmesh.internal.settings",
                    "io.rankmesh.internal.time",
                    "io.rankmesh.topology..",
                    "io.rankmesh.actor..",
                    "io.rankmesh.admin..",
                    "io.rankmesh.service",
                    "io.rankmesh.internal.rootcause",
                    core)
                .or(belongToAnyOf(WorldStore.class)))
        .check(MAIN);
  }

  @Test
  void onlyTheControlPlaneDecidesTheFirstCause() {
    noClasses()
        .that()
        .doNotHaveFullyQualifiedName(ROOT + "internal.controlplane.core.health.Causes")
        .and()
        .resideOutsideOfPackage(ROOT + "internal.rootcause")
        .should()
        .dependOnClassesThat()
        .haveSimpleName("RootCauses")
        .check(MAIN);
  }

  @Test
  void knowsEveryCorePackageInTheRuleAboutThem() {
    assertThat(
            MAIN.that(resideInAPackage("..core..")).stream()
                .map(type -> type.getPackageName().replaceFirst("[.]core[.].*", ".core")))
        .containsOnly(
            "io.rankmesh.internal.controlplane.core",
            "io.rankmesh.internal.host.core",
            "io.rankmesh.internal.link.core",
            "io.rankmesh.internal.proc.core",
            "io.rankmesh.internal.service.core",
            "io.rankmesh.internal.store.core");
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "io.rankmesh.internal.subprocess..",
        "io.rankmesh.internal.os",
        "io.rankmesh.internal.shell"
      })
  void keepsAkkaOutOfPlainPackages(String pure) {
    noClasses()
        .that()
        .resideInAPackage(pure)
        .and()
        .doNotHaveSimpleName("package-info")
        .should()
        .dependOnClassesThat()
        .resideInAnyPackage("akka..", "scala..")
        .check(MAIN);
  }

  @Test
  void usesOnlyTheApiInToolsAndExamples() {
    noClasses()
        .that()
        .resideInAnyPackage(
            "io.rankmesh.cli..",
            "io.rankmesh.examples..",
            "io.rankmesh.http..",
            "io.rankmesh.metrics..",
            "io.rankmesh.internal.feed..",
            "io.rankmesh.internal.view..")
        .should()
        .dependOnClassesThat(
            resideInAnyPackage(packages("internal..", "protocol..", "agent", "system"))
                .and(
                    not(
                        resideInAnyPackage(
                            "io.rankmesh.internal.settings",
                            "io.rankmesh.internal.error",
                            "io.rankmesh.internal.time",
                            "io.rankmesh.internal.stacks",
                            "io.rankmesh.internal.telemetry..",
                            "io.rankmesh.internal.feed",
                            "io.rankmesh.internal.view",
                            "io.rankmesh.internal.concurrent",
                            "io.rankmesh.internal.os",
                            "io.rankmesh.internal.diagnostics",
                            "io.rankmesh.internal.shell")))
                .and(not(belongToAnyOf(LocalMesh.class, MeshProgram.class, NodeConfig.class))))
        .check(MAIN);
  }

  @Test
  void needsOpenTelemetryInOneClassOnly() {
    noClasses()
        .that()
        .haveNameNotMatching(".*[.]OpenTelemetryTrace([$].*)?")
        .should()
        .dependOnClassesThat()
        .resideInAPackage("io.opentelemetry..")
        .check(MAIN);
  }

  @Test
  void keepsHttpOutOfViewsAndMetrics() {
    noClasses()
        .that()
        .resideInAnyPackage(
            "io.rankmesh.internal.view..", "io.rankmesh.metrics..", "io.rankmesh.internal.feed..")
        .should()
        .dependOnClassesThat()
        .resideInAnyPackage("io.rankmesh.http..", "akka.http..")
        .check(MAIN);
  }

  /** An application has Akka's test kit only in its tests. */
  @Test
  void needsAkkasTestKitInFixturesOnly() {
    noClasses()
        .that()
        .resideOutsideOfPackages(packages("testkit", "internal.lockstep"))
        .and()
        .haveNameNotMatching(".*[.]Test(SystemActor|ProcAgent)([$].*)?")
        .should()
        .dependOnClassesThat()
        .resideInAnyPackage("..testkit..", ROOT + "internal.lockstep")
        .check(MAIN);
  }

  @Test
  void splitsNoPackageBetweenModules() {
    Map<String, Set<String>> modules = new TreeMap<>();
    for (JavaClass type : MAIN) {
      String location = type.getSource().orElseThrow().getUri().toString();
      modules
          .computeIfAbsent(type.getPackageName(), name -> new TreeSet<>())
          .add(location.substring(0, location.lastIndexOf("/io/rankmesh/")));
    }
    assertThat(modules).allSatisfy((name, jars) -> assertThat(jars).as(name).hasSize(1));
  }

  @Test
  void hasNoCycleAmongInternalPackages() {
    slices().matching("io.rankmesh.internal.(**)").should().beFreeOfCycles().check(MAIN);
  }

  /** The compiler does not check that Akka's {@code ReceiveBuilder} covers a sealed type. */
  @ParameterizedTest
  @CsvSource({
    "system.SystemActor, internal.controlplane.ControlPlaneCommand",
    "agent.ProcAgent, internal.proc.ProcAgentCommand"
  })
  void handlesEveryCommand(String actor, String commands) {
    JavaClass handler = MAIN.get(ROOT + actor);
    assertThat(handler.getReferencedClassObjects().stream().map(literal -> literal.getValue()))
        .map(JavaClass::getName)
        .containsAll(
            Stream.of(MAIN.get(ROOT + commands).reflect().getPermittedSubclasses())
                .map(Class::getName)
                .toList());
  }

  @Test
  void hasNoBehaviorThatTakesObject() {
    assertThat(MAIN.stream().flatMap(type -> type.getMethods().stream()))
        .filteredOn(
            method -> method.getReturnType().getName().endsWith(".Behavior<java.lang.Object>"))
        .as("behaviours that need a sealed interface and MessageAdapters")
        .isEmpty();
  }

  /** Elsewhere, the compiler checks what a reference is sent. */
  @Test
  void upcastsReferencesInFewPlaces() {
    assertThat(MAIN.stream().flatMap(type -> type.getCodeUnitAccessesFromSelf().stream()))
        .filteredOn(call -> call.getName().equals("unsafeUpcast"))
        .map(call -> call.getOriginOwner().getSimpleName())
        .containsOnly(
            "MessageAdapters", // has an adapter for the type
            "ProvisionalReply", // precedes a reply of any type
            "HostAgent", // sends a local command to an actor of its own class
            "ProcAgent", // likewise
            "MailboxPort", // checks the class of each message
            "TestProcAgent"); // returns an actor of the type that its caller has named
  }

  @Test
  void takesNoClassOfTheProductForTheUsers() {
    assertThat(MAIN.that(not(resideInAnyPackage(packages("examples..", "testkit")))))
        .map(JavaClass::getName)
        .filteredOn(name -> !name.endsWith("package-info"))
        .noneMatch(StackTrace::isUserCode);
  }

  @Test
  void describesEveryPackage() {
    assertThat(MAIN.stream().map(JavaClass::getPackageName).distinct())
        .allSatisfy(name -> assertThat(MAIN.contain(name + ".package-info")).as(name).isTrue());
  }

  @Test
  void marksEveryInternalPackage() {
    classes()
        .that()
        .resideInAnyPackage(packages("internal..", "cli.."))
        .and()
        .haveSimpleName("package-info")
        .should()
        .beAnnotatedWith(InternalApi.class)
        .check(MAIN);
  }

  @Test
  void givesEachClassANameOfItsOwn() {
    assertThat(MAIN.that(not(resideInAnyPackage(packages("examples..", "benchmarks..")))))
        .filteredOn(JavaClass::isTopLevelClass)
        .map(JavaClass::getSimpleName)
        .filteredOn(name -> !name.equals("package-info"))
        .doesNotHaveDuplicates();
  }

  @Test
  void hasNoMessageFieldOfTypeObject() {
    List<String> untyped =
        MAIN.that(alwaysTrue()).stream()
            .filter(type -> type.isRecord() && type.isAssignableTo(MeshSerializable.class))
            .flatMap(type -> type.getFields().stream())
            .filter(field ->
                field.getAllInvolvedRawTypes().stream()
                    .anyMatch(t -> t.isEquivalentTo(Object.class)))
            .map(field -> field.getFullName())
            .toList();
    assertThat(untyped).isEmpty();
  }

  /**
   * Otherwise, they would be serialized as user values, with the application's modules. Those of
   * Compute are, for their size limit and packed arrays. The serializer knows the package of the
   * diagnostics.
   */
  @Test
  void marksInternalMessagesAsPartOfTheProtocol() {
    classes()
        .that()
        .resideInAPackage("io.rankmesh.internal..")
        .and()
        .resideOutsideOfPackages(packages("internal.compute..", "internal.diagnostics"))
        .and()
        .areAssignableTo(MeshSerializable.class)
        .should()
        .beAssignableTo(ProtocolMessage.class)
        .check(MAIN);
  }

  /** Methods that use the common ForkJoinPool, or the timer that all CompletableFutures share. */
  private static final String SHARED_THREADS =
      String.join(
          "|",
          "java.util.concurrent.Complet\\w+[.]\\w+Async[(](?!.*Executor[)]).*",
          "java.util.concurrent.CompletableFuture[.](delayedExecutor|defaultExecutor|orTimeout|completeOnTimeout).*",
          "java.util.concurrent.(ForkJoinPool.commonPool|SubmissionPublisher|ForkJoinTask).*",
          "java.lang.Process(Handle)?.onExit.*",
          "java.util.*[.]parallel\\w*[(].*",
          ".*[.]javadsl.ActorContext.ask.*");

  @Test
  void neverNeedsTheCommonPool() {
    noClasses()
        .that()
        .resideOutsideOfPackages(packages("examples..", "benchmarks.."))
        .should()
        .accessTargetWhere(target(fullNameMatching(SHARED_THREADS)))
        .because("an application may occupy these threads; use Background or Processes")
        .check(MAIN);
  }

  /** Akka's stages run all dependent actions in the common pool. */
  @Test
  void copiesEachStageThatAkkaReturns() {
    assertThat(
            MAIN.that(not(resideInAnyPackage(packages("examples..", "benchmarks..")))).stream()
                .flatMap(type -> type.getCodeUnits().stream())
                .filter(code ->
                    code.getMethodCallsFromSelf().stream()
                            .filter(ArchitectureTest::returnsForeignStage)
                            .count()
                        > code.getMethodCallsFromSelf().stream()
                            .filter(call -> call.getName().equals("fromAkka"))
                            .count())
                .map(code -> code.getFullName()))
        .as("methods that lack a call of Background.fromAkka")
        .isEmpty();
  }

  private static boolean returnsForeignStage(JavaMethodCall call) {
    return (call.getTarget().getRawReturnType().isAssignableTo(CompletionStage.class)
            || call.getName().equals("watchTermination"))
        && !call.getTargetOwner().getName().matches("(java|io.rankmesh)[.].*")
        && !call.getName().equals("runAll"); // nothing waits for the end of CoordinatedShutdown
  }

  /** MeshProps has the replacements. */
  @Test
  void usesNoDefaultMailboxOrDispatcherOfTheApplication() {
    String defaults =
        String.join(
            "|",
            ".*[.]ActorContext.spawn(Anonymous)?[(](?!.*Props).*",
            ".*[.]Props.empty[(].*",
            ".*[.]DispatcherSelector.(blocking|defaultDispatcher|sameAsParent)[(].*",
            ".*[.]ActorAttributes.IODispatcher[(].*",
            ".*ActorSystem.(executionContext|dispatcher|getDispatcher)[(].*");
    noClasses()
        .that()
        .resideOutsideOfPackages(packages("examples..", "benchmarks.."))
        .should()
        .accessTargetWhere(target(fullNameMatching(defaults)))
        .check(MAIN);
  }

  /** TemporaryFiles creates {@code java.io.tmpdir} again if it was deleted. */
  @Test
  void neverAssumesThatTheTemporaryDirectoryExists() {
    noClasses()
        .that()
        .resideOutsideOfPackages(packages("examples..", "benchmarks.."))
        .should()
        .accessTargetWhere(
            target(fullNameMatching("java.*[.]createTemp(File|Directory)[(]java.lang.String.*")))
        .check(MAIN);
  }

  /**
   * These classes resolve only references with a uid, local paths, or the temporary path of one
   * ask.
   */
  @Test
  void resolvesNoRemotePathToAReference() {
    noClasses()
        .that()
        .haveNameNotMatching(
            ".*[.](ActorRefPort|EffectRunner|LinkEndpoint|ProcAgent|ReplyRefs|TestMesh)([$].*)?")
        .should()
        .accessTargetWhere(target(name("resolveActorRef")))
        .because("Artery may drop all messages to a reference without a uid; use TypedSelection")
        .check(MAIN);
  }

  @Test
  void connectsThroughNoProxy() {
    noClasses()
        .should()
        .accessTargetWhere(
            target(fullNameMatching("java.net.(Socket.<init>[(](?!java.net.Proxy)|http[.]).*")))
        .because("the JVM's proxy settings would apply; use new Socket(Proxy.NO_PROXY)")
        .check(MAIN);
  }

  @Test
  void takesNoZombieForAlive() {
    noClasses()
        .that()
        .doNotBelongToAnyOf(Processes.class)
        .should()
        .accessTargetWhere(target(fullNameMatching("java.lang.ProcessHandle.isAlive.*")))
        .check(MAIN);
  }

  /** The exceptions handle the error of a refused thread, or fail one sample with it. */
  @Test
  void outlastsAShortageOfThreads() {
    String throwing =
        "java.lang.ProcessBuilder.start.*|java.util.concurrent.(Executors.new|\\w*ThreadPoolExecutor.<init>).*";
    noClasses()
        .that()
        .resideInAPackage(ROOT + "internal..")
        .and()
        .resideOutsideOfPackage(ROOT + "internal.lockstep")
        .and()
        .haveNameNotMatching(
            ".*[.](Processes|Threads|RetryingPool|ParentThreads|BlockingTasks|UsageSampler|ProcMeter)")
        .should()
        .accessTargetWhere(target(fullNameMatching(throwing)))
        .because("an OutOfMemoryError in an actor exits the JVM; use RetryingPool or Processes")
        .check(MAIN);
  }

  @Test
  void neverSleeps() {
    noClasses().should().callMethodWhere(target(name("sleep"))).check(MAIN);
  }

  @Test
  @DisplayName("TM-1: only WallClock reads the wall clock, and nothing waits for a time of day")
  void readsTheWallClockInOnePlace() {
    noClasses()
        .that()
        .doNotBelongToAnyOf(WallClock.class)
        .should()
        .accessTargetWhere(target(fullNameMatching(WALL_CLOCK)))
        .check(MAIN);
  }

  /** The exceptions use single timers as short delays, for each few messages. */
  @Test
  @DisplayName("TM-1: the timeouts of actors leave out the pauses of their JVM")
  void startsTimeoutsWithTimers() {
    noClasses()
        .that()
        .haveNameNotMatching(".*[.](LinkEndpoint|Link[$]LinkSender|TaskWorker)")
        .should()
        .accessTargetWhere(
            target(name("startSingleTimer")).and(targetOwner(type(TimerScheduler.class))))
        .check(MAIN);
  }

  /** Akka logs the value of a future that completes after its actor has stopped. */
  @Test
  void pipesNoFuturesToShortLivedActors() {
    noClasses()
        .that()
        .resideInAnyPackage(
            "io.rankmesh.internal.compute..",
            "io.rankmesh.internal.client",
            "io.rankmesh.internal.outputreader",
            "io.rankmesh.internal.supervision")
        .should()
        .accessTargetWhere(target(name("pipeToSelf")))
        .check(MAIN);
  }

  @Test
  void suppressesDeadLettersOfTheProtocolOnly() {
    assertThat(DeadLetterSuppression.class.isAssignableFrom(MeshSerializable.class)).isFalse();
    classes()
        .that()
        .resideInAnyPackage(
            "io.rankmesh.protocol..",
            "io.rankmesh.internal..",
            "io.rankmesh.admin",
            "io.rankmesh.service")
        .and()
        .resideOutsideOfPackage(ROOT + "internal.compute..")
        .and()
        .areAssignableTo(MeshSerializable.class)
        .should()
        .beAssignableTo(DeadLetterSuppression.class)
        .check(MAIN);
  }

  @Test
  void exitsTheJvmInEntryPointsOnly() {
    noClasses()
        .that()
        .areNotAssignableTo(Main.class)
        .and()
        .areNotAssignableTo(Driver.class) // runs the main method of an application
        .and()
        .areNotAssignableTo(ProcMain.class)
        .and()
        .resideOutsideOfPackage("io.rankmesh.examples..")
        .should()
        .callMethod(System.class, "exit", int.class)
        .orShould()
        .callMethod(Runtime.class, "exit", int.class)
        .check(MAIN);
  }

  /** Akka's libraries bring SLF4J 1.7 into an application. */
  @Test
  void logsWithoutTheFluentApiOfSlf4j2() {
    noClasses()
        .should()
        .dependOnClassesThat()
        .resideInAnyPackage("org.slf4j.event", "org.slf4j.spi")
        .check(MAIN);
  }

  @Test
  void usesJavaSerializationForComputeOnly() {
    noClasses()
        .that()
        .resideOutsideOfPackages(packages("internal.compute.graph", "internal.compute.closure"))
        .should()
        .dependOnClassesThat()
        .haveFullyQualifiedName("java.io.ObjectOutputStream")
        .orShould()
        .dependOnClassesThat()
        .haveFullyQualifiedName("java.io.ObjectInputStream")
        .check(MAIN);
  }
}
