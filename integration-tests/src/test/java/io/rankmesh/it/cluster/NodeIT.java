package io.rankmesh.it.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import io.rankmesh.cli.Main;
import io.rankmesh.cli.MainInThisJvm;
import io.rankmesh.it.RunningMesh;
import io.rankmesh.it.misbehaving.Misbehaving;
import io.rankmesh.it.program.Installation;
import io.rankmesh.it.program.Program;
import io.rankmesh.it.program.Signal;
import io.rankmesh.testing.Waiting;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** A control plane and hosts that are started manually. */
@Tag("faults")
class NodeIT {
  /** For commands that get no reply. */
  private static final Installation IMPATIENT =
      Installation.current().with("mesh.client.attach-timeout=1s");

  private static final String[] WORLD = {
    "world", "create", "hand", "--shape", "slot=1", "--procs", "jvm"
  };

  @Test
  @DisplayName(
      "HA-4, SA-17: a killed proc is shown with its signal; a shutdown ends a watch, and leaves no "
          + "process running")
  void namesAKilledProcAndShutsDown() {
    try (RunningMesh mesh = new RunningMesh();
        Program watch = mesh.start("watch")) {
      watch.stdout().awaitLine("there are no worlds");
      mesh.run(WORLD).succeeds();
      mesh.host().awaitChild("ProcMain").destroyForcibly();
      Waiting.untilAsserted(() ->
          assertThat(mesh.run("world", "show", "hand").succeeds().stdout())
              .anyMatch(line -> line.matches("hand\\[0] .* was killed by signal 9.*")));

      MainInThisJvm.Ran ended = mesh.run("shutdown").succeeds();

      assertThat(ended.stdout()).last().isEqualTo("the hosts and the control plane have stopped");
      assertThat(ended.stderr())
          .containsExactly("stopping every world, every host and the control plane");
      for (Program program : List.of(mesh.system(), mesh.host(), watch)) {
        assertThat(program.awaitExit()).isZero();
        assertThat(program.left()).isEmpty();
      }
      assertThat(mesh.system().stderr().lines()).isEmpty();
      assertThat(watch.stderr().lines()).containsExactly("mesh watch: the mesh has stopped");
    }
  }

  @ParameterizedTest
  @EnumSource(names = {"TERM", "INT"})
  @DisplayName("a control plane node serves HTTP until a signal ends it, and logs no token")
  void servesHttp(Signal signal) throws IOException {
    try (Program system = Program.mesh("system", "--port", "0", "--http", "0")) {
      String line = system.stdout().awaitLine("serving HTTP at ");
      URI worlds = URI.create(line.replaceFirst(".* ", "") + "/api/v1/worlds");
      Path file = Path.of(system.stdout().awaitLine("token is in ").replaceFirst(".* is in ", ""));
      String token = Files.readString(file).strip();
      HttpRequest request =
          HttpRequest.newBuilder(worlds)
              .header("Authorization", "Bearer " + token)
              .timeout(Waiting.LIMIT)
              .build();
      HttpClient client = HttpClient.newHttpClient();
      Waiting.until(
          "a control plane",
          () ->
              Waiting.get(client.sendAsync(request, BodyHandlers.discarding())).statusCode()
                  == 200);

      system.send(signal);

      assertThat(system.awaitExit()).isEqualTo(signal.exitCode());
      assertThat(system.stdout().text()).doesNotContain(token);
      assertThat(system.stderr().lines()).isEmpty();
      assertThat(file).doesNotExist();
    }
  }

  @Test
  @DisplayName("HA-5: the actors of a host's procs stop before it ends by Ctrl-C")
  void letsActorsStopBeforeAHostEnds() {
    try (RunningMesh mesh = RunningMesh.withTestTypes()) {
      mesh.run("world", "create", "w", "--shape=slot=2", "--procs-per-host=2", "--procs=jvm")
          .succeeds();
      mesh.spawn("w", "a", Misbehaving.SAVES, new Misbehaving.None());

      mesh.host().pressCtrlC();

      assertThat(mesh.host().awaitExit()).isEqualTo(Signal.INT.exitCode());
      assertThat(mesh.host().stdout().lines())
          .contains("w[0] | saved the state of rank 0", "w[1] | saved the state of rank 1");
      mesh.host().awaitNoneLeft();
    }
  }

  @Test
  @Tag("nightly")
  @DisplayName(
      "SA-14: the ranks of a host that ends by SIGTERM are restarted on a spare host, once")
  void restartsTheRanksOfAHostThatEndsElsewhere() {
    try (RunningMesh mesh = RunningMesh.withTestTypes()) {
      String[] world = {
        "world", "create", "w", "--shape=slot=2", "--procs-per-host=2", "--procs=jvm"
      };
      mesh.run(concat(world, "--recovery=respawn", "--max-restarts=1")).succeeds();
      mesh.spawn("w", "a", Misbehaving.SAVES, new Misbehaving.None());
      try (Program spare = Program.mesh("host", "--seed", mesh.seed())) {
        String address = mesh.awaitHost(spare);

        mesh.host().send(Signal.TERM);

        assertThat(mesh.host().awaitExit()).isEqualTo(Signal.TERM.exitCode());
        assertThat(mesh.host().stdout().lines())
            .contains("w[0] | saved the state of rank 0", "w[1] | saved the state of rank 1");
        Waiting.until(
            "both ranks on the spare host",
            () -> {
              List<String> shown = mesh.run("world", "show", "w").stdout();
              return shown.contains("world w is LIVE")
                  && shown.stream()
                      .anyMatch(line ->
                          line.matches(Pattern.quote(address.replaceFirst(".*@", "")) + " +0-1"));
            });
      }
    }
  }

  @Test
  @DisplayName("HA-5, SY-3: the procs of a killed host exit, and the mesh survives their loss")
  void survivesAHostThatEndsMostNodes() {
    try (Program system = Program.mesh("system", "--port", "0")) {
      String seed = RunningMesh.addressOf("system", system);
      try (Program first = Program.mesh("host", "--seed", seed)) {
        RunningMesh.runAt(
                seed,
                "world",
                "create",
                "lost",
                "--shape",
                "slot=3",
                "--procs-per-host=3",
                "--procs=jvm")
            .succeeds();
        first.send(Signal.KILL);
        first.awaitNoneLeft();
      }
      try (Program second = Program.mesh("host", "--seed", seed)) {
        RunningMesh.addressOf("host", second);
        RunningMesh.runAt(seed, WORLD).succeeds();
        assertThat(second.running()).as("host, proc and guard").hasSize(3);

        RunningMesh.runAt(seed, "shutdown").succeeds();
        assertThat(second.awaitExit()).isZero();
        assertThat(system.awaitExit()).isZero();
      }
    }
  }

  @Test
  @Tag("nightly")
  void refusesNodesWithoutAKeyOfTheMesh(@TempDir Path directory) {
    String keys = directory.resolve("keys").toString();
    String others = directory.resolve("others").toString();
    MainInThisJvm.run("tls", "new", keys).succeeds();
    MainInThisJvm.run("tls", "new", others).succeeds();
    try (Program system = Program.mesh("system", "--port", "0", "--tls", keys)) {
      String seed = RunningMesh.addressOf("system", system);
      try (Program stranger = Program.mesh("host", "--seed", seed, "--tls", others);
          Program plain = Program.mesh("host", "--seed", seed);
          Program host = Program.mesh("host", "--seed", seed, "--tls", keys)) {
        RunningMesh.addressOf("host", host);
        RunningMesh.runAt(seed, concat(WORLD, "--tls", keys)).succeeds();

        stranger.stderr().awaitLine(seed + ", whose keys differ from");
        plain.stderr().awaitLine(seed + ", which accepts only connections with TLS");
        try (Program stop = IMPATIENT.start("shutdown", "--seed", seed, "--tls", others);
            Program read = IMPATIENT.start("logs", "hand[0]", "--seed", seed)) {
          assertThat(stop.awaitExit()).isEqualTo(1);
          stop.stderr().awaitLine(seed + ", whose keys differ from");
          assertThat(read.awaitExit()).isEqualTo(1);
          read.stderr().awaitLine(seed + ", which accepts only connections with TLS");
          assertThat(read.stdout().lines()).isEmpty();
        }
        assertThat(RunningMesh.runAt(seed, "world", "list", "--tls", keys).succeeds().stdout())
            .anyMatch(line -> line.startsWith("hand   LIVE"));

        RunningMesh.runAt(seed, "shutdown", "--tls", keys).succeeds();
        assertThat(host.awaitExit()).isZero();
        assertThat(system.awaitExit()).isZero();
      }
    }
  }

  @Test
  @Tag("nightly")
  void reportsThatAHostIsTheFirstProcessOfAContainer() {
    List<String> container = List.of("unshare", "--pid", "--fork", "--mount-proc");
    String[] nowhere = {"host", "--seed=akka://mesh@127.0.0.1:1"};
    try (Program host = Program.meshThrough(container, nowhere)) {
      host.stderr().awaitLine("host: exited processes may remain as zombies");
      host.stderr()
          .awaitLine("host: waiting for akka://mesh@127.0.0.1:1, where nothing listens yet");
    }
  }

  /** As in a container without its name in {@code /etc/hosts}. */
  @Test
  @Tag("nightly")
  void reportsASilentNodeOnAMachineThatDoesNotKnowItsOwnName() throws Exception {
    List<String> machine =
        List.of("unshare", "--uts", "sh", "-ec", "hostname unknown.invalid; exec \"$@\"", "sh");
    try (ServerSocket silent = new ServerSocket(0, 50, InetAddress.getByName("127.0.0.9"))) {
      String seed = "--seed=127.0.0.9:" + silent.getLocalPort();
      String[] list = {"world", "list", seed};
      try (Program command = Program.ofTests(machine, Main.class, IMPATIENT.options(), list)) {
        assertThat(command.awaitExit()).isEqualTo(1);
        assertThat(command.stderr().text()).contains("which does not respond");
      }
    }
  }

  private static String[] concat(String[] command, String... options) {
    return Stream.concat(Stream.of(command), Stream.of(options)).toArray(String[]::new);
  }
}
