package io.rankmesh.compute;

import static io.rankmesh.testing.Waiting.get;
import static org.assertj.core.api.Assertions.assertThat;

import io.rankmesh.World;
import io.rankmesh.testkit.MeshTest;
import io.rankmesh.testkit.TestMesh;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The examples of {@code checkpoint.md} that save files. */
@MeshTest
class SavedModelTest {
  private final List<String> evaluated = new ArrayList<>();

  /** A model with a format of its own. */
  private record Model(String text) {
    static Model load(Path file) throws IOException {
      return new Model(Files.readString(file));
    }

    void save(Path file) throws IOException {
      Files.writeString(file, text);
    }
  }

  private static void trainOneStep(RankContext rank) throws IOException {
    int step = 0;
    Model model = new Model("");
    Optional<Checkpoint> last = rank.lastCheckpoint();
    if (last.isPresent()) {
      step = last.get().state(rank.index(), Integer.class);
      model = Model.load(last.get().file("model-" + rank.index()));
    }
    save(rank, step + 1, new Model(model.text() + rank.index()));
  }

  private static void save(RankContext rank, int step, Model model) {
    rank.checkpoint(step, directory -> model.save(directory.resolve("model-" + rank.index())));
  }

  private void evaluate(int step, Path model) throws IOException {
    evaluated.add(step + ": " + Model.load(model).text());
  }

  @Test
  void aJobAndAReaderGetTheFilesOfTheLastCheckpoint(TestMesh mesh, @TempDir Path directory)
      throws IOException {
    World world = mesh.world("slot=2");
    Compute compute =
        Compute.on(world).withCheckpoints(directory).withCheckpointTimeout(Duration.ofMinutes(30));
    get(compute.execute(SavedModelTest::trainOneStep));
    get(compute.execute(SavedModelTest::trainOneStep));

    try (Checkpoint checkpoint = Checkpoint.latest(directory).orElseThrow()) {
      for (int index = 0; index < checkpoint.size(); index++) {
        evaluate(checkpoint.state(index, Integer.class), checkpoint.file("model-" + index));
      }
    }

    assertThat(evaluated).containsExactly("2: 00", "2: 11");
  }

  @Test
  @DisplayName(
      "CO-11: a job that changes the files that it has restored leaves its checkpoint intact")
  void aJobGetsCopies(TestMesh mesh, @TempDir Path directory) {
    Compute compute = Compute.on(mesh.world("slot=1")).withCheckpoints(directory);
    RankFunction<Path> overwriting =
        rank -> {
          if (rank.lastCheckpoint().isEmpty()) {
            save(rank, 1, new Model("saved"));
          }
          Path file = rank.lastCheckpoint().orElseThrow().file("model-0");
          assertThat(file).hasContent("saved");
          Files.writeString(file.resolveSibling("journal"), "added");
          return Files.writeString(file, "changed");
        };
    get(compute.run(overwriting));

    assertThat(get(compute.run(overwriting)).get(0)).doesNotExist();
  }

  @Test
  void aJobKeepsOnlyTheCopiesOfItsFirstAndItsLastTwoCheckpoints(
      TestMesh mesh, @TempDir Path directory) {
    Compute compute = Compute.on(mesh.world("slot=1")).withCheckpoints(directory);
    RankFunction<List<Boolean>> reading =
        rank -> {
          List<Path> copies = new ArrayList<>();
          for (int step = 0; step < 4; step++) {
            rank.lastCheckpoint().ifPresent(last -> copies.add(last.file("model-0")));
            save(rank, step, new Model("saved"));
          }
          return copies.stream().map(Files::exists).toList();
        };

    assertThat(get(compute.run(reading)).get(0)).containsExactly(false, false, true);
    assertThat(get(compute.run(reading)).get(0)).containsExactly(true, false, false, true);
  }
}
