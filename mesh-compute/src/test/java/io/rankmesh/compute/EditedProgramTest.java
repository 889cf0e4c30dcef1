package io.rankmesh.compute;

import static io.rankmesh.testing.Waiting.get;
import static org.assertj.core.api.Assertions.assertThat;

import io.rankmesh.World;
import io.rankmesh.WorldSlice;
import io.rankmesh.WorldSpec;
import io.rankmesh.internal.os.PrivateDirectory;
import io.rankmesh.testkit.MeshTest;
import io.rankmesh.testkit.TestMesh;
import java.io.IOException;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.function.BiFunction;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import javax.tools.ToolProvider;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Edits a program at random between its runs, which share a world and a checkpoint directory. */
@MeshTest
class EditedProgramTest {
  private static final int ITEMS = 20;
  private static final String SOURCE =
      """
      import io.rankmesh.compute.*;
      import java.nio.file.Files;
      import java.util.*;
      import java.util.stream.*;

      public class Edited implements java.util.function.BiFunction<Compute, Integer, Stream<Integer>> {
        public Stream<Integer> apply(Compute compute, Integer value) {
          Map<String, Integer> captured = Map.of("value", value, "other", 0);
          RankLocal<Integer> file =
              RankLocal.of(rank -> Integer.parseInt(Files.readString(rank.file("data"))));
          return compute.map(
              IntStream.range(0, %d).boxed(),
              (rank, item) -> {
                int digits = captured.get("value") + 10 * file.get(rank) + 100 * %d + Helper.f();
                return 10_000 * item + digits;
              });
        }
      }

      class Helper {
        static int f() { return 1000 * %d; }
      }
      """;

  @TempDir Path directory;

  /** Each component is a digit of the results. */
  private record Version(int value, int file, int function, int helper) {
    int digits() {
      return value + 10 * file + 100 * function + 1000 * helper;
    }

    Version edited(Random random) {
      int[] digits = {value, file, function, helper};
      digits[random.nextInt(digits.length)] ^= 1;
      return new Version(digits[0], digits[1], digits[2], digits[3]);
    }

    boolean hasCodeOf(Version other) {
      return function == other.function && helper == other.helper;
    }
  }

  @ParameterizedTest
  @Tag("nightly")
  @ValueSource(longs = {1, 2, 3, 4, 5})
  void isNeverSilentlyWrongWithOtherSeeds(long seed, TestMesh mesh) throws Exception {
    editAndRun(seed, mesh);
  }

  @Test
  @Tag("slow")
  @DisplayName(
      "CO-22, CO-23: each run gives the results of a fresh one, or is refused for a reason")
  void isNeverSilentlyWrong(TestMesh mesh) throws Exception {
    editAndRun(0, mesh);
  }

  private void editAndRun(long seed, TestMesh mesh) throws Exception {
    Random random = new Random(seed);
    Version program = new Version(0, 0, 0, 0);
    Version shipped = program;
    Optional<Version> stored = Optional.empty();
    World world = create(mesh, shipped);
    Path results = directory.resolve("results");

    for (int run = 0; run < 12; run++) {
      program = random.nextBoolean() ? program : program.edited(random);
      if (program.file() != shipped.file()
          || (!program.hasCodeOf(shipped) && random.nextInt(3) == 0)) {
        get(world.stop());
        shipped = program;
        world = create(mesh, shipped);
      }
      if (random.nextInt(3) == 0) {
        results = directory.resolve("results-" + run);
        stored = Optional.empty();
      }
      boolean isKilled = random.nextInt(3) == 0;
      int taken = isKilled ? 1 : ITEMS;
      int digits = program.digits();
      String when = "seed %d, run %d of %s".formatted(seed, run, program);

      try (Driver driver = Driver.attach(mesh, world.id(), "")) {
        WorldSlice ranks = random.nextBoolean() ? driver.world() : driver.world().at(1);
        assertThat(run(program, Compute.on(ranks).withCheckpoints(results), taken))
            .as(when)
            .isEqualTo(IntStream.range(0, taken).mapToObj(item -> 10_000 * item + digits).toList());
        stored = Optional.of(program);
      } catch (CheckpointException e) {
        assertThat(stored).as(when).isPresent().isNotEqualTo(Optional.of(program));
      } catch (RankException e) {
        assertThat(program.hasCodeOf(shipped)).as("%s: %s", when, e).isFalse();
        assertThat(e)
            .hasMessageContaining(program.helper() == shipped.helper() ? "Edited" : "Helper");
      }
      if (isKilled) {
        tearFiles(results, random);
      }
    }
    get(world.stop());
  }

  private World create(TestMesh mesh, Version version) throws IOException {
    Path file = Files.writeString(directory.resolve("data"), "" + version.file());
    return mesh.world(
        WorldSpec.named("kept")
            .withShape("slot=2")
            .withSharedJvms()
            .withCode(build(version))
            .withFile(file));
  }

  /** Each build has its code on other lines. */
  private Path build(Version version) throws IOException {
    Path classes = Files.createTempDirectory(directory, "classes").resolve("out");
    String blankLines = "\n".repeat(PrivateDirectory.list(directory, "classes*").size());
    Path source =
        Files.writeString(
            directory.resolve("Edited.java"),
            blankLines + SOURCE.formatted(ITEMS, version.function(), version.helper()));
    String[] arguments = {"-proc:none", "-d", classes.toString(), source.toString()};
    assertThat(ToolProvider.getSystemJavaCompiler().run(null, null, null, arguments)).isZero();
    return classes;
  }

  @SuppressWarnings("unchecked")
  private List<Integer> run(Version version, Compute compute, int taken) throws Exception {
    try (var loader = new URLClassLoader(new URL[] {build(version).toUri().toURL()});
        Stream<Integer> results =
            ((BiFunction<Compute, Integer, Stream<Integer>>)
                    loader.loadClass("Edited").getConstructor().newInstance())
                .apply(compute, version.value())) {
      return results.limit(taken).toList();
    }
  }

  /** As if the driver had been killed while it wrote. */
  private static void tearFiles(Path results, Random random) throws IOException {
    for (Path file : PrivateDirectory.list(results, "*.results")) {
      byte[] bytes = Files.readAllBytes(file);
      Files.write(file, Arrays.copyOf(bytes, random.nextInt(bytes.length + 1)));
    }
  }
}
