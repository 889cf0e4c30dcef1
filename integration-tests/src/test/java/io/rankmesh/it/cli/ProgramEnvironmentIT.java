package io.rankmesh.it.cli;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThat;

import io.rankmesh.it.RunningMesh;
import io.rankmesh.it.program.Distribution;
import io.rankmesh.it.program.Installation;
import io.rankmesh.it.program.Program;
import io.rankmesh.testing.ReservedPorts;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** What a program receives from {@code mesh run}. */
@Tag("ecosystem")
class ProgramEnvironmentIT {
  /** The documented variables, and the one that a shell sets to the program that it starts. */
  private static final String ADDED =
      "(?s)(RANK|WORLD_SIZE|(LOCAL|GROUP|ROLE|MASTER|TORCHELASTIC)_\\w+|PYTHONUNBUFFERED|_"
          + "|MESH_(?!USER)\\w+|RANKMESH_LAUNCH)=.*";

  @TempDir private Path directory;

  /**
   * Runs a script in which {@code $0} is {@code bin/mesh}. Without a cache, that creates no
   * archive.
   */
  private Program shell(String script) {
    Map<String, String> variables =
        Map.of(
            "JAVA_HOME",
            Distribution.javaHome().toString(),
            "XDG_CACHE_HOME",
            "/dev/null/cache",
            "TMPDIR",
            "/dev/null/tmp");
    return Program.start(
        directory, variables, List.of("sh", "-c", script, Distribution.launcher().toString()));
  }

  private List<String> words(String file) throws IOException {
    return List.of(Files.readString(directory.resolve(file), ISO_8859_1).split("\0"));
  }

  private List<String> variables(String file) throws IOException {
    return words(file).stream().filter(variable -> !variable.matches(ADDED)).toList();
  }

  @Test
  @DisplayName("a rank has the user's variables and limit, and none of the launcher's")
  void aRankHasTheUsersEnvironment() throws IOException {
    String script =
        """
        ulimit -Sn 777
        unset LC_ALL LC_CTYPE
        set -- LANG=C version=mine odd.name=1 "bytes=$(printf '\\377')" RANK=stale
        dump='cat /proc/$$/environ >$0; ulimit -Sn'
        env "$@" sh -c "$dump" direct
        env "$@" "$0" run --port=0 -- sh -c "$dump" rank
        """;
    try (Program run = shell(script)) {
      assertThat(run.awaitExit()).isZero();

      assertThat(run.stdout().lines()).hasSize(2).allMatch(line -> line.endsWith("777"));
      assertThat(variables("rank")).containsExactlyInAnyOrderElementsOf(variables("direct"));
      assertThat(words("rank")).contains("RANK=0", "odd.name=1");
    }
  }

  @Test
  @DisplayName("a running mesh gets the caller's arguments, directory and variables")
  void aRunningMeshGetsWhatTheCallerPassesOn() throws IOException {
    Path tool = Files.createDirectory(directory.resolve("venv")).resolve("tool");
    Files.writeString(tool, "printf '%s\\0' \"$@\" \"$TOKEN\" \"${OTHER-unset}\" >received");
    assertThat(tool.toFile().setExecutable(true)).isTrue();
    String script =
        """
        export LC_ALL=C TOKEN=top-secret OTHER=1 PATH=venv:$PATH
        echo unread | "$0" run --seed=SEED --insecure --env PATH --env TOKEN -- \
          tool @venv/tool '' "$(printf '\\303\\251\\n\\377')"
        """;
    RunningMesh mesh = RunningMesh.shared();
    try (Program run = shell(script.replace("SEED", mesh.seed()))) {
      assertThat(run.awaitExit()).isZero();

      assertThat(words("received"))
          .containsExactly("@venv/tool", "", "\303\251\n\377", "top-secret", "unset");
      assertThat(run.stderr().text()).contains("use --stdin");
      assertThat(List.of(mesh.system(), mesh.host(), run))
          .noneMatch(each -> (each.stdout().text() + each.stderr().text()).contains("top-secret"));
    }
  }

  @Test
  @Tag("nightly")
  @DisplayName("ranks and clients use the port range, and fail if it is exhausted")
  void ranksAndClientsUseThePortRange() {
    int port = ReservedPorts.next();
    String range = "mesh.port-range=" + port + "-" + port;
    try (RunningMesh mesh = new RunningMesh(range)) {
      assertThat(
              mesh.run("world", "create", "jvm", "--shape=1", "--procs=jvm")
                  .succeeds()
                  .stdout()
                  .toString())
          .contains("127.0.0.1:" + port);

      try (Program program = Program.mesh("run", "--seed", mesh.seed(), "--", "true");
          Program client = Installation.current().with(range).start("ps", "--seed", mesh.seed())) {
        for (Program refused : List.of(program, client)) {
          assertThat(refused.awaitExit()).isEqualTo(1);
          assertThat(refused.stderr().text()).contains("all ports of mesh.port-range (" + port);
        }
      }
    }
  }
}
