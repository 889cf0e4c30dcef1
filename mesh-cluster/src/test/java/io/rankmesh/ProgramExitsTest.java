package io.rankmesh;

import static io.rankmesh.testing.Waiting.get;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.rankmesh.admin.Environment;
import io.rankmesh.admin.Environment.Exec;
import io.rankmesh.admin.Environment.Ready;
import io.rankmesh.admin.ProcExit;
import io.rankmesh.admin.SnapshotFilter;
import io.rankmesh.admin.WorldStatus;
import io.rankmesh.internal.launch.LocalMesh;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Worlds whose ranks run shell scripts. */
class ProgramExitsTest {
  @AutoClose private static final LocalMesh LOCAL = LocalMesh.start();

  @TempDir private Path directory;

  private World create(WorldSpec spec) {
    return get(LOCAL.mesh().createWorld(spec));
  }

  private WorldSpec programs(String world, String script) {
    return WorldSpec.named(world)
        .withShape("slot=3")
        .withProgram("sh", "-c", script, directory.toString());
  }

  /** Lets the programs continue, which wait for this file in their directory. */
  private void create(String file) throws IOException {
    Files.createFile(directory.resolve(file));
  }

  private static String awaitFile(String file) {
    return "while [ ! -e $0/" + file + " ]; do sleep 0.02; done; ";
  }

  @Test
  @DisplayName("the exit codes of a world's programs are returned in the order of ranks")
  void returnsTheExitCodes() throws IOException {
    World world = create(programs("codes", awaitFile("go") + "exit $RANK"));
    CompletableFuture<?> early = world.exits();
    assertThat(early).isNotDone();

    create("go");

    assertThat(get(world.exits()).map(ProcExit::code).values()).containsExactly(0, 1, 2);
    assertThat(get(early)).isEqualTo(get(world.exits()));
    assertThat(get(LOCAL.mesh().snapshot(SnapshotFilter.world(world.id()))).worlds())
        .singleElement()
        .satisfies(ended -> assertThat(ended.status()).isEqualTo(new WorldStatus.Failed()));
  }

  @Test
  @DisplayName("SA-18: a client that has missed all events gets the exit codes of a removed world")
  void returnsTheExitCodesOfARemovedWorld() {
    World world = create(programs("removed", "exit $RANK"));
    get(world.exits());
    get(world.stop());

    assertThat(get(world.exits()).map(ProcExit::code).values()).containsExactly(0, 1, 2);
  }

  @Test
  @DisplayName("a world can be created whose programs exit immediately")
  void aShortWorldCanBeCreated() {
    assertThat(get(create(programs("short", "true")).exits()).map(ProcExit::code).values())
        .containsOnly(0);
  }

  @Test
  @DisplayName("a world can be created whose programs fail at once")
  void aShortWorldCanFail() {
    assertThat(get(create(programs("failing", "exit 3")).exits()).map(ProcExit::code).values())
        .containsOnly(3);
  }

  @Test
  @DisplayName("a world can't be created with a program that does not exist")
  void aProgramMustExist() {
    assertThatThrownBy(() -> create(WorldSpec.named("missing").withProgram("/no/such/program")))
        .isInstanceOf(MeshException.class)
        .hasMessageContaining("proc missing[0] could not be started on host ")
        .hasMessageContaining("No such file or directory");
  }

  @Test
  @DisplayName(
      "SA-22, SA-24: a world can't be created whose programs fail again after all restarts")
  void aWorldThatAlwaysFailsCannotBeCreated() {
    Environment program =
        new Exec("sh", List.of("-c", "exit 3")).withReady(new Ready.Printed("never printed"));
    WorldSpec spec =
        WorldSpec.named("hopeless")
            .withEnvironment(program)
            .withRestartAll(1, Duration.ofMinutes(5));

    assertThatThrownBy(() -> create(spec))
        .isInstanceOf(MeshException.class)
        .hasMessageStartingWith("world hopeless: its programs failed before it was live:")
        .hasMessageContaining("exited with code 3");
  }

  @Test
  @DisplayName("SA-24: after the failure of a rank, all ranks restart and complete")
  void allRanksAreRestarted() throws IOException {
    String script = awaitFile("go") + "if [ $RANK = 1 ] && mkdir $0/once; then exit 7; fi; exit 0";
    WorldSpec spec = programs("joint", script).withRestartAll(1, Duration.ofMinutes(5));
    World world = create(spec);

    create("go");

    assertThat(get(world.exits()).map(ProcExit::code).values()).containsOnly(0);
  }

  @Test
  @DisplayName("exits fails when the world is stopped before its programs have exited")
  void exitsFailsWhenTheWorldIsStopped() {
    World world = create(programs("stopped", "exec sleep 600"));
    CompletableFuture<?> exits = world.exits();

    get(world.stop());

    assertThatThrownBy(() -> get(exits))
        .isInstanceOf(MeshException.class)
        .hasMessage("world stopped: not all of its programs have exited: it was stopped");
    assertThatThrownBy(() -> get(world.exits())).hasMessageEndingWith("it was stopped");
  }

  @Test
  @DisplayName("rank 0 reads what the application writes, and the other ranks read nothing")
  void rankZeroReadsTheInput() throws IOException {
    Environment.Exec program =
        new Environment.Exec("sh", List.of("-c", "cat > $0/$RANK", directory.toString()));
    World world = create(programs("readers", "").withEnvironment(program.withInput(true)));
    ProcInput input = get(LOCAL.mesh().admin().input(world.id().proc(0)));
    byte[] bytes = new byte[200_000];
    new Random(1).nextBytes(bytes);

    get(input.write(bytes));
    get(get(LOCAL.mesh().admin().input(world.id().proc(0))).write(new byte[] {7}));
    get(input.close());

    assertThat(get(world.exits()).map(ProcExit::code).values()).containsOnly(0);
    byte[] all = Arrays.copyOf(bytes, bytes.length + 1);
    all[bytes.length] = 7;
    assertThat(directory.resolve("0")).hasBinaryContent(all);
    assertThat(directory.resolve("1")).isEmptyFile();
    assertThatThrownBy(() -> get(input.write(bytes)))
        .hasMessage("proc readers[0]: its standard input is closed");
  }

  @Test
  @DisplayName("SA-21: the input for a stopped world does not reach its successor")
  void theInputKeepsItsWorld() {
    WorldSpec readers =
        programs("reused", "")
            .withEnvironment(new Environment.Exec("cat", List.of()).withInput(true));
    World old = create(readers);
    get(old.stop());
    create(readers);

    assertThatThrownBy(() ->
            get(LOCAL.mesh().admin().input(SnapshotFilter.world(old.ref()), old.id().proc(0))))
        .hasMessage("world reused: there is no such world");
  }

  @Test
  @DisplayName("actors run next to a program, and stop with it")
  void actorsRunNextToAProgram() throws IOException {
    World world = create(programs("workers", awaitFile("go")));
    var echoes = get(world.spawn("echo", Echo.TYPE, new Echo.Params(-1)));
    assertThat(echoes.shape().size()).isEqualTo(3);

    create("go");

    assertThat(get(echoes.whenFailed())).hasMessageContaining("has completed");
  }
}
