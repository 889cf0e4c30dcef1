package io.rankmesh.compute;

import static io.rankmesh.testing.Waiting.get;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.read.ListAppender;
import io.rankmesh.World;
import io.rankmesh.testkit.MeshTest;
import io.rankmesh.testkit.TestMesh;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.slf4j.LoggerFactory;

@MeshTest
class FreshStartTest {
  private final Logger progress = (Logger) LoggerFactory.getLogger("io.rankmesh.progress");
  private final ListAppender<ILoggingEvent> log = new ListAppender<>();
  @TempDir Path mount;
  private World world;

  enum Work {
    JOB,
    MAP
  }

  @BeforeEach
  void start(TestMesh mesh) {
    world = mesh.world("slot=2");
    log.start();
    progress.addAppender(log);
  }

  @AfterEach
  void stop() {
    progress.detachAppender(log);
    get(world.stop());
  }

  private void run(Work work, Path directory, CheckpointOption... options) {
    Compute compute = Compute.on(world).withCheckpoints(directory, options);
    switch (work) {
      case JOB -> get(compute.execute(rank -> rank.checkpoint(1)));
      case MAP -> assertThat(compute.map(Stream.of(1), (rank, item) -> item)).containsExactly(1);
    }
  }

  @ParameterizedTest
  @EnumSource
  @DisplayName("CO-11: a checkpoint directory without a parent is refused, and nothing is created")
  void refusesAMissingParent(Work work) {
    Path directory = mount.resolve("runs/train");
    String[] words = {mount.resolve("runs") + " does not exist", "mount"};

    assertThatThrownBy(() -> run(work, directory)).hasMessageContainingAll(words);
    assertThatThrownBy(() -> run(work, directory, CheckpointOption.ALLOW_OTHER_WRITERS))
        .hasMessageContainingAll(words);

    assertThat(mount).isEmptyDirectory();
  }

  @ParameterizedTest
  @EnumSource
  void refusesALinkToAMissingVolume(Work work) throws IOException {
    Path link = Files.createSymbolicLink(mount.resolve("train"), mount.resolve("volume"));

    assertThatThrownBy(() -> run(work, link))
        .hasMessageContainingAll(mount.resolve("volume") + " does not exist", "mount");
  }

  @ParameterizedTest
  @EnumSource
  @DisplayName("CO-11: a run says whether it starts afresh or resumes")
  void saysHowItStarts(Work work) {
    Path directory = mount.resolve("train");

    run(work, directory);
    run(work, directory);

    assertThat(List.copyOf(log.list))
        .map(ILoggingEvent::getFormattedMessage)
        .filteredOn(line -> line.contains(directory.toString()))
        .satisfiesExactly(
            first -> assertThat(first).startsWith("starting afresh"),
            second -> assertThat(second).startsWith("resuming"));
  }
}
