package io.rankmesh.it.cli;

import static org.assertj.core.api.Assertions.assertThat;

import io.rankmesh.cli.MainInThisJvm;
import io.rankmesh.cli.MainInThisJvm.Ran;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Help texts, and errors before any mesh has started. */
class CommandLineTest {
  @TempDir Path directory;

  @Test
  void describesEveryCommandInASentence() {
    Ran help = MainInThisJvm.run("--help").succeeds();

    assertThat(String.join(" ", help.stdout()).replaceAll("\\s+", " "))
        .contains("system Runs a control plane node.")
        .contains("host Runs a host, which starts and supervises procs.")
        .contains("demo Runs the word count example on a new mesh on this machine.")
        .contains("version Prints the versions of the mesh, Akka and Java.")
        .doesNotContain("warm-up");
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      value = {
        "zzz | Unmatched argument at index 0: 'zzz'",
        "system --nonsense | Unknown option: '--nonsense'",
        "system --port 65536 | Invalid value for option '--port': must be in 0..65535, was 65536",
        "host --port abc | Invalid value for option '--port': must be in 0..65535, was abc",
        "host --seed gar:bage | Invalid value for option '--seed' (ADDRESS): must look like"
            + " 127.0.0.1:25520 or akka://mesh@127.0.0.1:25520, was gar:bage",
        "host --seed akka://127.0.0.1:25520 | Invalid value for option '--seed' (ADDRESS): must look"
            + " like 127.0.0.1:25520 or akka://mesh@127.0.0.1:25520, was akka://127.0.0.1:25520",
        "host --host-id train[0] | Invalid value for option '--host-id': host id must be in a world"
            + " named host and a world, such as hosttrain[0], was train[0]",
        "host --host-id hosttrain[x] | Invalid value for option '--host-id': \"hosttrain[x]\"",
      })
  void refusesAWrongCommandLineWithTheReasonFirst(String arguments, String reason) {
    Ran refused = MainInThisJvm.run(arguments.split(" "));

    assertThat(refused.exitCode()).isEqualTo(2);
    assertThat(refused.stderr()).singleElement().asString().startsWith(reason).endsWith("--help`");
    assertThat(refused.stdout()).isEmpty();
  }

  @Test
  void namesAPortThatIsTaken() throws IOException {
    try (ServerSocket taken = new ServerSocket()) {
      taken.bind(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0));
      String port = Integer.toString(taken.getLocalPort());

      Ran system = MainInThisJvm.run("system", "--port", port);

      assertThat(system.exitCode()).isEqualTo(1);
      assertThat(system.stderr())
          .singleElement()
          .asString()
          .startsWith("mesh system: system can't start: ")
          .contains("127.0.0.1:" + port, "Address already in use")
          .endsWith("; see --bind and --port");
      assertThat(system.stdout()).isEmpty();
    }
  }

  @Test
  void aRunRefusesAGracePeriodWithoutAUnit() throws IOException {
    Path file = Files.writeString(directory.resolve("bad.conf"), "mesh.client.grace-period = 30");

    Ran run = MainInThisJvm.run("run", "--config", file.toString(), "--", "true");

    assertThat(run.exitCode()).isEqualTo(1);
    assertThat(run.stderr())
        .singleElement()
        .asString()
        .contains("mesh.client.grace-period = 30", "needs a unit");
  }

  @Test
  void namesAnInvalidSettingInAFile() throws IOException {
    Path file =
        Files.writeString(directory.resolve("bad.conf"), "mesh.host.proc-start-timeout = soon");

    Ran host = MainInThisJvm.run("host", "--config", file.toString(), "--seed=127.0.0.1:1");

    assertThat(host.exitCode()).isEqualTo(1);
    assertThat(host.stderr().get(0))
        .startsWith("mesh host: ")
        .contains("mesh.host.proc-start-timeout");
    assertThat(host.stderr()).noneMatch(line -> line.contains("\tat "));
  }
}
