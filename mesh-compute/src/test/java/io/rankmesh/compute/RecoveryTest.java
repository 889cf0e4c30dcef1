package io.rankmesh.compute;

import static io.rankmesh.compute.Failures.failureOf;
import static io.rankmesh.compute.Relaxation.LARGE;
import static io.rankmesh.compute.Relaxation.SMALL;
import static io.rankmesh.testing.Waiting.get;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import akka.actor.testkit.typed.javadsl.LoggingTestKit;
import akka.actor.typed.PostStop;
import akka.actor.typed.javadsl.Behaviors;
import io.rankmesh.MeshException;
import io.rankmesh.World;
import io.rankmesh.WorldSpec;
import io.rankmesh.actor.ActorType;
import io.rankmesh.admin.SnapshotFilter;
import io.rankmesh.admin.WorldEvent;
import io.rankmesh.compute.Relaxation.State;
import io.rankmesh.internal.compute.closure.CodeServer;
import io.rankmesh.internal.compute.job.JobState;
import io.rankmesh.testing.Waiting;
import io.rankmesh.testkit.MeshTest;
import io.rankmesh.testkit.TestMesh;
import io.rankmesh.topology.ValueMesh;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentMap;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Jobs that lose ranks in this JVM. */
@MeshTest
class RecoveryTest {
  private static final WorldSpec WORLD = WorldSpec.named("w").withShape("slot=3");
  private static final Duration HOUR = Duration.ofHours(1);
  private static final int STEPS = 6;

  /** The steps at which the ranks have started, by attempt. */
  private static final ConcurrentMap<List<Integer>, Integer> STARTS = new ConcurrentHashMap<>();

  /** The attempts in which a rank is waiting to be killed. */
  private static final Set<Integer> BLOCKED = ConcurrentHashMap.newKeySet();

  private static final Map<String, CompletableFuture<Void>> GATES = new ConcurrentHashMap<>();

  /** An actor that does not terminate until the gate of this name is opened. */
  static final ActorType<String, String> SLOW_TO_STOP =
      ActorType.of(
          "slow-to-stop",
          String.class,
          String.class,
          (spawn, name) ->
              Behaviors.receive(String.class)
                  .onSignal(
                      PostStop.class,
                      stopped -> {
                        gate(name).join();
                        return Behaviors.same();
                      })
                  .build());

  @TempDir Path directory;
  private TestMesh mesh;
  private World world;

  @BeforeEach
  void reset(TestMesh shared) {
    mesh = shared;
    STARTS.clear();
    BLOCKED.clear();
    GATES.clear();
  }

  @AfterEach
  void stopWorld() {
    get(world.stop());
  }

  private static CompletableFuture<Void> gate(String name) {
    return GATES.computeIfAbsent(name, absent -> new CompletableFuture<>());
  }

  private Compute compute() {
    return Compute.on(world).withCheckpoints(directory.resolve("job"));
  }

  /** Starts a job whose victim blocks in attempt i before step {@code blocksAt[i - 1]}. */
  private CompletableFuture<ValueMesh<Integer>> start(int length, int victim, int... blocksAt) {
    return compute()
        .run(rank ->
            Relaxation.run(
                rank,
                length,
                STEPS,
                step -> {
                  int attempt = rank.attempt();
                  STARTS.putIfAbsent(List.of(attempt, rank.index()), step);
                  if (rank.index() == victim
                      && attempt <= blocksAt.length
                      && step == blocksAt[attempt - 1]) {
                    BLOCKED.add(attempt);
                    Relaxation.block();
                  }
                }));
  }

  private void killIn(int attempt, int rank) {
    Waiting.until("attempt " + attempt, () -> BLOCKED.contains(attempt));
    mesh.kill(world, rank);
  }

  private void assertUndisturbed(CompletableFuture<ValueMesh<Integer>> job, int length) {
    ValueMesh<Integer> results = get(job);
    Compute again = Compute.on(world).withCheckpoints(directory.resolve("undisturbed"));
    assertThat(results)
        .isEqualTo(get(again.run(rank -> Relaxation.run(rank, length, STEPS, step -> {}))));
  }

  private static List<Integer> startsOf(int attempt) {
    return List.of(0, 1, 2).stream().map(index -> STARTS.get(List.of(attempt, index))).toList();
  }

  @Test
  @DisplayName("the checkpoints of a job are events, up to the last one before it fails")
  void publishesCheckpoints() {
    world = mesh.world(WORLD);
    List<WorldEvent> events = new CopyOnWriteArrayList<>();
    var subscription = get(mesh.mesh().events(SnapshotFilter.all(), events::add));
    failureOf(
        compute()
            .execute(rank -> {
              rank.checkpoint(1);
              rank.checkpoint(2);
              rank.barrier();
              throw new IllegalStateException("broken");
            }));

    Waiting.untilAsserted(() ->
        assertThat(events)
            .filteredOn(WorldEvent.Checkpointed.class::isInstance)
            .containsExactly(checkpointed(1), checkpointed(2)));
    subscription.close();
  }

  @Test
  @DisplayName(
      "a second run says that it resumes, and refuses a directory that others can write to")
  void checksTheDirectoryOfASecondRun() throws IOException {
    world = mesh.world(WORLD);
    RankProcedure job = rank -> rank.checkpoint(1);
    get(compute().execute(job));

    LoggingTestKit.info("checkpoint 1 in " + directory)
        .expect(mesh.system(), () -> get(compute().execute(job)));
    Files.setPosixFilePermissions(
        directory.resolve("job"), PosixFilePermissions.fromString("rwxrwxrwx"));
    assertThat(failureOf(compute().execute(job))).hasMessageContaining("ALLOW_OTHER_WRITERS");
  }

  @Test
  @DisplayName("CO-22: the checkpoints of an unknown program are refused")
  void refusesCheckpointsWithoutProvenance() throws IOException {
    world = mesh.world(WORLD);
    RankProcedure job = rank -> rank.checkpoint(1);
    get(compute().execute(job));

    Files.delete(directory.resolve("job/provenance"));

    assertThat(failureOf(compute().execute(job))).hasMessageContaining("has left no valid");
  }

  @Test
  @DisplayName("CO-10: every rank can restore a checkpoint as soon as its call has returned")
  void commitsBeforeAnyRankContinues() {
    world = mesh.world(WORLD);
    RankFunction<Integer> job =
        rank -> {
          rank.checkpoint(rank.index());
          return rank.restore(Integer.class).orElseThrow();
        };

    assertThat(get(compute().run(job)).values()).containsExactly(0, 1, 2);
  }

  private WorldEvent checkpointed(int number) {
    Path checkpoint = directory.resolve("job/checkpoint-" + number);
    return new WorldEvent.Checkpointed(world.id().proc(0), checkpoint.toString());
  }

  @Test
  @DisplayName("CO-11: all ranks resume from the last checkpoint, or the start, after each loss")
  void resumesAfterEachLoss() {
    world = mesh.world(WORLD.withRespawn());
    CompletableFuture<ValueMesh<Integer>> job = start(SMALL, 0, 1, 3, 2, 5);

    for (int attempt = 1; attempt <= 3; attempt++) {
      killIn(attempt, 0);
    }
    Waiting.until("attempt 4", () -> BLOCKED.contains(4));
    get(world.at(0).restart());

    assertUndisturbed(job, SMALL);
    assertThat(startsOf(2)).containsOnly(0);
    assertThat(startsOf(4)).containsOnly(2);
    assertThat(startsOf(5)).containsOnly(4);
    assertThat(directory.resolve("job").toFile().list())
        .hasSize(4)
        .filteredOn(name -> !name.startsWith("rankmesh-run-"))
        .containsExactlyInAnyOrder("checkpoint-2", "checkpoint-3", "provenance");
  }

  @Test
  @DisplayName("CO-11: a job resumes in a world that restarts all ranks")
  void resumesWhenAllRanksRestart() {
    world = mesh.world(WORLD.withRestartAll());
    CompletableFuture<ValueMesh<Integer>> job = start(LARGE, 2, 3);

    killIn(1, 2);

    assertUndisturbed(job, LARGE);
    assertThat(STARTS.keySet()).allMatch(start -> start.get(0) <= 2, "of attempt 1 or 2");
  }

  @Test
  @Tag("faults")
  @DisplayName("CO-11: a job waits for a rank that is lost while the job is being spawned")
  void survivesALossDuringTheSpawn() {
    world = mesh.world(WORLD.withRespawn());
    get(Compute.on(world).execute(RankContext::barrier));
    mesh.kill(world, 1);

    assertUndisturbed(start(SMALL, 0), SMALL);
  }

  @Test
  @DisplayName("CO-11: ranks that have returned run again if another one is lost")
  void runsReturnedRanksAgain() {
    world = mesh.world(WORLD.withRespawn());
    CompletableFuture<ValueMesh<Integer>> job =
        compute()
            .run(rank -> {
              if (rank.index() == 1 && rank.attempt() == 1) {
                Waiting.until("the others", () -> STARTS.size() == 2);
                BLOCKED.add(1);
                Relaxation.block();
              }
              STARTS.put(List.of(rank.attempt(), rank.index()), 0);
              return rank.attempt();
            });

    killIn(1, 1);

    assertThat(get(job).values()).containsExactly(2, 2, 2);
  }

  @Test
  @DisplayName("a job fails with the lost rank if it has no directory, or is not restarted")
  void failsWithoutRecovery() {
    world = mesh.world(WORLD);
    CompletableFuture<?> job = start(SMALL, 1, 3);
    killIn(1, 1);
    assertThat(failureOf(job)).hasMessageStartingWith("w[1] is lost: proc w[1] ");
    get(world.stop());

    world = mesh.world(WORLD.withRespawn());
    job =
        Compute.on(world)
            .execute(rank -> {
              rank.barrier();
              BLOCKED.add(2);
              if (rank.index() == 2) {
                Relaxation.block();
              }
              rank.barrier();
            });
    killIn(2, 2);
    assertThat(failureOf(job)).hasMessageStartingWith("w[2] is lost: proc w[2] ");
  }

  @Test
  @DisplayName("a job fails at the restart limit, even if its world is never evicted")
  void failsAtTheRestartLimit() {
    WorldSpec optional = WORLD.withRespawn(1, HOUR).withImportance(WorldSpec.Importance.OPTIONAL);
    for (WorldSpec spec : List.of(optional, WORLD.withRestartAll(1, HOUR))) {
      BLOCKED.clear();
      world = mesh.world(spec);
      CompletableFuture<?> job = start(SMALL, 1, 1, 1);

      killIn(1, 1);
      killIn(2, 1);

      assertThat(failureOf(job))
          .hasMessageStartingWith("w[1] is lost: ")
          .hasMessageContainingAll("The job can't continue", "restart limit");
      get(world.stop());
    }
  }

  @Test
  @Tag("faults")
  @DisplayName("a job fails ten attempts after its last checkpoint, even if no rank survives")
  void failsWithoutProgress() {
    world = mesh.world(WorldSpec.named("w").withShape("slot=1").withRespawn(100, HOUR));
    CompletableFuture<?> job =
        compute()
            .execute(rank -> {
              if (rank.attempt() == 2) {
                rank.checkpoint("progress");
              }
              BLOCKED.add(rank.attempt());
              Relaxation.block();
            });

    for (int attempt = 1; attempt <= 12; attempt++) {
      killIn(attempt, 0);
    }

    assertThat(failureOf(job))
        .hasMessageStartingWith("w[0] is lost: ")
        .hasMessageContaining("10 attempts in a row have ended without a new checkpoint");
  }

  @Test
  @DisplayName("requested restarts use up no attempts, and do not wait for the function")
  void countsNoRequestedRestart() {
    world = mesh.world(WorldSpec.named("w").withShape("slot=2").withGracePeriod(HOUR));
    int restarts = JobState.MAX_ATTEMPTS_WITHOUT_CHECKPOINT + 1;
    CompletableFuture<ValueMesh<Integer>> job =
        compute()
            .run(rank -> {
              rank.barrier();
              if (rank.index() == 1 && rank.attempt() <= restarts) {
                BLOCKED.add(rank.attempt());
                Relaxation.block();
              }
              rank.barrier();
              return rank.attempt();
            });

    for (int i = 1; i <= restarts; i++) {
      int attempt = i;
      Waiting.until("attempt " + attempt, () -> BLOCKED.contains(attempt) || job.isDone());
      get(world.at(1).restart());
    }

    assertThat(get(job).values()).containsOnly(restarts + 1);
  }

  @Test
  @DisplayName("CO-10: a job takes the directory over from one that is still running")
  void takesOverFromARunningJob() {
    world = mesh.world(WORLD.withRespawn());
    RankFunction<String> function =
        rank -> {
          Optional<String> restored = rank.restore(String.class);
          if (restored.isPresent()) {
            return restored.get();
          }
          rank.checkpoint("first");
          gate("written").complete(null);
          gate("taken").join();
          try {
            rank.checkpoint("stale");
          } catch (CheckpointException e) {
            gate("caught").complete(null);
          }
          return "";
        };
    CompletableFuture<?> earlier = compute().run(function);
    get(gate("written"));

    assertThat(get(compute().run(function)).values()).containsOnly("first");
    gate("taken").complete(null);

    assertThat(failureOf(earlier)).hasMessageContaining("has taken it over");
    assertThat(gate("caught")).isDone();
    assertThat(get(compute().run(function)).values()).containsOnly("first");
  }

  @Test
  @DisplayName("CO-19: a job that would resume after a takeover fails, and its successor goes on")
  void doesNotRetakeItsDirectory() {
    world = mesh.world(WORLD.withRespawn());
    World other = mesh.world("slot=3");
    RankFunction<Integer> function =
        rank -> {
          int step = rank.restore(Integer.class).orElse(0);
          rank.checkpoint(step + 1);
          gate("written " + step).complete(null);
          gate("first has ended").get();
          rank.checkpoint(step + 2);
          return step + 2;
        };
    var first = compute().run(function);
    get(gate("written 0"));
    var second = Compute.on(other).withCheckpoints(directory.resolve("job")).run(function);
    get(gate("written 1"));

    mesh.kill(world, 0);

    assertThat(failureOf(first)).hasMessageContaining("has taken it over");
    gate("first has ended").complete(null);
    assertThat(get(second).values()).containsOnly(3);
    get(other.stop());
  }

  @Test
  @DisplayName("CO-19: a job whose successor has deleted its checkpoint names that successor")
  void explainsAFailureByTheTakeover() {
    world = mesh.world(WORLD);
    RankProcedure function =
        rank -> {
          rank.checkpoint(1);
          rank.checkpoint(2);
          if (rank.lastCheckpoint().orElseThrow().number() == 2) {
            rank.barrier();
            gate("written").complete(null);
            gate("taken").join();
            var _ = rank.restore(Integer.class);
          }
        };
    var first = compute().execute(function);
    get(gate("written"));

    get(compute().execute(function));
    gate("taken").complete(null);

    assertThat(failureOf(first)).hasMessageContaining("has taken it over");
  }

  private static RankFunction<Integer> withRate(int rate) {
    return rank -> {
      int state = rank.restore(Integer.class).orElse(rate);
      rank.checkpoint(state);
      gate("written").complete(null);
      gate("refused").join();
      rank.checkpoint(state);
      return state;
    };
  }

  @Test
  @DisplayName("CO-22: a job with other values is refused, and harms nothing, until it is accepted")
  void refusesAnotherProgram() {
    world = mesh.world(WORLD);
    var first = compute().run(withRate(1));
    get(gate("written"));

    String refusal = failureOf(compute().run(withRate(1000))).getMessage();
    gate("refused").complete(null);

    assertThat(refusal).contains("the captured value rate (RecoveryTest.java:");
    assertThat(get(first).values()).containsOnly(1);
    assertThat(get(accepting(refusal, withRate(1000))).values()).containsOnly(1);
    assertThat(get(compute().run(withRate(1000))).values()).containsOnly(1);
  }

  /** Runs a job in a second program, which accepts the change that was refused. */
  private <T> CompletableFuture<ValueMesh<T>> accepting(String refusal, RankFunction<T> function) {
    String code = refusal.replaceFirst("(?s).*MESH_ACCEPT_CHANGE=(\\w+).*", "$1");
    try (Driver driver = Driver.attach(mesh, world.id(), "mesh.client.accept-change = " + code)) {
      var job = Compute.on(driver.world()).withCheckpoints(directory.resolve("job")).run(function);
      get(job.handle((values, failure) -> "ended"));
      return job;
    }
  }

  @Test
  @DisplayName("CO-19: a job that another program has taken over records nothing")
  void recordsNoProgramAfterATakeover() {
    world = mesh.world(WORLD);
    var first =
        compute()
            .execute(rank -> {
              gate("started").complete(null);
              gate("taken").join();
              rank.checkpoint(1);
            });
    get(gate("started"));

    RankFunction<Boolean> other = rank -> rank.restore(Integer.class).isPresent();
    get(compute().run(other));
    gate("taken").complete(null);

    assertThat(failureOf(first)).hasMessageContaining("has taken it over");
    assertThat(get(compute().run(other)).values()).containsOnly(false);
  }

  @Test
  @DisplayName("CO-22: an accepted program that fails or only reads does not lock out the original")
  void recordsOnlyAProgramThatCommits() {
    world = mesh.world(WORLD);
    RankProcedure original = rank -> rank.checkpoint(rank.restore(Integer.class).orElse(7));
    get(compute().execute(original));
    RankFunction<Integer> reader = rank -> rank.restore(Integer.class).orElseThrow();
    RankFunction<String> misreader = rank -> rank.restore(String.class).orElseThrow();

    assertThat(get(accepting(failureOf(compute().run(reader)).getMessage(), reader)).values())
        .containsOnly(7);
    failureOf(accepting(failureOf(compute().run(misreader)).getMessage(), misreader));

    get(compute().execute(original));
  }

  private record Options(double rate, int steps, String password) {}

  private record Train(Options options, long seed) implements RankFunction<Integer> {
    @Override
    public Integer apply(RankContext rank) {
      rank.checkpoint(seed);
      return options.steps();
    }
  }

  @Test
  @DisplayName("CO-22: a refusal names the component of a record that has changed, except a secret")
  void namesAChangedComponent() {
    world = mesh.world(WORLD);
    get(compute().run(new Train(new Options(0.1, 5, "old"), 1)));

    assertThat(failureOf(compute().run(new Train(new Options(0.2, 5, "new"), 1))))
        .hasMessageContaining(
            "differs in the captured value options.rate of " + Train.class.getName() + ".");
  }

  @Test
  @DisplayName("CO-22: a program includes its whole class path, and what the world gives its ranks")
  void comparesMoreThanTheFunctionUses() {
    world = mesh.world(WORLD);
    CodeServer code = CodeServer.get(mesh.system());

    assertThat(
            code.provenance(
                    code.prepare(withRate(1), world, Map.of(), false),
                    Map.of("variable RATE", "1", "shipped data", "2"))
                .inputs()
                .keySet())
        .contains("variable RATE", "shipped data", "resource application.conf")
        .anyMatch(input -> input.startsWith("jar "));
  }

  @Test
  @DisplayName("CO-11: a job fails if it does not find the checkpoint that it has reached")
  void neverResumesFromAnEarlierCheckpoint() throws IOException {
    world = mesh.world(WORLD.withRespawn());
    Path checkpoints = directory.resolve("job");
    Path elsewhere = directory.resolve("elsewhere");

    // The first job has committed the checkpoint, and the second one has only restored it.
    for (int run = 0; run < 2; run++) {
      BLOCKED.clear();
      STARTS.clear();
      CompletableFuture<?> job = start(SMALL, 0, 4);
      Waiting.until("attempt 1", () -> BLOCKED.contains(1));
      Waiting.until("all ranks have restored their state", () -> STARTS.size() == 3);
      Path removed = run == 0 ? checkpoints : checkpoints.resolve("checkpoint-2");
      Files.move(removed, elsewhere);
      mesh.kill(world, 0);

      assertThat(failureOf(job))
          .hasMessageContaining(run == 0 ? "deleted or replaced" : "has reached checkpoint 2");
      Files.move(elsewhere, removed);
    }
  }

  @Test
  @DisplayName("CO-11: a job notices damage in a saved file of any rank before its function runs")
  void checksTheFilesOfEachRank() throws IOException {
    world = mesh.world(WORLD);
    RankProcedure job =
        rank -> {
          if (rank.lastCheckpoint().isEmpty()) {
            rank.checkpoint(0, to -> Files.writeString(to.resolve("f" + rank.index()), "good"));
          }
        };
    get(compute().execute(job));

    for (int index = 0; index < 3; index++) {
      Path file = Files.writeString(directory.resolve("job/checkpoint-1/files/f" + index), "evil");
      assertThat(failureOf(compute().execute(job))).hasMessageContaining(file + " has the wrong");
      Files.writeString(file, "good");
    }
    get(compute().execute(job));
  }

  @Test
  @DisplayName("CO-11: damage and another type fail the job, which does not start afresh")
  void failsWithADamagedCheckpoint() throws IOException {
    world = mesh.world(WORLD.withRespawn());
    get(start(SMALL, 0));
    Path file = directory.resolve("job/checkpoint-3/rank-2");

    Files.writeString(file, "junk");
    assertThat(failureOf(start(SMALL, 0)))
        .hasMessageStartingWith("w[2] threw " + CheckpointException.class.getName())
        .hasMessageContaining("checkpoint 3 is damaged: " + file + " has 4 bytes instead of");
    RankFunction<?> ofAnotherType = rank -> rank.index() == 0 ? rank.restore(String.class) : "";
    assertThat(
            failureOf(
                accepting(failureOf(compute().run(ofAnotherType)).getMessage(), ofAnotherType)))
        .hasMessageContainingAll("can't be restored", State.class.getName(), "java.lang.String");
    assertThat(failureOf(Compute.on(world).execute(rank -> rank.checkpoint("x"))))
        .hasMessageContaining("the job has no checkpoint directory");
  }

  @Test
  @Tag("slow")
  @DisplayName("a job whose world is slow to stop names the stop and the failures before it")
  void aSlowStopIsTheCause() {
    world = mesh.world(WORLD.withGracePeriod(HOUR));
    get(world.at(0).spawn("slow", SLOW_TO_STOP, "stop"));
    CompletableFuture<?> job =
        Compute.on(world.at(0))
            .run(rank -> {
              BLOCKED.add(rank.attempt());
              Relaxation.block();
              return 0;
            });
    Waiting.until("the job", () -> !BLOCKED.isEmpty());
    mesh.kill(world, 1);
    Waiting.until("the loss", () -> world.procs().get(1).health().hasEnded());

    try {
      world.stop();

      assertThatThrownBy(() -> get(job))
          .isInstanceOf(MeshException.class)
          .hasMessageContainingAll("world w is being stopped", "proc w[1]");
      assertThatThrownBy(() -> get(mesh.mesh().world(world.id())))
          .hasMessageStartingWith("world w: it is being stopped");
    } finally {
      gate("stop").complete(null);
    }
  }
}
