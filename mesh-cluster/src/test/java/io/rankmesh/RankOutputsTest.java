package io.rankmesh;

import static io.rankmesh.testing.Waiting.get;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import akka.actor.typed.DispatcherSelector;
import io.rankmesh.admin.RankOutput;
import io.rankmesh.internal.launch.LocalMesh;
import io.rankmesh.testing.Waiting;
import io.rankmesh.topology.SliceName;
import io.rankmesh.topology.WorldId;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The output of several ranks as one stream. */
class RankOutputsTest {
  @AutoClose
  private static final LocalMesh LOCAL =
      LocalMesh.start(2, com.typesafe.config.ConfigFactory.defaultApplication());

  @TempDir private Path directory;

  private final Queue<String> lines = new ConcurrentLinkedQueue<>();

  private void add(RankOutput event) {
    if (event instanceof RankOutput.Bytes some) {
      new String(some.bytes(), UTF_8).lines().forEach(line -> lines.add(some.proc() + " " + line));
    } else if (!(event instanceof RankOutput.End)) {
      lines.add(event.proc() + " has none");
    }
  }

  private EventSubscription read(String where, int lastLines, boolean follow) {
    return get(LOCAL.mesh().admin().output(SliceName.parse(where), lastLines, follow, this::add));
  }

  private World create(String world, String script) {
    return get(
        LOCAL
            .mesh()
            .createWorld(
                WorldSpec.named(world)
                    .withShape("host=2,slot=2")
                    .withRespawn(3, Duration.ofMinutes(5))
                    .withProgram("sh", "-c", script, directory.toString())));
  }

  @Test
  @DisplayName("the output of all ranks is followed across restarts until the world terminates")
  void followsAllRanksToTheEnd() throws IOException {
    World world =
        create(
            "follow",
            "if [ $RANK = 2 ] && [ ! -e $0/again ]; then echo dies; touch $0/again; exit 3; fi;"
                + " echo up; while [ ! -e $0/go ]; do sleep 0.05; done; echo down");
    EventSubscription all = read("follow", 0, true);
    Waiting.until("all ranks", () -> lines.stream().filter(l -> l.endsWith("up")).count() == 4);
    assertThat(all.whenTerminated()).isNotDone();

    Files.createFile(directory.resolve("go"));
    get(all.whenTerminated());

    assertThat(lines)
        .containsExactlyInAnyOrder(
            "follow[0] up",
            "follow[1] up",
            "follow[2] dies",
            "follow[2] up",
            "follow[3] up",
            "follow[0] down",
            "follow[1] down",
            "follow[2] down",
            "follow[3] down")
        .containsSubsequence("follow[2] dies", "follow[2] up", "follow[2] down");
    get(world.stop());
  }

  @Test
  @DisplayName("a subscription to the last lines includes all that are printed after it")
  void includesAllLaterLines() throws IOException {
    World world = create("later", "while [ ! -e $0/go ]; do sleep 0.01; done; seq 3");
    EventSubscription last = read("later[0]", 1, true);

    Files.createFile(directory.resolve("go"));

    get(last.whenTerminated());
    assertThat(lines).containsExactly("later[0] 1", "later[0] 2", "later[0] 3");
    get(world.stop());
  }

  @Test
  @DisplayName("the last lines of a slice are read from a running world and a terminated one")
  void readsTheLastLinesOfASlice() {
    World world = create("slice", "echo one; echo two; echo three; exec sleep 600");
    Waiting.until(
        "all lines",
        () -> {
          lines.clear();
          get(read("slice", 0, false).whenTerminated());
          return lines.size() == 12;
        });

    lines.clear();
    get(read("slice[host=1]", 2, false).whenTerminated());
    assertThat(lines)
        .containsExactlyInAnyOrder(
            "slice[2] two", "slice[2] three", "slice[3] two", "slice[3] three");

    get(world.stop());
    lines.clear();
    get(read("slice", 1, true).whenTerminated());
    assertThat(lines).hasSize(4).allMatch(line -> line.endsWith("three"));
    lines.clear();
    get(read("slice[3]", 1, false).whenTerminated());
    assertThat(lines).containsExactly("slice[3] three");
    lines.clear();
    get(read("slice[host=1]", 1, false).whenTerminated());
    assertThat(lines).containsExactlyInAnyOrder("slice[2] three", "slice[3] three");
  }

  @Test
  @DisplayName("a LOCAL proc has no output of its own, and an unknown world is an error")
  void reportsMissingOutput() {
    World world = get(LOCAL.mesh().createWorld(WorldSpec.named("inside").withShape("slot=2")));
    get(read("inside", 0, false).whenTerminated());
    assertThat(List.copyOf(lines))
        .containsExactlyInAnyOrder("inside[0] has none", "inside[1] has none");
    get(world.stop());

    assertThatThrownBy(() -> get(read("nowhere", 0, true).whenTerminated()))
        .isInstanceOf(MeshException.class)
        .hasMessageStartingWith("world nowhere: there is no such world");
  }

  @Test
  @DisplayName("the output of a finished world excludes an earlier one on other hosts")
  void omitsAnEarlierWorldOfTheSameName() {
    for (String hosts : List.of("host=2", "host=1")) {
      WorldSpec spec =
          WorldSpec.named("again").withShape(hosts + ",slot=1").withProgram("echo", hosts);
      World world = get(LOCAL.mesh().createWorld(spec));
      get(world.exits());
      get(world.stop());
    }

    get(read("again", 0, false).whenTerminated());

    assertThat(lines).containsExactly("again[0] host=1");
  }

  @Test
  @DisplayName("a lookup in the history does not need Akka's dispatcher for blocking work")
  void readsTheHistoryWhileTheApplicationBlocks() {
    var blocking = LOCAL.mesh().system().dispatchers().lookup(DispatcherSelector.blocking());
    CompletableFuture<Void> released = new CompletableFuture<>();
    for (int i = 0; i < 100; i++) {
      blocking.execute(released::join);
    }
    try {
      assertThat(get(LOCAL.mesh().admin().finishedWorld(new WorldId("none"), Optional.empty())))
          .isEmpty();
    } finally {
      released.complete(null);
    }
  }
}
