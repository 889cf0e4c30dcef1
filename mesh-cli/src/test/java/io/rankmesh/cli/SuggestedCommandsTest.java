package io.rankmesh.cli;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import com.typesafe.config.ConfigFactory;
import io.rankmesh.admin.FinishedWorld;
import io.rankmesh.admin.HostInfo;
import io.rankmesh.admin.SystemSnapshot;
import io.rankmesh.admin.WorldProblems;
import io.rankmesh.admin.WorldSnapshot;
import io.rankmesh.admin.WorldStatus;
import io.rankmesh.cli.options.Arguments;
import io.rankmesh.internal.error.MeshCommands;
import io.rankmesh.internal.view.SuggestedCommands;
import io.rankmesh.topology.HostId;
import io.rankmesh.topology.Labels;
import io.rankmesh.topology.RankSet;
import io.rankmesh.topology.Shape;
import io.rankmesh.topology.WorldId;
import io.rankmesh.topology.WorldUid;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import picocli.CommandLine;
import picocli.CommandLine.ParseResult;

/** The commands that errors, reports and the page suggest. */
class SuggestedCommandsTest {
  private static final WorldId TRAIN = new WorldId("train");
  private static final WorldSnapshot LIVE = world(new WorldStatus.Live(), true);
  private static final List<String> SPARE = List.of("akka://mesh@10.0.0.9:1");
  private static final List<FinishedWorld> FINISHED = List.of(finished("new"), finished("old"));

  @Test
  @EnabledOnOs(OS.LINUX)
  @DisplayName("a shell and the command line accept each command, which reaches its mesh")
  void commandsCanBePasted() throws IOException {
    String seed = "akka://mesh@[::1]:7";
    String keys = "/my keys/it's $HOME";
    SuggestedCommands suggested = suggested(commands(seed, "[::1]", "tls-tcp", keys), SPARE, LIVE);
    List<String> lines =
        Stream.of(suggested.ofMesh(), suggested.of(LIVE), suggested.of(FINISHED.get(0)))
            .flatMap(commands -> commands.values().stream())
            .map(line -> line.replace("{rank}", "3").replace("{host}", "[::1]:8"))
            .toList();

    CommandLine mesh = Main.line();
    assertThat(inShell(lines))
        .hasSize(11)
        .allSatisfy(words -> {
          ParseResult parsed = mesh.parseArgs(words);
          while (parsed.hasSubcommand()) {
            parsed = parsed.subcommand();
          }
          assertThat(parsed.matchedOptionValue("--seed", List.<String>of())).containsExactly(seed);
          assertThat(parsed.matchedOptionValue("--tls", Optional.<Path>empty()))
              .contains(Path.of(keys));
        });
  }

  /** Like zsh, this bash rejects a pattern that matches no file. */
  private static List<String[]> inShell(List<String> lines) throws IOException {
    String script =
        "shopt -s failglob; mesh() { printf '%s\\t' \"$@\"; echo; }\n" + String.join("\n", lines);
    Process shell = new ProcessBuilder("bash", "-c", script).start();
    return new String(shell.getInputStream().readAllBytes(), UTF_8)
        .lines()
        .map(line -> line.split("\t"))
        .toList();
  }

  @Test
  @DisplayName("a command has only the options that its mesh needs")
  void omitsTheDefaults() {
    assertThat(
            commands(Arguments.DEFAULT_SEED, "127.0.0.1", "tls-tcp", "auto")
                .line("logs", TRAIN.proc(3)))
        .isEqualTo("mesh logs 'train[3]'");
    assertThat(commands("akka://shop@10.0.0.1:7", "10.0.0.2", "tcp", "auto").line("top"))
        .isEqualTo("mesh top --seed akka://shop@10.0.0.1:7 --bind 10.0.0.2 --insecure");
  }

  @Test
  @DisplayName("no command is suggested that the state of the world rules out")
  void suggestsOnlyWhatCanWork() {
    WorldSnapshot failed = world(new WorldStatus.Failed(), true);
    WorldSnapshot pinned = world(new WorldStatus.Live(), false);
    MeshCommands any = MeshCommands.DEFAULTS;

    assertThat(suggested(any, SPARE, failed).of(failed))
        .containsOnlyKeys("show", "logs", "rankLogs", "stop");
    assertThat(suggested(any, List.of(), LIVE).of(LIVE))
        .containsKey("restart")
        .doesNotContainKeys("move", "drain");
    assertThat(suggested(any, SPARE, pinned).of(pinned))
        .containsKey("move")
        .doesNotContainKey("drain");
    assertThat(suggested(any, SPARE).of(FINISHED.get(0)))
        .containsOnlyKeys("show", "logs", "rankLogs");
    assertThat(suggested(any, SPARE).of(FINISHED.get(1)))
        .isEqualTo(Map.of("show", "mesh world show train --id old"));
  }

  private static MeshCommands commands(String seed, String hostname, String transport, String tls) {
    Map<String, String> settings =
        Map.of(
            "akka.remote.artery.canonical.hostname",
            hostname,
            "akka.remote.artery.transport",
            transport,
            "mesh.tls",
            tls);
    return MeshCommands.of(ConfigFactory.parseMap(settings), seed);
  }

  private static SuggestedCommands suggested(
      MeshCommands commands, List<String> idle, WorldSnapshot... worlds) {
    return new SuggestedCommands(
        commands, new SystemSnapshot(List.of(worlds), idle, "run", 1), FINISHED);
  }

  private static WorldSnapshot world(WorldStatus status, boolean respawns) {
    HostInfo host =
        new HostInfo(HostId.of(TRAIN, 0), "akka://mesh@10.0.0.1:1", RankSet.range(0, 4));
    return new WorldSnapshot(
        TRAIN,
        WorldUid.NONE,
        Shape.of(4),
        status,
        Labels.none(),
        List.of(host),
        List.of(),
        List.of(),
        List.of(),
        WorldProblems.none(),
        respawns,
        Duration.ZERO,
        Map.of(),
        false,
        /* replicas= */ Optional.empty());
  }

  private static FinishedWorld finished(String id) {
    return new FinishedWorld(
        id,
        LIVE,
        FinishedWorld.Outcome.STOPPED,
        List.of(),
        WorldProblems.none(),
        Instant.EPOCH,
        Instant.EPOCH);
  }
}
