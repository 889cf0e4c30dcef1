package io.rankmesh.report;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import io.rankmesh.LocalMesh;
import io.rankmesh.WorldSpec;
import io.rankmesh.admin.JournalEntry;
import io.rankmesh.admin.SnapshotFilter;
import io.rankmesh.admin.WorldEvent;
import io.rankmesh.testing.Waiting;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The journal that a control plane node writes. */
class JournalTest {
  @TempDir Path directory;
  private Path file;

  @BeforeEach
  void chooseAFile() {
    file = directory.resolve("journal.jsonl");
  }

  private Config settings(int maxBytes) {
    return ConfigFactory.parseMap(
        Map.of("mesh.journal.file", file.toString(), "mesh.journal.max-bytes", maxBytes));
  }

  private List<JournalEntry> read() {
    try (Stream<JournalEntry> entries = Journal.read(file)) {
      return entries.toList();
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  private List<WorldEvent> events() {
    return Files.exists(file) ? read().stream().map(JournalEntry::event).toList() : List.of();
  }

  private static void runProgram(LocalMesh local, String world) {
    var created = Waiting.get(local.mesh().createWorld(WorldSpec.named(world).program("true")));
    Waiting.get(created.exits());
    Waiting.get(created.stop());
  }

  @Test
  @DisplayName("SY-5: a control plane node writes the events that a subscriber receives")
  void theEventsAreReadAsTheyHappened() {
    Queue<WorldEvent> received = new ConcurrentLinkedQueue<>();
    try (LocalMesh local = LocalMesh.start(1, settings(10_000_000))) {
      Waiting.until("the first state", () -> !events().isEmpty());
      Waiting.get(local.mesh().events(SnapshotFilter.all(), received::add));

      runProgram(local, "train");

      Waiting.untilAsserted(
          () ->
              assertThat(events())
                  .hasAtLeastOneElementOfType(WorldEvent.Stopped.class)
                  .endsWith(received.stream().skip(1).toArray(WorldEvent[]::new)));
    }
    assertThat(read())
        .extracting(JournalEntry::sequence)
        .containsExactlyElementsOf(
            IntStream.range(0, read().size()).mapToObj(Long::valueOf).toList());
  }

  @Test
  @DisplayName("SY-5: each file of a journal begins with the state of all worlds")
  void eachFileBeginsWithTheState() throws IOException {
    try (LocalMesh local = LocalMesh.start(1, settings(1000))) {
      Waiting.until("the first state", () -> !events().isEmpty());
      for (int i = 0; !Files.exists(directory.resolve("journal.jsonl.2")); i++) {
        runProgram(local, "train" + i);
      }
    }

    for (String name : List.of("journal.jsonl", "journal.jsonl.1", "journal.jsonl.2")) {
      Path each = directory.resolve(name);
      if (Files.exists(each)) {
        assertThat(JournalEntry.parse(Files.readAllLines(each).get(0)))
            .get()
            .extracting(JournalEntry::event)
            .isInstanceOf(WorldEvent.Current.class);
      }
    }
  }

  @Test
  @DisplayName("SY-5: a torn line of a journal is skipped")
  void skipsATornLine() throws IOException {
    WorldEvent event = new WorldEvent.Live(Scenes.TRAIN);
    String line = new JournalEntry(java.time.Instant.EPOCH, 0, event).toJson();
    Files.writeString(directory.resolve("journal.jsonl.1"), line + "\n" + line + "\n");
    Files.writeString(file, line + "\n" + line.substring(0, 20));

    assertThat(events()).containsExactly(event, event, event);
  }

  @Test
  void reportsAMissingJournal() {
    assertThatThrownBy(() -> Journal.read(file))
        .isInstanceOf(NoSuchFileException.class)
        .hasMessageStartingWith(file.toString());
  }
}
