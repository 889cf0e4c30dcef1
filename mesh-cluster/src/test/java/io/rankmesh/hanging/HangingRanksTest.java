package io.rankmesh.hanging;

import static org.assertj.core.api.Assertions.assertThat;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import io.rankmesh.ActorMesh;
import io.rankmesh.World;
import io.rankmesh.WorldSpec;
import io.rankmesh.hanging.Hanging.Command;
import io.rankmesh.hanging.Hanging.Params;
import io.rankmesh.hanging.Hanging.Step;
import io.rankmesh.hanging.Hanging.Update;
import io.rankmesh.hanging.Hanging.Way;
import io.rankmesh.internal.diagnostics.Activity;
import io.rankmesh.internal.diagnostics.Activity.State;
import io.rankmesh.internal.diagnostics.AskProgress;
import io.rankmesh.internal.diagnostics.RankActivity;
import io.rankmesh.internal.diagnostics.WorldStacks;
import io.rankmesh.internal.launch.LocalMesh;
import io.rankmesh.internal.stacks.StackAnalysis;
import io.rankmesh.testing.Waiting;
import io.rankmesh.topology.RankSet;
import io.rankmesh.topology.SliceName;
import java.io.FileOutputStream;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** One rank holds up all others. The stacks name the rank and its source line first. */
@Tag("faults")
class HangingRanksTest {
  private static final int CULPRIT = 5;
  private static final RankSet CULPRIT_ONLY = RankSet.range(CULPRIT, CULPRIT + 1);

  private static LocalMesh local;

  @BeforeAll
  static void start() {
    Config patient =
        ConfigFactory.parseString(
                "mesh.host { proc-start-timeout = 0s, advanced.exit-timeout = 100ms }")
            .withFallback(ConfigFactory.defaultApplication());
    local = LocalMesh.start(2, patient, Hanging.TYPE, Chained.TYPE);
    // An actor is reported after a second, which these worlds spend together.
    Stream.of(Way.LOCK, Way.FORGOTTEN_PERMIT, Way.CHILD, Way.NOT_AT_ALL, Way.THREAD, Way.ANSWER)
        .forEach(way -> ask(spec(way), way, ""));
  }

  @AfterAll
  static void stop() {
    Hanging.RELEASE.countDown();
    local.close();
  }

  private static ActorMesh<Command> ask(WorldSpec spec, Way way, String file) {
    World world = Waiting.get(local.mesh().createWorld(spec));
    ActorMesh<Command> actors =
        Waiting.get(world.spawn("worker", Hanging.TYPE, new Params(way, CULPRIT, file)));
    var _ = actors.ask(Integer.class, Step::new).withTimeout(Waiting.LIMIT).gather();
    return actors;
  }

  private static WorldSpec spec(Way way) {
    boolean sharesLock = // then one host sees all
        Set.of(Way.LOCK, Way.FORGOTTEN_LOCK, Way.FORGOTTEN_PERMIT).contains(way);
    return WorldSpec.named(way.name().toLowerCase(Locale.ROOT))
        .withShape(sharesLock ? "slot=8" : "host=2,slot=4");
  }

  /** Waits until the first activity of a world is that of the culprit, and fits. */
  private static RankActivity first(Way way, Predicate<Activity.Actor> expected) {
    return first(way, CULPRIT_ONLY, expected);
  }

  private static RankActivity first(Way way, RankSet culprit, Predicate<Activity.Actor> expected) {
    return Waiting.present(
        "the culprit as the first activity",
        () ->
            Optional.of(stacks(spec(way)).activities().get(0))
                .filter(one -> one.ranks().equals(culprit))
                .filter(
                    one -> one.activity() instanceof Activity.Actor actor && expected.test(actor)));
  }

  /** Stops a world whose processes are busy, or do not stop by themselves. */
  private static void kill(WorldSpec spec) {
    Waiting.get(local.mesh().stop(List.of(spec.id()), Duration.ofMillis(1)));
  }

  private static WorldStacks stacks(WorldSpec spec) {
    return Waiting.get(local.mesh().admin().stacks(SliceName.all(spec.id())));
  }

  private static List<String> frames(RankActivity one) {
    return actor(one).frames();
  }

  private static Activity.Actor actor(RankActivity one) {
    return (Activity.Actor) one.activity();
  }

  @Test
  @DisplayName("the holder of a lock comes before the ranks that wait for it")
  void namesTheHolderOfALock() {
    RankActivity first = first(Way.LOCK, Activity.Actor::blocksOthers);

    assertThat(frames(first))
        .anyMatch(frame -> frame.contains("Hanging.refreshCache(Hanging.java"));
    Activity.Actor blocked =
        Waiting.present(
            "all other ranks as one blocked activity",
            () ->
                stacks(spec(Way.LOCK)).activities().stream()
                    .filter(one -> one.ranks().size() == 7)
                    .map(one -> (Activity.Actor) one.activity())
                    .filter(actor -> actor.state() == State.BLOCKED)
                    .findFirst());
    assertThat(blocked.waitsFor().orElseThrow())
        .startsWith("java.util.concurrent.locks.ReentrantLock held by lock[5].worker[0]");
  }

  @Test
  void allFramesIncludeThoseOfTheJdkAndAkka() {
    List<String> few = frames(first(Way.LOCK, Activity.Actor::blocksOthers));

    WorldStacks full =
        Waiting.get(
            local.mesh().admin().stacks(SliceName.all(spec(Way.LOCK).id()), /* allFrames= */ true));

    assertThat(few).noneMatch(frame -> frame.contains(".dispatch.Mailbox."));
    assertThat(frames(full.activities().get(0)))
        .anyMatch(frame -> frame.contains("Hanging.refreshCache(Hanging.java"))
        .anyMatch(frame -> frame.contains(".dispatch.Mailbox."));
  }

  @Test
  @DisplayName("a lock that an actor has not released names this actor, which is idle")
  void namesTheActorThatForgotALock() {
    ask(spec(Way.FORGOTTEN_LOCK), Way.FORGOTTEN_LOCK, "");

    Waiting.untilAsserted(() ->
        assertThat(stacks(spec(Way.FORGOTTEN_LOCK)).activities())
            .map(RankActivity::activity)
            .filteredOn(Activity.Actor.class::isInstance)
            .flatMap(actor -> ((Activity.Actor) actor).waitsFor().stream().toList())
            .singleElement()
            .asString()
            .endsWith("not released by forgotten_lock[5].worker"));
  }

  @Test
  @DisplayName("an idle rank that keeps the permit of a semaphore comes first")
  void namesTheRankThatKeepsAPermit() {
    Waiting.untilAsserted(() ->
        assertThat(stacks(spec(Way.FORGOTTEN_PERMIT)).activities())
            .filteredOn(one -> one.activity() instanceof Activity.Actor)
            .satisfiesExactly(
                first -> {
                  assertThat(first.ranks()).isEqualTo(CULPRIT_ONLY);
                  assertThat(actor(first).state()).isEqualTo(State.IDLE);
                  assertThat(actor(first).message()).isEqualTo("Step");
                },
                others -> assertThat(actor(others).state()).isEqualTo(State.WAITING)));
  }

  @Test
  @DisplayName("a busy child of an actor is reported for its own world only")
  void namesTheWorldOfAChild() {
    Waiting.until(
        "the busy child", () -> !threads(spec(Way.CHILD), "worker/loader"::equals).isEmpty());

    // Each host has its own ActorSystem in this JVM. That without the child can't know its thread.
    assertThat(threads(spec(Way.NOT_AT_ALL), name -> name.contains("dispatcher")))
        .allMatch(thread -> thread.ranks().size() == 4);
  }

  @Test
  @DisplayName("a thread that an actor has started is reported for the world of this actor")
  void namesTheWorldOfAThread() {
    WorldSpec other = WorldSpec.named("other").withShape("host=2,slot=4");
    Chained.Params params = new Chained.Params(Chained.Way.BLOCKING, List.of(0));
    Waiting.get(Waiting.get(local.mesh().createWorld(other)).spawn("worker", Chained.TYPE, params));

    Waiting.until("the thread", () -> !threads(spec(Way.THREAD), "loader"::equals).isEmpty());

    assertThat(threads(other, "loader"::equals)).isEmpty();
  }

  @Test
  @DisplayName("a rank without actors reports how its last actor terminated")
  void tellsHowTheLastActorHasEnded() {
    WorldSpec spec = WorldSpec.named("ended").withShape("slot=2");
    ActorMesh<Command> actors = ask(spec, Way.NOT_AT_ALL, "");

    Waiting.get(Waiting.get(local.mesh().world(spec.id())).at(1).stopActors(actors.name()));

    assertThat(stacks(spec).activities())
        .map(RankActivity::activity)
        .filteredOn(Activity.Other.class::isInstance)
        .singleElement()
        .extracting(other -> ((Activity.Other) other).what())
        .asString()
        .startsWith("has no actors; worker stopped");
  }

  private static List<RankActivity> threads(WorldSpec spec, Predicate<String> name) {
    return stacks(spec).activities().stream()
        .filter(one -> one.activity() instanceof Activity.UserThread t && name.test(t.name()))
        .toList();
  }

  @Test
  @DisplayName("a rank that reads a slow file is named with the line that reads it")
  void namesTheReaderOfASlowFile(@TempDir Path directory) throws Exception {
    Path pipe = directory.resolve("pipe");
    assertThat(new ProcessBuilder("mkfifo", pipe.toString()).start().waitFor()).isZero();
    ask(spec(Way.FILE), Way.FILE, pipe.toString());
    try {
      RankActivity first = first(Way.FILE, actor -> actor.state() == State.BUSY);

      assertThat(frames(first).get(0)).startsWith("java.io.FileInputStream.");
      assertThat(frames(first).get(1)).contains("Hanging.readFile(Hanging.java:");
    } finally {
      endOfFile(pipe);
    }
  }

  private static void endOfFile(Path pipe) throws IOException {
    new FileOutputStream(pipe.toFile()).close();
  }

  @Test
  @DisplayName("a rank that never replies is named with the type of the request")
  void namesTheRankThatDoesNotAnswer() {
    Waiting.until(
        "the replies of the other ranks on both hosts",
        () ->
            stacks(spec(Way.ANSWER)).asks().stream()
                .anyMatch(ask -> ask.asked() == 8 && ask.missing().equals(CULPRIT_ONLY)));

    RankActivity first = first(Way.ANSWER, actor -> actor.pendingAsk().isPresent());
    List<AskProgress> open =
        stacks(spec(Way.ANSWER)).asks().stream().filter(AskProgress::isOpen).toList();

    assertThat(actor(first).pendingAsk()).contains("Step");
    assertThat(open).singleElement().extracting(AskProgress::missing).isEqualTo(CULPRIT_ONLY);
  }

  @Test
  @DisplayName("the requests of the mesh to its agents do not displace recent asks")
  void keepsAnAskAfterManyRequestsToAgents() {
    WorldSpec spec = WorldSpec.named("recent").withShape("slot=1");
    World world = Waiting.get(local.mesh().createWorld(spec));
    Params params = new Params(Way.NOT_AT_ALL, CULPRIT, "");
    ActorMesh<Command> actors = Waiting.get(world.spawn("worker", Hanging.TYPE, params));
    Waiting.get(actors.ask(Integer.class, Step::new).gather());

    IntStream.range(0, 100)
        .mapToObj(i -> world.spawn("other" + i, Hanging.TYPE, params))
        .toList()
        .forEach(Waiting::get);

    assertThat(stacks(spec).asks()).extracting(AskProgress::message).containsExactly("Step");
    Waiting.get(world.stop());
  }

  @Test
  @DisplayName("a rank in an endless loop is named, also in a JVM of its own")
  void namesTheRankInALoop() {
    WorldSpec two = WorldSpec.named("loop").withShape("slot=2").withJvmProcs();
    World world = Waiting.get(local.mesh().createWorld(two));
    ActorMesh<Command> actors =
        Waiting.get(world.spawn("worker", Hanging.TYPE, new Params(Way.LOOP, 1, "")));
    var _ = actors.ask(Integer.class, Step::new).withTimeout(Waiting.LIMIT).gather();

    RankActivity first = first(Way.LOOP, RankSet.range(1, 2), actor -> actor.state() == State.BUSY);

    assertThat(frames(first)).anyMatch(frame -> frame.contains("Hanging.iterate(Hanging.java:"));
    kill(two);
  }

  @Test
  @DisplayName("a rank with a long queue is named with the length of its mailbox")
  void namesTheRankWithAFullMailbox() {
    ActorMesh<Command> actors = ask(spec(Way.MAILBOX), Way.MAILBOX, "");
    for (int i = 0; i < 150; i++) {
      actors.cast(new Update());
    }

    RankActivity first = first(Way.MAILBOX, actor -> actor.state() == State.WAITING);

    assertThat(frames(first)).anyMatch(frame -> frame.contains("Hanging.onStep(Hanging.java:"));
    Waiting.until(
        "150 messages in the mailbox",
        () -> stacks(spec(Way.MAILBOX)).activities().get(0).maxMessages() == 150);
  }

  @Test
  @DisplayName("an actor that falls behind with short handlers has frames in each report")
  void showsTheFramesOfAFloodedActor() {
    flood(WorldSpec.named("flood").withShape("slot=2"));
  }

  @Test
  @DisplayName("a flooded actor has frames, also in a JVM of its own")
  void showsTheFramesOfAFloodedJvm() {
    flood(WorldSpec.named("floodedjvm").withShape("slot=1").withJvmProcs());
  }

  private static void flood(WorldSpec spec) {
    World world = Waiting.get(local.mesh().createWorld(spec));
    ActorMesh<Command> actors =
        Waiting.get(world.spawn("worker", Hanging.TYPE, new Params(Way.FLOOD, 0, "")));
    for (int i = 0; i < 150; i++) {
      actors.at(0).cast(new Update());
    }

    // A starved thread may be missed now and then, but five times in a row is no accident.
    Waiting.untilAsserted(() ->
        assertThat(Stream.generate(() -> stacks(spec).activities().get(0)).limit(5))
            .allMatch(RankActivity::hasLongQueue)
            .allMatch(one -> frames(one).toString().contains("Hanging.onUpdate(")));
    kill(spec);
  }

  @Test
  @DisplayName("a program that hangs is described as the operating system sees it")
  void describesPrograms() {
    String script =
        "echo step $RANK; if [ $RANK = 1 ]; then exec sleep 1000; else exec cat /dev/zero >/dev/null; fi";
    WorldSpec spec = WorldSpec.named("scripts").withShape("slot=3").withProgram("sh", "-c", script);
    Waiting.get(local.mesh().createWorld(spec));

    RankActivity first =
        Waiting.present(
            "a program that sleeps",
            () ->
                Optional.of(stacks(spec).activities().get(0))
                    .filter(one ->
                        one.activity() instanceof Activity.Program program
                            && program.command().equals("sleep")
                            && program.lastLine().equals("step 1")));

    assertThat(first.ranks()).isEqualTo(RankSet.range(1, 2));
    assertThat(((Activity.Program) first.activity()).activity()).isIn("sleeps", "waits");
    assertThat(StackAnalysis.outliers(stacks(spec))).isEmpty();
    kill(spec);
  }

  @Test
  @DisplayName("a program that was suspended needs attention")
  void findsSuspendedPrograms() {
    String script = "if [ $RANK = 1 ]; then kill -STOP $$; fi; exec sleep 1000";
    WorldSpec spec =
        WorldSpec.named("suspended").withShape("slot=3").withProgram("sh", "-c", script);
    Waiting.get(local.mesh().createWorld(spec));

    Waiting.until(
        "the suspended rank",
        () ->
            StackAnalysis.outliers(stacks(spec)).stream()
                .map(RankActivity::ranks)
                .toList()
                .equals(List.of(RankSet.range(1, 2))));
    kill(spec);
  }
}
