package io.rankmesh.compute;

import static io.rankmesh.testing.Waiting.get;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.example.inputs.Program;
import io.rankmesh.World;
import io.rankmesh.WorldSpec;
import io.rankmesh.testkit.MeshTest;
import io.rankmesh.testkit.TestMesh;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.function.Function;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Changes what a function reads between two runs with the same checkpoint directory. */
@MeshTest
class ChangedInputsTest {
  private static World world;

  @TempDir Path directory;

  @BeforeAll
  static void createWorld(TestMesh mesh) {
    world = mesh.world(WorldSpec.named("w").withShape("slot=1"));
  }

  @BeforeEach
  void resetCounter() {
    Program.TASKS.set(0);
  }

  private Compute compute() {
    return Compute.on(world).withCheckpoints(directory.resolve("work"));
  }

  private <T, R> List<R> map(List<? extends T> items, TaskFunction<T, R> function) {
    return compute().map(items.stream(), function).toList();
  }

  private Path write(String name, String text) throws IOException {
    Path file = directory.resolve(name);
    Files.createDirectories(file.getParent());
    return Files.writeString(file, text);
  }

  @Test
  @DisplayName("CO-22: a map does not resume with another value of a static field")
  void refusesAnotherStaticField() {
    TaskFunction<Object, Object> function = Program.readingRate("in a method");
    Program.rate = 2;
    assertThat(map(List.of(1), function)).containsExactly(2);
    assertThat(map(List.of(1), function)).containsExactly(2);

    Program.rate = 5;
    assertThatThrownBy(() -> map(List.of(1), function))
        .hasMessageContainingAll("static field com.example.inputs.Program.rate", "MESH_ACCEPT");
  }

  @Test
  @DisplayName("CO-22: a job does not resume with another value of a property that it reads")
  void refusesAnotherProperty() {
    TaskFunction<Object, Integer> rate = Program.readingProperty();
    RankProcedure job = Program.saving(rate);
    get(compute().execute(job));
    get(compute().execute(job));

    System.setProperty("inputs.rate", "5");
    try {
      assertThatThrownBy(() -> get(compute().execute(job)))
          .hasMessageContaining("the system property inputs.rate");
    } finally {
      System.clearProperty("inputs.rate");
    }
  }

  @Test
  void resumesAfterCountersAndCachesHaveChanged() {
    assertThat(map(List.of(2, 3), Program.keepingOwnState())).containsExactly(4, 9);
    assertThat(map(List.of(2, 3), Program.keepingOwnState())).containsExactly(4, 9);
    assertThat(Program.TASKS).hasValue(2);
  }

  @ParameterizedTest
  @ValueSource(strings = {"path", "file", "string", "list", "directory"})
  @DisplayName("CO-22: a map computes only the item again whose file has changed")
  void computesAChangedFileAgain(String form) throws IOException {
    Function<Path, Object> item =
        switch (form) {
          case "path" -> file -> file;
          case "file" -> Path::toFile;
          case "string" -> Path::toString;
          case "list" -> file -> List.of(1, file);
          default -> Path::getParent;
        };
    List<Object> items = Stream.of(write("a/f", "old"), write("b/f", "same")).map(item).toList();
    assertThat(map(items, Program.counting())).containsExactly(1, 2);

    write("a/f", "corrected");
    assertThat(map(items, Program.counting())).containsExactly(3, 2);
    assertThat(map(items, Program.counting())).containsExactly(3, 2);
  }

  @Test
  void computesAnItemAgainWhoseFileTheDriverDoesNotSee() {
    List<Path> items = List.of(directory.resolve("elsewhere"));

    assertThat(map(items, Program.counting())).containsExactly(1);
    assertThat(map(items, Program.counting())).containsExactly(2);
  }

  @Test
  void computesAllItemsAgainWhenACapturedFileHasChanged() throws IOException {
    TaskFunction<Object, String> function = Program.reading(write("table", "old"));
    assertThat(map(List.of(1, 2), function)).containsExactly("old", "old");

    write("table", "corrected");
    assertThat(map(List.of(1, 2), function)).containsExactly("corrected", "corrected");
  }

  @Test
  void resumesWithItemsThatNameTheirOutputs() throws IOException {
    List<Path> outputs = List.of(directory.resolve("new"), write("overwritten", ""));

    assertThat(map(outputs, Program.writing())).containsExactly(1, 2);
    assertThat(map(outputs, Program.writing())).containsExactly(1, 2);
  }

  @Test
  void resumesWithItemsThatShareADirectoryOfOutputs() throws IOException {
    Path outputs = Files.createDirectory(directory.resolve("out"));
    List<Program.Copy> items =
        Stream.of(write("a", "1"), write("b", "2"), write("c", "3"))
            .map(input -> new Program.Copy(input, outputs))
            .toList();
    assertThat(map(items, Program.copying())).containsExactly(1, 2, 3);

    // The first task may have ended before a second item showed that the directory is shared.
    assertThat(map(items, Program.copying())).endsWith(2, 3);
  }
}
